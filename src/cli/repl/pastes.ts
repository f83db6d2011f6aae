/**
 * Handles pasted text on terminals that mark it (bracketed paste). The text is inserted into the line and waits for Enter, even
 * if it has several lines, and a tab in it does not trigger completion. `lineMark` separates its lines, which run one after the
 * other.
 */
import type {Key} from 'node:readline'
import type {ReadStream} from 'node:tty'
import {isIncomplete} from './line.js'

/** Separates pasted lines while they are edited as one line. */
const lineMark = '⏎'

/** Terminal codes that turn the marking of pasted text on and off. */
const markingOn = '\u001B[?2004h'
const markingOff = '\u001B[?2004l'

type Listener = (text: string | undefined, key: Key) => void

export class Pastes {
  #pasting: string | null = null

  /** `insert` puts a text into the line. */
  constructor(private readonly insert: (text: string) => void) {}

  /** From now on, the other keypress listeners do not get the keys of pasted text. */
  listen(keyboard: ReadStream): void {
    const listeners = keyboard.rawListeners('keypress') as Listener[]
    for (const listener of listeners) keyboard.removeListener('keypress', listener)
    keyboard.on('keypress', (text: string | undefined, key: Key) => {
      if (!this.#take(text, key)) for (const listener of listeners) listener.call(keyboard, text, key)
    })
    this.begin()
  }

  begin(): void {
    process.stdout.write(markingOn)
  }

  /** Turns the marking off, because the next reader of the keyboard may not support it. */
  end(): void {
    this.#pasting = null
    process.stdout.write(markingOff)
  }

  #take(text: string | undefined, {name}: Key): boolean {
    if (name === 'paste-start') {
      this.#pasting = ''
      return true
    }
    if (this.#pasting === null) return false
    if (name !== 'paste-end') this.#pasting += text ?? ''
    else {
      const pasted = this.#pasting
      this.#pasting = null
      this.insert(inOneLine(pasted))
    }
    return true
  }
}

export function inOneLine(pasted: string): string {
  const lines = pasted.trimEnd().split(/\r\n|\r|\n/)
  return lines
    .join(lineMark)
    .replaceAll('\t', ' ')
    .replace(/\p{Cc}/gu, '')
}

/** Splits a pasted text into lines. A line that is incomplete is joined with the next one. */
export function pastedLines(pasted: string): string[] {
  const lines: string[] = []
  let pending = ''
  for (const line of pasted.split(lineMark)) {
    const text = pending + line
    pending = isIncomplete(text) ? `${text}\n` : ''
    if (pending === '') lines.push(text)
  }
  return pending === '' ? lines : [...lines, pending]
}
