/**
 * Reads the JSON lines of all logs in a directory, or those that were added since the last read.
 *
 * A log may be larger than memory, and the reader may be the node itself, so only the end of each file is read.
 */
import {join} from 'node:path'
import {asText, isObject, jsonOrNull} from '../../entity/json.js'
import {type Disk, nullIfMissing, readBytesAt, withFile} from '../disk.js'
import {type LogLevel, logLevels} from '../log.js'

export interface LogLine {
  /** The file's name without its directory: `PS.INFO.log`. */
  readonly file: string
  readonly time: string
  readonly level: string
  readonly event: string
  readonly fields: Readonly<Record<string, unknown>>
}

export interface LogFilter {
  /** The lowest level that is included. */
  readonly level: LogLevel
  /** Wall time in milliseconds since the epoch. */
  readonly sinceMs: number | null
  readonly partition: number | null
}

/** The number of bytes already read, by file. */
export type LogPosition = Readonly<Record<string, number>>

/** What tells the lines of one process from those of others in its directory; see `LogFileOptions`. */
export type OwnLines = {readonly stem: string; readonly writer: string | undefined}

export interface LogPart {
  /** The lines of one file after the other, each file in its own order. */
  readonly lines: readonly LogLine[]
  /** The position for the next read. */
  readonly position: LogPosition
  /** The number of lines that are not in this program's format. */
  readonly strange: number
  /** Files of which only the end was read. */
  readonly cut: readonly string[]
}

/** Limit on the bytes read of each file. */
const readBytesMax = 4 * 1024 * 1024
/** Limit on the lines, so that they fit into one response to another node; the newest ones are kept. */
const linesMax = 10_000
const newline = 0x0a

/**
 * Reads the new lines, or all if `position` is null. A file that is shorter than before counts as new. `own` leaves out what other
 * processes have written; lines without a writer are kept.
 */
export async function readLogPart(
  disk: Disk,
  directory: string,
  position: LogPosition | null,
  filter: LogFilter,
  own?: OwnLines,
): Promise<LogPart> {
  const lines: LogLine[] = []
  const read: Record<string, number> = {}
  const cut = new Set<string>()
  let strange = 0
  for (const file of (await disk.list(directory)).filter((name) => name.endsWith('.log'))) {
    if (own !== undefined && !file.startsWith(`${own.stem}.`)) continue
    const piece = await endOf(disk, join(directory, file), position?.[file] ?? 0)
    if (piece === null) continue
    read[file] = piece.endsAt
    if (piece.isCut) cut.add(file)
    for (const text of piece.text.split('\n').filter((each) => each !== '')) {
      const line = lineIn(file, text)
      const isOwn = own?.writer === undefined || (line?.fields.writer ?? own.writer) === own.writer
      if (line === null) strange++
      else if (isOwn && matchesLogFilter(line, filter)) lines.push(line)
    }
  }
  if (lines.length <= linesMax) return {lines, position: read, strange, cut: [...cut]}
  const oldest = new Set(lines.toSorted((a, b) => Date.parse(a.time) - Date.parse(b.time)).slice(0, -linesMax))
  for (const {file} of oldest) cut.add(file)
  return {lines: lines.filter((line) => !oldest.has(line)), position: read, strange, cut: [...cut]}
}

/** Returns only complete lines, because the last one may be partly written. Returns null if the file was rotated away meanwhile. */
function endOf(disk: Disk, path: string, from: number) {
  return withFile(disk, path, {readOnly: true}, async (file) => {
    const size = await file.size()
    const wanted = from > size ? 0 : from
    const start = Math.max(wanted, size - readBytesMax)
    const piece = await readBytesAt(file, start, size - start)
    const isCut = start > wanted
    const first = isCut ? piece.indexOf(newline) + 1 : 0
    const end = piece.lastIndexOf(newline) + 1
    return {text: new TextDecoder().decode(piece.subarray(first, end)), endsAt: start + end, isCut}
  }).catch(nullIfMissing)
}

function lineIn(file: string, text: string): LogLine | null {
  const record = jsonOrNull(text)
  if (!isObject(record)) return null
  const {time, level, event, ...fields} = record
  if (typeof time !== 'string' || typeof level !== 'string') return null
  return {file, time, level, event: asText(event ?? ''), fields}
}

export function matchesLogFilter(
  {time, level, fields}: LogLine,
  {level: least, sinceMs, partition}: LogFilter,
): boolean {
  return (
    logLevels.indexOf(level as LogLevel) >= logLevels.indexOf(least) &&
    (sinceMs === null || Date.parse(time) >= sinceMs) &&
    (partition === null || Number(fields.partitionId) === partition)
  )
}
