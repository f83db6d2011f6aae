/** `partitions quarantine`: what servers keep although nothing uses it any more, and its removal. */
import {isoTime} from '../../../entity/date.js'
import type {NodeId, PartitionId} from '../../../entity/ids.js'
import type {QuarantinedData} from '../../../entity/report.js'
import {sentence} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import {counted} from '../../messages/message.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {type Objection, type Proposal, proposal} from '../../session/changes/proposal.js'
import type {Listing} from '../../session/listing.js'
import type {Session} from '../../session/session.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {contentText, type QuarantineLine, usableCopies} from '../../snapshot/quarantined-copies.js'
import {soundReplicas} from '../../snapshot/replica-facts.js'
import {registeredServers, rpcAddress} from '../nodes/registered.js'

export interface QuarantineChoice {
  /** Null for all servers. */
  readonly node: NodeId | null
  /** Null for all partitions, and for damaged logs. */
  readonly partition: PartitionId | null
}

/** A server that does not answer is a warning. */
export async function listQuarantine(session: Session, choice: QuarantineChoice): Promise<Listing<QuarantineLine>> {
  const meta = await session.readAnew()
  await session.require('restorePartition')
  const [{servers, warnings}, nodes] = await Promise.all([
    registeredServers(meta, choice.node === null ? [] : [choice.node]),
    session.nodes(),
  ])
  const answers = await nodes.askAll(servers.map(rpcAddress), 'quarantine', () => ({}))
  const rows = answers.flatMap((answer) => {
    const data = answer.answered ? answer.value.data : []
    return data.map((item) => lineOf(answer.node, item))
  })
  return {
    rows: rows.filter(({partition}) => choice.partition === null || partition === choice.partition),
    source: meta.place,
    warnings: [
      ...warnings,
      ...answers.flatMap((answer) => (answer.answered ? [] : [`node ${answer.node}: ${answer.error.message}`])),
    ],
  }
}

/** Objects if one of the lines is the newest copy of a partition that has no documents anywhere else. */
export function clearingObjections(
  lines: readonly QuarantineLine[],
  all: readonly QuarantineLine[],
  {partitions}: Pick<ClusterSnapshot, 'partitions'>,
): Objection[] {
  return [...partitions.values()].flatMap((observed): Objection[] => {
    const {id} = observed
    const copies = all.filter(({partition}) => partition === id)
    const [newest] = usableCopies(copies, observed)
    if (newest === undefined || !lines.some(({node, path}) => node === newest.node && path === newest.path)) return []
    if (soundReplicas(observed).some(({info}) => (info?.doc_num ?? 0) > 0)) return []
    const content = contentText(newest.documents, newest.logWrites > 0)
    const what = sentence`no server serves documents of partition ${id}, and the copy on node ${newest.node} has ${content}; to use it: vearchctl partitions restore ${id}`
    return [{guard: 'last-copy', reason: what}]
  })
}

export function clearingPlan(
  lines: readonly QuarantineLine[],
  nowMs: number,
  objections: readonly Objection[] = [],
): Proposal {
  const steps = lines.map(({node, partition, bytes, since, reason, path}) => {
    const subject = partition === null ? `log of node ${node}` : `partition ${partition}`
    const owner = partition === null ? `the ${subject}` : `${subject} on node ${node}`
    const age = `in quarantine for ${ageText(nowMs - Date.parse(since))}`
    return {
      step: `delete ${sizeText(bytes)} of ${owner}, ${age} (${reason}): ${path}`,
      subject,
      before: {bytes, since, reason},
      after: null,
      isInWords: true,
    }
  })
  return proposal('partitions quarantine clear', steps, {isDestructive: true, objections})
}

/** For example `10.7 MB`. */
function sizeText(bytes: number): string {
  return bytes < 100_000 ? `${bytes} bytes` : `${(bytes / 1_000_000).toFixed(1)} MB`
}

/** For example `36 hours`. */
function ageText(ms: number): string {
  const hours = ms / 3_600_000
  if (hours < 2) return counted(Math.max(0, Math.round(hours * 60)), 'minute')
  return hours < 48 ? counted(Math.round(hours), 'hour') : counted(Math.round(hours / 24), 'day')
}

/** Deletes exactly these lines. Returns those that are gone; a server that failed is a warning. */
export async function deleteQuarantined(
  session: Session,
  writer: GuardedWriter,
  lines: readonly QuarantineLine[],
): Promise<Listing<QuarantineLine>> {
  const ids = [...new Set(lines.map(({node}) => node))]
  const [{servers}, nodes] = await Promise.all([
    ids.length === 0 ? {servers: []} : registeredServers(await session.reading(), ids),
    session.nodes(),
  ])
  const rows: QuarantineLine[] = []
  const warnings: string[] = []
  for (const address of servers.map(rpcAddress)) {
    const directories = lines.filter(({node}) => node === address.id).map(({path}) => path)
    const request = `clearQuarantine ${directories.join(', ')} of node ${address.id}`
    try {
      const {value} = await writer.request({action: 'partitions quarantine clear', request}, () =>
        nodes.demand(address, 'clearQuarantine', {directories}),
      )
      rows.push(...value.data.map((item) => lineOf(address.id, item)))
    } catch (thrown) {
      if (!(thrown instanceof CodedError)) throw thrown
      warnings.push(`node ${address.id}: ${thrown.message}`)
    }
  }
  return {rows, source: null, warnings}
}

function lineOf(node: NodeId, data: QuarantinedData): QuarantineLine {
  const {partition_id: partition, bytes, documents = null, log_writes: logWrites = 0, position = null, reason} = data
  const since = isoTime(data.time_stamp)
  return {node, partition, bytes, documents, logWrites, position, since, reason, path: data.directory}
}
