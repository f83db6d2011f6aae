/**
 * Verifies the log of a stopped node: it reads every record of every segment, whereas a start reads most segments only
 * through their footers. It changes nothing, not even what a start would cut off, and continues with the next segment
 * after damage.
 */
import {basename} from 'node:path'
import {type Disk, readBytesAt, withFile} from '../../env/disk.js'
import {noFailpoints} from '../../env/failpoints.js'
import {logStart, readDurableEnd, truncation, type WalPosition} from './durable-end.js'
import {decodeFooter, decodeTrailer, trailerBytes} from './footer.js'
import {LogState} from './log-state.js'
import {endsWithOpening} from './opening.js'
import {type FoundRecord, RecordKind} from './record.js'
import {isTornTail, scanRecords} from './scan.js'
import {decodeHeader, Segment, segmentHeaderBytes, segmentNames} from './segment.js'

export interface VerifiedSegment {
  readonly path: string
  readonly bytes: number
  readonly records: number
  /** `torn`: the segment ends with an unacknowledged write that a crash interrupted; the next start cuts it off. */
  readonly state: 'sound' | 'torn' | 'damaged'
  /** Describes the damage and its position. */
  readonly fault: string | null
}

/** Yields the segments, oldest first. Errors: DATA_TOO_NEW. */
export async function* verifyLog(disk: Disk, directory: string): AsyncGenerator<VerifiedSegment> {
  const state = new LogState()
  const durable = await readDurableEnd(disk, directory)
  const names = segmentNames(await disk.list(directory))
  const fault = names.length === 0 ? truncation(durable, logStart) : null
  if (fault !== null) yield {path: directory, bytes: 0, records: 0, state: 'damaged', fault}
  let isWhole = true
  for (const [at, name] of names.entries()) {
    const isLast = at === names.length - 1
    const verified = await verifySegment(disk, `${directory}/${name}`, isLast, state, durable)
    isWhole &&= verified.state !== 'damaged'
    // Whether an entry is missing can only be decided if all segments are undamaged.
    const missing = isLast && isWhole ? state.settle() : null
    yield missing === null ? verified : {...verified, state: 'damaged', fault: missing}
  }
}

async function verifySegment(disk: Disk, path: string, isLast: boolean, state: LogState, durable: WalPosition) {
  return withFile(disk, path, {readOnly: true}, async (file): Promise<VerifiedSegment> => {
    const bytes = await readBytesAt(file, 0, await file.size())
    const sequence = Number.parseInt(basename(path), 10)
    const salt = decodeHeader(bytes, sequence, path)
    const scan = scanRecords(bytes, segmentHeaderBytes, salt ?? 0)
    const summary = {path, bytes: bytes.length, records: salt === null ? 0 : scan.records.length}
    const found = (verdict: VerifiedSegment['state'], fault: string | null) => ({...summary, state: verdict, fault})
    const isTorn = !scan.sealed && scan.end < bytes.length
    if (salt === null || scan.records[0]?.kind !== RecordKind.opening) {
      // A crash during its creation may leave the last segment with an incomplete head.
      const isBeginning = isLast && sequence > durable.sequence && endsWithOpening(bytes, salt, state.groups.size)
      return found(isBeginning ? 'torn' : 'damaged', 'the beginning of the file is incomplete or damaged')
    }
    if (isTorn && !(isLast && isTornTail(bytes, scan, salt))) {
      return found('damaged', `the record at offset ${scan.end} is damaged`)
    }
    if (!scan.sealed && !isLast) return found('damaged', 'the end of the file is missing')
    const cut = isLast ? truncation(durable, {sequence, offset: scan.end}) : null
    const segment = new Segment(sequence, path, salt, file, noFailpoints)
    state.segments.set(sequence, segment)
    for (const record of scan.records) state.apply(record, record.offset, segment)
    const fault = cut ?? (scan.sealed ? footerFault(bytes, scan.records, salt) : null)
    if (fault !== null) return found('damaged', fault)
    return isTorn ? found('torn', `incomplete write at offset ${scan.end}`) : found('sound', null)
  })
}

/** Compares the footer with the records, because a start relies on the footer alone. */
function footerFault(bytes: Buffer, records: readonly FoundRecord[], salt: number): string | null {
  const footer = records.at(-1)
  const trailer = bytes.subarray(footer?.end)
  // A crash between the writes of footer and trailer leaves no trailer; a start then reads the records.
  if (footer === undefined || trailer.length < trailerBytes) return null
  if (decodeTrailer(trailer, salt) !== footer.offset) return `the bytes at offset ${footer.end} are damaged`
  const entries = records.filter(({kind}) => kind === RecordKind.entry)
  const listed = decodeFooter(footer.payload)
  const isSame = entries.every(({group, index, term, offset}, at) => {
    const entry = listed[at]
    return entry?.group === group && entry.index === index && entry.term === term && entry.offset === offset
  })
  return isSame && listed.length === entries.length ? null : 'the footer does not match the records'
}
