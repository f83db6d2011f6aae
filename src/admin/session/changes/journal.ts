/**
 * The journal of changes made from this machine. Each change has one JSON line before it, with the values that it
 * replaces, and one after it, with its outcome. A change that cannot be journalled is not made.
 *
 * The file is `$XDG_STATE_HOME/vearchctl/journal-<cluster>.jsonl`. Only its owner can read it, because values may
 * contain passwords.
 */
import {Buffer, isUtf8} from 'node:buffer'
import {join} from 'node:path'
import {baseDirectory} from '../../../config/base-directory.js'
import {stringifyJson} from '../../../entity/json.js'
import type {Disk} from '../../../env/disk.js'
import {appendPrivately} from '../../../env/files/private-file.js'
import {type Outcome, refused} from '../../../errors/coded-error.js'
import {objectLines} from '../loose-json.js'

export interface JournalChange {
  readonly key: string
  /** Null if the key does not exist before, or after, the change. */
  readonly before: JournalValue | null
  readonly after: JournalValue | null
}

/** Bytes that are not valid UTF-8 are stored in base64. */
export type JournalValue = {readonly modRevision?: number} & ({readonly text: string} | {readonly base64: string})

export type JournalEntry = {readonly txn: string; readonly at: string} & (
  | {
      readonly phase: 'begun'
      /** For example `meta restore`. */
      readonly action: string
      readonly cluster: string
      readonly place: string
      readonly context: string | null
      readonly changes: readonly JournalChange[]
      /** The request to a master, if the master makes the change. */
      readonly request?: string
      /** The first change of the same command, if this is a later one. */
      readonly follows?: string
    }
  | {readonly phase: 'done'; readonly revision: number | null}
  | {readonly phase: 'failed'; readonly outcome: Outcome; readonly reason: string}
)

export type BegunEntry = JournalEntry & {readonly phase: 'begun'}

/** One change with its outcome. */
export interface JournalledChange {
  readonly begun: BegunEntry
  /** Null if no outcome was journalled, so the change may have been made. */
  readonly end: (JournalEntry & {readonly phase: 'done' | 'failed'}) | null
}

/** The action that the journal records for an undo, followed by the id of the undone change. */
export const undoPrefix = 'meta undo '

export class Journal {
  constructor(
    private readonly disk: Pick<Disk, 'readFile'>,
    readonly path: string,
  ) {}

  /** Oldest first. Incomplete and foreign lines are skipped. */
  async changes(): Promise<readonly JournalledChange[]> {
    const changes = new Map<string, JournalledChange>()
    for (const line of objectLines(await this.disk.readFile(this.path))) {
      if (typeof line.txn !== 'string') continue
      const entry = line as unknown as JournalEntry
      const change = changes.get(entry.txn)
      if (entry.phase === 'begun') changes.set(entry.txn, {begun: entry, end: null})
      else if (change !== undefined) changes.set(entry.txn, {...change, end: entry})
    }
    return [...changes.values()]
  }

  /** Errors: GUARD_FAILED. */
  async write(entry: JournalEntry): Promise<void> {
    try {
      await appendPrivately(this.path, `${stringifyJson(entry)}\n`)
    } catch (cause) {
      throw refused(
        `cannot write the journal ${this.path}: ${(cause as Error).message}`,
        'every change must be recorded first; set XDG_STATE_HOME to a writable directory',
        cause,
      )
    }
  }
}

/** The directory for the state of this tool. */
export function stateDirectory(environment: Readonly<Record<string, string | undefined>>): string {
  return join(baseDirectory(environment, 'XDG_STATE_HOME'), 'vearchctl')
}

/** The name is encoded because a cluster's name may contain characters that a file's name must not. */
export function journalPath(directory: string, cluster: string): string {
  return join(directory, `journal-${encodeURIComponent(cluster)}.jsonl`)
}

export function journalValue(value: string | Uint8Array, modRevision?: number): JournalValue {
  const revision = modRevision === undefined ? {} : {modRevision}
  const bytes = Buffer.from(value)
  return isUtf8(bytes) ? {...revision, text: bytes.toString('utf8')} : {...revision, base64: bytes.toString('base64')}
}

export function journalledBytes(value: JournalValue): Uint8Array {
  return 'text' in value ? Buffer.from(value.text) : Buffer.from(value.base64, 'base64')
}
