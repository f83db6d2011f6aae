/**
 * Reads a damaged log as far as it can be read, and finds out which groups the damage has cost what.
 *
 * - A damaged record whose header is sound costs its own group one entry, and no other group anything.
 * - Bytes that tell nothing may have held records of any group. Every group is then in doubt until later records clear
 *   it: a hard state shows its vote, an entry or the opening of the next segment shows where its log ends, and what is
 *   missing before that. So it is with bytes that are missing before the durable end.
 * - Even then such bytes may have replaced entries that stand before them. That is excluded for committed entries, and
 *   for a log whose last entry is of the current term, as long as the term stays the same: it agrees with the leader's.
 *
 * A group that cannot be cleared counts as affected.
 */
import {type Disk, readBytesAt} from '../../env/disk.js'
import {noFailpoints} from '../../env/failpoints.js'
import {CodedError} from '../../errors/coded-error.js'
import type {LogEntry} from '../log.js'
import {bytesLost, logStart, readDurableEnd} from './durable-end.js'
import {decodeFooter, decodeTrailer, footerIn, trailerBytes} from './footer.js'
import {type GroupState, type GroupSummary, noSegment} from './group-state.js'
import {LogState} from './log-state.js'
import {decodeOpening, endsWithOpening} from './opening.js'
import {readEntries} from './reader.js'
import {
  correctedRecordAt,
  type FoundRecord,
  headerAt,
  type RecordHeader,
  RecordKind,
  recordHeaderBytes,
  walRecordAt,
} from './record.js'
import {isTornTail, scanRecords} from './scan.js'
import {decodeHeader, Segment, segmentHeaderBytes, segmentNames} from './segment.js'

/** What the damage has cost a group. */
export interface GroupDamage {
  readonly group: number
  /** The lost entries, as ranges whose ends are included, in ascending order. */
  readonly lost: readonly (readonly [from: number, to: number])[]
  /** The log can only continue a state that includes this entry; 0 if no entry is lost. */
  readonly through: number
  /** Entries after the last one may be lost as well, or some may have been replaced by others since. */
  readonly mayLackEntries: boolean
  /** A lower bound on what the log of all groups has lost at its end; absent if the durable end shows no such loss. */
  readonly cutBytes?: number
}

/** Why a group may have lost records that left no trace. */
interface Doubt {
  readonly term: number
  /** All entries before the unreadable bytes are committed. */
  readonly isCommitted: boolean
  /** The last of these entries is of the current term. */
  readonly isOfTerm: boolean
  lacksVote: boolean
  lacksEnd: boolean
  mayMixLogs: boolean
}

const nothing = new Uint8Array(0)

export class Survey {
  readonly state = new LogState()
  /** What is missing before the durable end. */
  cutBytes = 0
  readonly #doubts = new Map<number, Doubt>()
  /** Groups that may have lost records if a whole segment is missing. */
  readonly #doubtsOfMissing = new Set<number>()
  /** The size of everything that could not be read. */
  #unreadBytes = 0
  /** The bytes after a damaged record in the previous segment, whose entries were taken from its footer. */
  #unscannedBytes = 0
  #lastSequence = 0
  /** Where the last record that was applied ends. */
  #reached = logStart

  private constructor(
    private readonly disk: Disk,
    private readonly directory: string,
  ) {}

