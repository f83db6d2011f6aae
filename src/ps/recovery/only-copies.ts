/**
 * Advice for the data of a server that cannot start. It must never lose data: if a space has one replica, the directory
 * is its only copy, so the advice is never to empty it. It says which partitions can be rebuilt from other servers and
 * which cannot.
 */

import type {NodeId, PartitionId} from '../../entity/ids.js'
import {everyPartition} from '../../entity/partition-change.js'
import {joined, sentence, type Text} from '../../entity/sentence.js'
import type {Registration} from '../../entity/server.js'
import type {Disk} from '../../env/disk.js'
import {CodedError, isError} from '../../errors/coded-error.js'
import {partitionsOnDisk} from '../replica/partition-files.js'

export interface StrandedData {
  readonly directories: readonly string[]
  readonly node: NodeId
  /** The partitions that are on disk. */
  readonly partitions: readonly PartitionId[]
  /** The masters' view of these partitions. */
  readonly registration: Pick<Registration, 'spaces'>
}

/** A message lists at most this many ids. */
const namedMax = 10

/**
 * Extends the error about a damaged log with advice about the server's partitions; returns any other error unchanged.
 */
export async function withAdvice(
  thrown: unknown,
  disk: Disk,
  data: Omit<StrandedData, 'partitions'>,
): Promise<unknown> {
  if (!isError(thrown, 'DATA_CORRUPT')) return thrown
  const partitions = await partitionsOnDisk(disk, data.directories)
  const {detail, facts} = thrown
  return new CodedError('DATA_CORRUPT', detail, {
    hint: keepData({...data, partitions}),
    facts: {...facts, partitions},
    cause: thrown,
  })
}

/** Returns a hint of several lines: what must not be done, which partitions other servers have, and how to continue. */
export function keepData(data: StrandedData): Text {
  const {partitions, directories} = data
  if (partitions.length === 0) {
    return sentence`${directories.join(', ')} contains no partitions. Keep it anyway, and start with another, empty directory (--data-dir).`
  }
  return joined([keep(data), ...advice(data)], '\n')
}

function keep({directories, partitions}: StrandedData): Text {
  return sentence`Do not delete, empty or reuse ${directories.join(', ')}, which contains ${named(partitions)}. Keep it as it is, and make a backup copy.`
}

function advice({node, partitions, registration: {spaces}}: StrandedData): Text[] {
  const replicas = new Map(
    spaces.flatMap((space) => everyPartition(space).map(({id, replicas = []}) => [id, replicas])),
  )
  const of = (isSuch: (others: number, all: number) => boolean) =>
    partitions.filter((id) => {
      const nodes = replicas.get(id) ?? []
      return nodes.includes(node) && isSuch(nodes.length - 1, nodes.length)
    })
  // The other replicas form a quorum, so they continue without this one.
  const elsewhere = of((others, all) => others * 2 > all)
  // Another replica exists and answers reads, but there is no quorum without this one: no writes and no membership changes.
  const halved = of((others, all) => others > 0 && others * 2 <= all)
  const onlyHere = of((others) => others === 0)
  // Partitions for which no space lists this server.
  const unlisted = partitions.filter((id) => replicas.get(id)?.includes(node) !== true)
  const lines: Text[] = []
  if (elsewhere.length > 0) {
    lines.push(
      sentence`Most replicas of ${named(elsewhere)} are on other servers. Rebuild the missing ones there: vearchctl node replace ${node}`,
    )
  }
  if (halved.length > 0) {
    lines.push(
      sentence`The other replica of ${named(halved)} can still be read, but accepts no writes without this one.`,
    )
  }
  if (onlyHere.length > 0) lines.push(sentence`This is the only copy of ${named(onlyHere)}.`)
  if (unlisted.length > 0) {
    lines.push(
      sentence`The metadata lists no replica of ${named(unlisted)} on this server. To see where replicas are: vearchctl partitions list`,
    )
  }
  if (halved.length + onlyHere.length === 0) return lines
  lines.push(
    sentence`To write again, start a server with another, empty directory (--data-dir) and load the documents into a new space.`,
  )
  // with an old log, the server could help to elect a leader that lacks entries which the group has committed since
  lines.push(
    elsewhere.length === 0
      ? sentence`You can also start the server from an earlier disk snapshot of all its directories; later writes are not in it.`
      : sentence`You can also start the server from an earlier disk snapshot of all its directories, but only after node replace has moved ${named(elsewhere)}; later writes are not in it.`,
  )
  return lines
}

function named(ids: readonly PartitionId[]): Text {
  if (ids.length === 1) return sentence`partition ${ids[0]}`
  const shown = ids.slice(0, namedMax).join(', ')
  const more = ids.length - namedMax
  return more > 0 ? sentence`partitions ${shown} and ${more} more` : sentence`partitions ${shown}`
}
