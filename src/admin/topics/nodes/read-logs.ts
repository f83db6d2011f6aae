/**
 * Merges the logs of nodes by time. They are read from directories on this machine, or requested from servers of this
 * program on any machine.
 */

import type {NodeId} from '../../../entity/ids.js'
import {asText} from '../../../entity/json.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import type {Clock} from '../../../env/clock.js'
import type {Disk} from '../../../env/disk.js'
import {
  type LogFilter,
  type LogLine,
  type LogPart,
  type LogPosition,
  readLogPart,
} from '../../../env/process/log-lines.js'
import {type CodedError, toCodedError} from '../../../errors/coded-error.js'
import type {Listing} from '../../session/listing.js'
import type {Session} from '../../session/session.js'
import {registeredServer, registeredServers, rpcAddress} from './registered.js'

export interface LoggedLine extends LogLine {
  /** The id of a partition server, or the name of a master or router; null for a log on this machine. */
  readonly node: NodeId | string | null
}

export interface LogSource<Node = LoggedLine['node']> {
  readonly name: string
  readonly node: Node
  read(position: LogPosition | null): Promise<LogPart>
}

export interface LogChoice {
  readonly pattern: RegExp | null
  /** The number of lines to return, counted from the end. */
  readonly linesMax: number
}

/** The interval at which a followed log is read. */
const everyMs = 500

export function localLogs(disk: Disk, directories: readonly string[], filter: LogFilter): LogSource[] {
  return directories.map((directory) => ({
    name: directory,
    node: null,
    read: (position) => readLogPart(disk, directory, position, filter),
  }))
}

/**
 * A named server is asked even if it has lost its lease, because it may still run. Errors: PARTITION_SERVER_NOT_EXIST, also
 * from the first read of such a server if it does not answer.
 */
export async function nodeLogs(
  session: Session,
  ids: readonly number[],
  filter: LogFilter,
): Promise<LogSource<NodeId>[]> {
  const [meta, nodes] = await Promise.all([session.readAnew(), session.nodes()])
  const {servers} = await registeredServers(meta, ids, {withFailed: ids.length > 0})
  await session.require('serverCalls')
  return servers.map((server) => ({
    name: `node ${server.name}`,
    node: server.name,
    read: (position) =>
      nodes.demand(rpcAddress(server), 'logPart', {position, filter}).catch(async (thrown) => {
        if (position === null) await registeredServer(meta, server.name)
        throw thrown
      }),
  }))
}

/** A source that does not answer is a warning. Errors: that of the first source, if no source answers. */
export async function readLogs(sources: readonly LogSource[], choice: LogChoice): Promise<Listing<LoggedLine>> {
  const parts = await Promise.all(sources.map((source) => partOf(source, null)))
  requireAnswer(parts)
  return {
    rows: chosen(parts, choice.pattern).slice(-choice.linesMax),
    source: sources.map(({name}) => name).join(', '),
    warnings: parts.flatMap(warningsOf),
    exit: parts.every(({error}) => error === null) ? 'ok' : 'partial',
  }
}

export interface FollowOptions {
  readonly clock: Pick<Clock, 'sleep'>
  readonly signal: AbortSignal
  /** Called once when a source stops answering. It is still asked again. */
  onUnreachable(warning: Text): void
}

/**
 * Yields the last lines, and then every new line. Errors: that of the first source, if no source answers at the
 * beginning.
 */
export async function* followLogs(
  sources: readonly LogSource[],
  {pattern, linesMax}: LogChoice,
  {clock, signal, onUnreachable}: FollowOptions,
): AsyncGenerator<LoggedLine> {
  const positions = new Map<LogSource, LogPosition>()
  let unreachable: ReadonlySet<LogSource> = new Set()
  for (let isFirst = true; !signal.aborted; isFirst = false) {
    const parts = await Promise.all(sources.map((source) => partOf(source, positions.get(source) ?? null)))
    const failed = parts.filter(({error}) => error !== null)
    if (isFirst) requireAnswer(parts)
    for (const {source, part} of parts) if (part !== null) positions.set(source, part.position)
    for (const read of failed) if (!unreachable.has(read.source)) warningsOf(read).forEach(onUnreachable)
    unreachable = new Set(failed.map(({source}) => source))
    const lines = chosen(parts, pattern)
    yield* isFirst ? lines.slice(-linesMax) : lines
    await clock.sleep(everyMs, signal).catch(() => {})
  }
}

interface Read {
  readonly source: LogSource
  readonly part: LogPart | null
  readonly error: CodedError | null
}

function requireAnswer(parts: readonly Read[]): void {
  const [first, ...others] = parts.map(({error}) => error)
  if (first != null && others.every((error) => error !== null)) throw first
}

async function partOf(source: LogSource, position: LogPosition | null): Promise<Read> {
  try {
    return {source, part: await source.read(position), error: null}
  } catch (thrown) {
    return {source, part: null, error: toCodedError(thrown)}
  }
}

function chosen(parts: readonly Read[], pattern: RegExp | null): LoggedLine[] {
  const lines = parts.flatMap(({source: {node}, part}) => part?.lines.map((line) => ({node, ...line})) ?? [])
  const wanted = pattern === null ? lines : lines.filter((line) => pattern.test(`${line.event} ${fieldsText(line)}`))
  return wanted.sort((a, b) => (a.time < b.time ? -1 : Number(a.time > b.time)))
}

/** The fields as they are shown to the user. */
export function fieldsText({fields}: LogLine): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}=${asText(value)}`)
    .join(' ')
}

function warningsOf({source: {name}, part, error}: Read): Text[] {
  if (error !== null) return [`${name}: ${error.detail}`]
  const cut = part?.cut.map((file) => sentence`only the end of ${file} was read (${name})`) ?? []
  const strange = part?.strange ?? 0
  return strange === 0 ? cut : [...cut, `${strange} lines are not in the vearchctl log format (${name})`]
}