  /** Errors: DATA_TOO_NEW; any error of the disk. */
  static async of(disk: Disk, directory: string): Promise<Survey> {
    const survey = new Survey(disk, directory)
    try {
      const names = segmentNames(await disk.list(directory))
      for (const name of names) await survey.#segment(name, name === names.at(-1))
      const durable = await readDurableEnd(disk, directory)
      survey.cutBytes = bytesLost(durable, survey.#reached)
      if (survey.cutBytes > 0) survey.#unreadable(survey.cutBytes)
      survey.#lastSequence = Math.max(survey.#lastSequence, durable.sequence)
      survey.#settle()
      return survey
    } catch (thrown) {
      await survey.state.closeSegments()
      throw thrown
    }
  }

  /** The sequence number of the newest segment, even if that is lost; 0 if there is none. */
  get lastSequence(): number {
    return this.#lastSequence
  }

  /** Whether records of groups that no record names may be lost. */
  get mayLackGroups(): boolean {
    return this.#unreadBytes > 0
  }

  /**
   * Yields all entries of the group. An empty entry stands for each lost one. Returns what the group has lost, or null.
   */
  async *entriesOf(group: GroupState): AsyncGenerator<LogEntry, GroupDamage | null> {
    const lost: [number, number][] = []
    let through = 0
    let term = group.termAt(group.firstIndex - 1) ?? 0
    /** Whether the terms of the entries just before are guesses. */
    let isGuessed = false
    let next = group.firstIndex
    const isThere = () => (group.entries.at(next)?.segment ?? noSegment) !== noSegment
    while (next <= group.lastIndex) {
      try {
        if (isThere()) {
          for await (const entry of readEntries(this.state, group.id, next)) {
            // The term before the next entry decides votes, so it must not be a guess.
            if (isGuessed && entry.term !== term) through = entry.index
            isGuessed = false
            term = entry.term
            yield entry
            next += 1
            if (!isThere()) break
          }
          continue
        }
      } catch (thrown) {
        if (!(thrown instanceof CodedError) || thrown.errorName !== 'DATA_CORRUPT') throw thrown
        const corrected = await this.#correctedEntry(group, next)
        if (corrected !== null) {
          isGuessed = false
          term = corrected.term
          yield corrected
          next += 1
          continue
        }
      }
      const known = group.entries.at(next)?.term ?? 0
      isGuessed = known === 0
      term = known || term
      const range = lost.at(-1)
      if (range?.[1] === next - 1) range[1] = next
      else lost.push([next, next])
      through = next
      yield {index: next, term, payload: nothing}
      next += 1
    }
    const doubt = this.#doubts.get(group.id)
    const isEndGuessed = isGuessed && term !== group.hardState.term
    const mayLackEntries = doubt?.lacksEnd === true || doubt?.mayMixLogs === true || isEndGuessed
    if (lost.length === 0 && !mayLackEntries) return null
    return {group: group.id, lost, through, mayLackEntries}
  }

  /** Returns an entry of whose record only one byte of the header is wrong; null for any other. */
  async #correctedEntry(group: GroupState, index: number): Promise<LogEntry | null> {
    const position = group.entries.at(index)
    const segment = this.state.segments.get(position?.segment ?? noSegment)
    if (position === null || segment === undefined) return null
    const bytes = Buffer.allocUnsafe(recordHeaderBytes + position.bytes)
    await segment.file.read(bytes, position.offset)
    const record = correctedRecordAt(bytes, 0, segment.salt)
    if (record?.kind !== RecordKind.entry || record.group !== group.id || record.index !== index) return null
    return {index, term: record.term, payload: record.payload}
  }

  /** Whether the group's term and vote may be older than the last ones. */
  mayLackVote({id}: GroupState): boolean {
    return this.#doubts.get(id)?.lacksVote === true
  }

  /** Removes what was cut off, and decides whether a whole segment is missing that should be there. */
  #settle(): void {
    let isMissing = false
    for (const group of this.state.groups.values()) {
      // What was committed was in the log, so entries up to there are lost if the log ends earlier.
      if (this.#doubts.has(group.id)) this.#fillUp(group.id, group.hardState.commit + 1)
      if (group.settle() === null) continue
      for (let at = group.firstIndex; at <= group.lastIndex && !isMissing; at++) {
        isMissing = (group.entries.at(at)?.term ?? 0) === 0
      }
    }
    if (!isMissing) return
    for (const id of this.#doubtsOfMissing) {
      if (!this.state.groups.has(id)) continue
      const doubt = this.#doubts.get(id) ?? {...doubtAbout(this.state.group(id)), lacksVote: false, lacksEnd: false}
      this.#doubts.set(id, {...doubt, mayMixLogs: true})
    }
  }

