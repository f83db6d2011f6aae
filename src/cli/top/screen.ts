/**
 * A full-screen terminal display with single-key input.
 *
 * - It uses the alternate screen of the terminal, so the previous content is back afterwards.
 * - Only changed lines are written, in one piece, so nothing flickers.
 * - The terminal is always restored: by `close`, or at the latest when the process exits.
 * - `onEnd` reports a closed terminal or a signal that ends the process, once. After the screen is closed, the signal has its
 *   usual effect, unless another listener handles it.
 */
import {emitKeypressEvents, type Key} from 'node:readline'
import type {ReadStream, WriteStream} from 'node:tty'
import type {PressedKey} from './top-state.js'

export interface ScreenOptions {
  readonly stdin: ReadStream
  readonly stdout: WriteStream
  onKey(key: PressedKey): void
  onResize(): void
  onEnd(): void
}

/** Alternate screen, no cursor, no line wrapping. */
const enter = '\u001B[?1049h\u001B[?25l\u001B[?7l\u001B[2J'
const leave = '\u001B[?7h\u001B[?25h\u001B[?1049l'
const signals = ['SIGTERM', 'SIGHUP', 'SIGQUIT'] as const
/** For a terminal that does not report its size. */
const sizeDefault = {rows: 24, columns: 80}

export class Screen {
  #shown: readonly string[] = []
  #isOpen = false
  #signal: NodeJS.Signals | null = null

  constructor(private readonly options: ScreenOptions) {}

  get size(): {readonly rows: number; readonly columns: number} {
    const {rows, columns} = this.options.stdout
    return {rows: rows || sizeDefault.rows, columns: columns || sizeDefault.columns}
  }

  open(): void {
    const {stdin, stdout} = this.options
    this.#isOpen = true
    process.once('exit', this.#restore)
    for (const name of signals) process.on(name, this.#onSignal)
    emitKeypressEvents(stdin)
    stdin.setRawMode(true)
    stdin.on('keypress', this.#onKeypress)
    for (const event of ['end', 'close', 'error'] as const) stdin.on(event, this.#onGone)
    stdout.on('error', this.#onGone)
    stdout.on('resize', this.#onResize)
    stdout.write(enter)
    stdin.resume()
  }

  paint(lines: readonly string[]): void {
    if (!this.#isOpen) return
    const changed: string[] = []
    for (let at = 0; at < Math.max(lines.length, this.#shown.length); at++) {
      if (lines[at] !== this.#shown[at]) changed.push(`\u001B[${at + 1};1H${lines[at] ?? ''}\u001B[K`)
    }
    this.#shown = lines
    if (changed.length > 0) this.options.stdout.write(changed.join(''))
  }

  close(): void {
    if (!this.#isOpen) return
    const {stdin, stdout} = this.options
    this.#restore()
    process.removeListener('exit', this.#restore)
    stdin.removeListener('keypress', this.#onKeypress)
    stdin.pause()
    for (const event of ['end', 'close', 'error'] as const) stdin.removeListener(event, this.#onGone)
    stdout.removeListener('error', this.#onGone)
    stdout.removeListener('resize', this.#onResize)
    for (const name of signals) process.removeListener(name, this.#onSignal)
    const signal = this.#signal
    if (signal !== null && process.listenerCount(signal) === 0) process.kill(process.pid, signal)
  }

  readonly #restore = () => {
    if (!this.#isOpen) return
    this.#isOpen = false
    try {
      this.options.stdin.setRawMode(false)
    } catch {
      // the terminal was closed, and its mode is lost with it
    }
    this.options.stdout.write(leave)
  }

  readonly #onKeypress = (text: string | undefined, {name, sequence, ctrl = false}: Key) => {
    this.options.onKey({name: name ?? text ?? sequence ?? '', isCtrl: ctrl})
  }

  readonly #onResize = () => {
    this.#shown = []
    this.options.stdout.write('\u001B[2J')
    this.options.onResize()
  }

  readonly #onSignal = (name: NodeJS.Signals) => {
    this.#signal = name
    this.options.onEnd()
  }

  readonly #onGone = () => this.options.onEnd()
}
