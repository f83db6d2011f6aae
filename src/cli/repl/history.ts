/**
 * History of the typed lines, one file for each context. Each line is a JSON object; the file is only appended to, and only its
 * owner can read it.
 *
 * A line that may contain a secret, or that starts with a space, is saved neither in the file nor for the arrow keys.
 */

import {join} from 'node:path'
import {objectLines} from '../../admin/session/loose-json.js'
import type {Clock} from '../../env/clock.js'
import type {Disk} from '../../env/disk.js'
import {appendPrivately, writePrivately} from '../../env/files/private-file.js'
import {jsonText} from '../output/output.js'

/** Number of lines available with the arrow keys. */
export const historyLinesMax = 1_000
/** A longer file is cut to `historyLinesMax` lines. */
const fileLinesMax = 5_000

export interface HistoryEntry {
  readonly cmd: string
  readonly context: string | null
  readonly cwd: string
  readonly rc: number
  readonly ms: number
}

export class History {
  readonly path: string
  #writing: Promise<void> = Promise.resolve()

  constructor(
    stateDirectory: string,
    context: string | null,
    private readonly env: {readonly disk: Disk; readonly clock: Clock},
  ) {
    const of = context === null ? '' : `-${encodeURIComponent(context)}`
    this.path = join(stateDirectory, `history${of}.jsonl`)
  }

  /** Returns the newest lines first and skips unreadable ones. */
  async read(): Promise<string[]> {
    const bytes = await this.env.disk.readFile(this.path).catch(() => null)
    const lines = bytes === null ? [] : new TextDecoder().decode(bytes).split('\n').slice(0, -1)
    if (lines.length > fileLinesMax) await writePrivately(this.path, `${lines.slice(-historyLinesMax).join('\n')}\n`)
    const entries = objectLines(bytes).slice(-historyLinesMax)
    const commands = entries.flatMap(({cmd}) => (typeof cmd === 'string' ? [cmd] : [])).reverse()
    return commands.filter((command, at) => command !== commands[at - 1])
  }

  /** Errors are ignored: a history that cannot be written must not stop a command. */
  append(entry: HistoryEntry): void {
    if (!isKept(entry.cmd)) return
    const line = `${jsonText({t: this.env.clock.wallMs(), ...entry})}\n`
    this.#writing = this.#writing.then(() => appendPrivately(this.path, line)).catch(() => {})
  }

  /** Resolves when everything is on disk. */
  flush(): Promise<void> {
    return this.#writing
  }
}

const secret = /passw(?:or)?d(?!-file)|passphrase|token|secret|signkey|\bapi.?key|\bmeta\s+(?:put|edit)\b.*\buser\b/i

export function isKept(line: string): boolean {
  return line.trim() !== '' && !line.startsWith(' ') && !secret.test(line)
}