  async #segment(name: string, isLast: boolean): Promise<void> {
    const path = `${this.directory}/${name}`
    const sequence = Number.parseInt(name, 10)
    const isNext = sequence === this.#lastSequence + 1
    this.#lastSequence = sequence
    const file = await this.disk.open(path, {readOnly: true})
    const bytes = await readBytesAt(file, 0, await file.size())
    const salt = saltOf(bytes, sequence, path)
    const opening = salt === null ? null : recordAt(bytes, segmentHeaderBytes, salt)
    const unscanned = this.#unscannedBytes
    this.#unscannedBytes = 0
    if (salt === null || opening?.kind !== RecordKind.opening) {
      // Without this opening record, votes and truncations in those bytes are lost.
      if (unscanned > 0) this.#unreadable(unscanned)
      // A crash during its creation leaves the last segment like this, before it holds any record.
      if (isLast && isNext && endsWithOpening(bytes, salt, this.state.groups.size)) return file.close()
      if (!isNext) this.#unreadable(recordHeaderBytes)
    }
    if (salt === null) {
      this.#unreadable(bytes.length)
      return file.close()
    }
    const segment = new Segment(sequence, path, salt, file, noFailpoints)
    this.state.segments.set(sequence, segment)
    if (!isNext && opening?.kind === RecordKind.opening) this.#suspectMissing(decodeOpening(opening.payload))
    const entries = opening?.kind === RecordKind.opening && !isLast ? footerOf(bytes, salt) : null
    const {records, sealed, end} = scanRecords(bytes, segmentHeaderBytes, salt)
    // A footer lists no truncations or dropped groups, so it is used only if a record is damaged.
    if (entries === null || opening === null || sealed) return this.#scan(bytes, segment, isLast)
    this.#unscannedBytes = bytes.length - end
    this.#apply(opening, segment)
    for (const entry of entries) this.state.addEntry(entry, segment)
    // The next segment repeats the hard states, unless it is missing.
    for (const record of records) {
      if (record.kind === RecordKind.hardState) this.state.apply(record, record.offset, segment)
    }
  }

  #scan(bytes: Buffer, segment: Segment, isLast: boolean): void {
    const {salt} = segment
    let end = segmentHeaderBytes
    /** The number of the last complete write. */
    let batch = 0
    while (end < bytes.length) {
      const record = recordAt(bytes, end, salt)
      if (record !== null) {
        this.#apply(record, segment)
        end = record.end
        batch = record.lastOfBatch ? record.batch : record.batch - 1
        if (record.kind === RecordKind.footer) return
        continue
      }
      if (isLast && isTornTail(bytes, {records: [], end, batch, sealed: false}, salt)) return
      const header = headerAt(bytes, end, salt)
      if (header !== null && isFollowed(bytes, header, salt)) {
        if (header.kind === RecordKind.footer) return
        this.#applyHeader(header, segment)
        end = header.end
        batch = header.lastOfBatch ? header.batch : header.batch - 1
        continue
      }
      let next = end + 1
      while (next < bytes.length && walRecordAt(bytes, next, salt) === null) next += 1
      this.#unreadable(next - end)
      end = next
    }
    // The footer of a complete segment is missing, so the file was cut off.
    if (!isLast) this.#unreadable(recordHeaderBytes)
  }

  #apply(record: FoundRecord, segment: Segment): void {
    const {kind, group, index, term} = record
    this.#reached = {sequence: segment.sequence, offset: record.end}
    if (kind === RecordKind.opening) {
      this.state.apply(record, record.offset, segment)
      for (const id of this.#doubts.keys()) if (!this.state.groups.has(id)) this.#doubts.delete(id)
      for (const {group, hardState} of decodeOpening(record.payload)) this.#seen(group, hardState.term, 'all')
      return
    }
    if (kind === RecordKind.footer) return
    if (kind === RecordKind.entry) {
      this.#seen(group, term, 'end')
      this.#fillUp(group, index)
    }
    if (kind === RecordKind.hardState) this.#seen(group, term, 'vote')
    if (kind === RecordKind.dropGroup) this.#doubts.delete(group)
    this.state.apply(record, record.offset, segment)
  }

  /** Applies what is left of a record whose header is sound. */
  #applyHeader(header: RecordHeader, segment: Segment): void {
    const {kind, group: id, index, term} = header
    switch (kind) {
      case RecordKind.entry:
        this.#seen(id, term, 'end')
        this.#fillUp(id, index)
        this.state.group(id).append(index, {segment: noSegment, offset: 0, bytes: 0, term})
        break
      case RecordKind.hardState:
        // The vote is lost, but it was cast in this term. In the next one the node has not voted yet.
        this.#seen(id, term, 'vote')
        this.state.group(id).hardState = {term: term + 1, vote: 0, commit: index}
        break
      case RecordKind.truncateSuffix:
      case RecordKind.truncatePrefix:
      case RecordKind.dropGroup:
        // These have no payload.
        this.#apply({...header, payload: nothing}, segment)
        break
      default:
        // The opening repeats what the segments before have led to, and the footer what the records say.
        break
    }
  }

  /** Marks the entries between the last one and `index` as lost. */
  #fillUp(id: number, index: number): void {
    const group = this.state.group(id)
    const count = index - group.lastIndex - 1
    if (count <= 0) return
    // So many entries do not fit into what could not be read: the log was continued after a snapshot.
    if (count > this.#unreadBytes / recordHeaderBytes) group.truncatePrefix(index - 1, 0)
    for (let at = group.lastIndex + 1; at < index; at++) {
      group.append(at, {segment: noSegment, offset: 0, bytes: 0, term: 0})
    }
  }

  /** Bytes that may have held records of any group. */
  #unreadable(bytes: number): void {
    this.#unreadBytes += bytes
    for (const group of this.state.groups.values()) {
      const mayMixLogs = this.#doubts.get(group.id)?.mayMixLogs === true
      this.#doubts.set(group.id, {...doubtAbout(group), mayMixLogs})
    }
  }

  /**
   * Segments without needed entries are removed, so a missing one is not damage by itself. It matters if entries turn
   * out to be missing.
   */
  #suspectMissing(next: readonly GroupSummary[]): void {
    for (const {group: id, hardState} of next) {
      const group = this.state.groups.get(id)
      if (group !== undefined && mayHaveChanged(doubtAbout(group), hardState.term)) this.#doubtsOfMissing.add(id)
    }
  }

  /** A later record of the group shows its vote, the end of its log, or both. */
  #seen(id: number, term: number, what: 'vote' | 'end' | 'all'): void {
    // A group that begins after unreadable bytes may have begun in them.
    if (this.#unreadBytes > 0 && !this.state.groups.has(id)) this.#doubts.set(id, doubtAbout(this.state.group(id)))
    const doubt = this.#doubts.get(id)
    if (doubt === undefined) return
    if (what !== 'end') doubt.lacksVote = false
    if (what !== 'vote') doubt.lacksEnd = false
    if (mayHaveChanged(doubt, term)) doubt.mayMixLogs = true
  }
}

