/**
 * The entries of a log that are in memory: the newest ones, and those that were read from disk for a member that is
 * behind. The core reads entries here, and requests missing ones, which `load` then reads.
 */
import {type Entry, entryBytes, withinBytes} from '../../raft/entry.js'
import type {LogRange} from '../../raft/ready.js'
import type {GroupLog} from '../log.js'
import {decodeEntry} from './entry-payload.js'

/** Limit on the newest entries, which serve the members that keep up. */
const recentBytesMax = 2 * 1024 * 1024
const loadedBytesMax = 1024 * 1024
/**
 * The number of separate runs of old entries, one for each member that is behind at a different index. A further member
 * costs another read from disk.
 */
const loadedRunsMax = 4

export class EntryWindow {
  readonly #recent: Entry[] = []
  #recentBytes = 0
  #loaded: (readonly Entry[])[] = []

  constructor(private readonly log: GroupLog) {}

  /** Returns entries as `LogReader.entries` does. */
  entries(from: number, to: number, bytesMax: number): readonly Entry[] | null {
    for (const run of [this.#recent, ...this.#loaded]) {
      const first = run[0]?.index ?? Number.POSITIVE_INFINITY
      const at = from - first
      if (at < 0 || at >= run.length) continue
      return withinBytes(run.slice(at, at + to - from), bytesMax)
    }
    return null
  }

  /** Adds entries that have become durable; they replace the entries from the index of the first one on. */
  push(entries: readonly Entry[]): void {
    const first = entries[0]?.index
    if (first === undefined) return
    this.#cutFrom(first)
    for (const entry of entries) {
      this.#recent.push(entry)
      this.#recentBytes += entryBytes(entry)
    }
    let dropped = 0
    while (this.#recentBytes > recentBytesMax && dropped < this.#recent.length - 1) {
      this.#recentBytes -= entryBytes(this.#recent[dropped] as Entry)
      dropped += 1
    }
    this.#recent.splice(0, dropped)
  }

  /** Reads the beginning of the range from disk, unless those entries are released or replaced meanwhile. Errors: DATA_CORRUPT. */
  async load(range: LogRange): Promise<void> {
    const run = await this.#read(range).catch((thrown: unknown) => {
      if (range.from < this.log.firstIndex) return []
      throw thrown
    })
    const isCurrent = run.every(({index, term}) => this.log.term(index) === term)
    if (run.length > 0 && isCurrent) this.#loaded = [run, ...this.#loaded.slice(0, loadedRunsMax - 1)]
  }

  async #read({from, to}: LogRange): Promise<Entry[]> {
    const run: Entry[] = []
    let bytes = 0
    for await (const logged of this.log.read(from)) {
      const entry = decodeEntry(logged)
      run.push(entry)
      bytes += entryBytes(entry)
      if (entry.index + 1 >= to || bytes >= loadedBytesMax) break
    }
    return run
  }

  #cutFrom(index: number): void {
    while ((this.#recent.at(-1)?.index ?? 0) >= index) {
      const entry = this.#recent.pop()
      if (entry !== undefined) this.#recentBytes -= entryBytes(entry)
    }
    // If there is a gap before the new entries, the recent ones are dropped, because the run must be contiguous.
    if (this.#recent.length > 0 && this.#recent.at(-1)?.index !== index - 1) this.#recent.length = 0
    if (this.#recent.length === 0) this.#recentBytes = 0
    this.#loaded = this.#loaded.filter((run) => (run.at(-1)?.index ?? 0) < index)
  }
}
