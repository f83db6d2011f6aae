/** Output streams of the process: data goes to stdout, everything else to stderr. */
import type {Text} from '../../entity/sentence.js'
import type {Words} from '../words.js'

export function write(text: string): Promise<void> {
  return new Promise((resolve) => {
    process.stdout.write(text, () => resolve())
  })
}

/** Puts the cursor in the first line, and erases the screen and what was scrolled out of it. */
export const emptyScreen = '\u001B[H\u001B[2J\u001B[3J'

export function notify(line: string): void {
  process.stderr.write(`${line}\n`)
}

/** Unlike the warnings of a result, this one does not change the exit code. */
export function notifyWarning({warning, translate}: Words, text: Text): void {
  notify(`${warning}: ${translate(text)}`)
}

/** A reader that stops early (`| head`) is not an error: the remaining output is dropped and the command ends normally. */
export function tolerateClosedPipes(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      // EIO: the terminal was closed
      if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error
    })
  }
}

export function hasColors(stream: NodeJS.WriteStream, color: 'auto' | 'always' | 'never'): boolean {
  if ((process.env.NO_COLOR ?? '') !== '' || color === 'never') return false
  return color === 'always' || (stream.isTTY === true && process.env.TERM !== 'dumb')
}

/** Width in columns; null if stdout is not a terminal, or a terminal that reports a width of 0. */
export function terminalWidth(): number | null {
  return process.stdout.isTTY ? process.stdout.columns || null : null
}

/** Whether questions can be asked. */
export function isInteractive(): boolean {
  return process.stdin.isTTY === true && process.stderr.isTTY === true
}

/** Whether a full-screen display is possible: the output is a terminal that supports it, and there is a keyboard. */
export function isOnScreen(): boolean {
  return process.stdin.isTTY === true && process.stdout.isTTY === true && process.env.TERM !== 'dumb'
}

/** Characters that JSON does not escape, but that some terminals execute or some readers take as the end of a line. */
const unsafe = /[\u007F-\u009F\u2028\u2029]/g

/** JSON for other programs. Integers above 2^53 become strings, because most programs would round them. */
export function jsonText(value: unknown, indent?: number): string {
  const text: string | undefined = JSON.stringify(
    value,
    (_, item: unknown) => (typeof item === 'bigint' ? String(item) : item),
    indent,
  )
  return (text ?? 'null').replace(unsafe, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)
}