/** Whether entries before the unreadable bytes may have been replaced in them, if the group was in `term` afterwards. */
function mayHaveChanged(doubt: Doubt, term: number): boolean {
  return !doubt.isCommitted && !(doubt.isOfTerm && term === doubt.term)
}

function doubtAbout({hardState: {term, commit}, lastIndex, lastTerm}: GroupState): Doubt {
  const isCommitted = lastIndex <= commit
  return {term, isCommitted, isOfTerm: lastTerm === term, lacksVote: true, lacksEnd: true, mayMixLogs: false}
}

function recordAt(bytes: Buffer, offset: number, salt: number): FoundRecord | null {
  return walRecordAt(bytes, offset, salt) ?? correctedRecordAt(bytes, offset, salt)
}

/** Whether the record that the header describes ends where the next one begins, or the segment ends. */
function isFollowed(bytes: Buffer, {kind, end}: RecordHeader, salt: number): boolean {
  if (kind === RecordKind.footer) return end <= bytes.length && bytes.length <= end + trailerBytes
  return end === bytes.length || recordAt(bytes, end, salt) !== null || headerAt(bytes, end, salt) !== null
}

/** Returns the entries that the footer lists; null if the segment was not sealed, or its end is damaged. */
function footerOf(bytes: Buffer, salt: number): ReturnType<typeof decodeFooter> | null {
  const trailer = bytes.length - trailerBytes
  if (trailer < segmentHeaderBytes + recordHeaderBytes) return null
  const offset = decodeTrailer(bytes.subarray(trailer), salt)
  const footer = offset === null || offset > trailer ? null : footerIn(bytes.subarray(offset, trailer), salt)
  return footer === null ? null : decodeFooter(footer.payload)
}

/** Returns the salt of the segment, also if one byte of its header is wrong; null if more is. */
function saltOf(bytes: Buffer, sequence: number, path: string): number | null {
  const sound = decodeHeader(bytes, sequence, path)
  if (sound !== null || bytes.length < segmentHeaderBytes) return sound
  const header = Buffer.from(bytes.subarray(0, segmentHeaderBytes))
  for (let at = 0; at < segmentHeaderBytes; at++) {
    const found = header[at] ?? 0
    for (let change = 1; change < 256; change++) {
      header[at] = found ^ change
      const salt = decodeHeader(header, sequence, path)
      if (salt !== null) return salt
    }
    header[at] = found
  }
  return null
}
