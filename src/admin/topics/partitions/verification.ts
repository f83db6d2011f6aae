/** `partitions verify`: whether the replicas of a partition hold the same data. */

import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {onlyIds} from '../../../rpc/ps-messages.js'
import type {Listing} from '../../session/listing.js'
import type {NodeAddress, NodeCalls} from '../../session/node-calls.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {contentsByApplied, divergence, type ReplicaContent} from '../../snapshot/divergence.js'
import {intendedReplicas, type ObservedPartition} from '../../snapshot/observed-partition.js'
import {running} from '../../snapshot/replica-facts.js'
import {compareDocuments, type DeepComparison, type DeepOptions} from './deep-verification.js'

export interface Verification {
  readonly partition: PartitionId
  /** `partly`: the compared replicas are equal, but not all could be compared. */
  readonly verdict: 'equal' | 'different' | 'partly' | 'notComparable'
  readonly replicas: readonly (ReplicaContent & {readonly applied: number})[]
  /** Replicas that did not answer or, if only counts were compared, did so without a raft status. */
  readonly missing: readonly NodeId[]
  /** Null if only counts were compared. */
  readonly deep: (DeepComparison & {readonly versions: readonly Version[]}) | null
}

/** What one replica has at a docid that differs. */
interface Version {
  readonly docid: number
  readonly node: NodeId
  /** Null if it has no document there. */
  readonly id: string | null
}

export function verificationOf(observed: ObservedPartition): Verification {
  const groups = [...contentsByApplied(running(observed))]
  const replicas = groups.flatMap(([applied, contents]) => contents.map((content) => ({...content, applied})))
  // Vearch lists a new replica in the record of its space only after it has joined.
  const nodes = [...new Set([...intendedReplicas(observed), ...(observed.raft?.members ?? [])])]
  const missing = nodes.filter((node) => !replicas.some((replica) => replica.node === node))
  const compared = Math.max(0, ...groups.map(([, contents]) => contents.length))
  const all = Math.max(1, nodes.length)
  const isDifferent = divergence(observed).length > 0
  const verdict = isDifferent ? 'different' : compared >= all ? 'equal' : compared > 1 ? 'partly' : 'notComparable'
  return {partition: observed.id, verdict, replicas, missing, deep: null}
}

/**
 * The result is complete only if something was compared, and no replica was left out. A single replica is `equal` without a
 * comparison.
 */
export function verificationListing(rows: readonly Verification[], source: string): Listing<Verification> {
  const listing = {rows, source, warnings: gapsIn(rows)}
  return rows.some(({verdict}) => verdict === 'different') ? {...listing, exit: 'critical'} : listing
}

function gapsIn(rows: readonly Verification[]): Text[] {
  const isUncompared = ({verdict, replicas, deep}: Verification) =>
    verdict === 'notComparable' || (deep === null && replicas.length < 2)
  if (rows.every(isUncompared))
    return [
      sentence`nothing was compared: no partition has two replicas that answer and have applied the same log entry`,
    ]
  const open = rows.filter(({verdict}) => verdict === 'partly' || verdict === 'notComparable').length
  return open === 0 ? [] : [sentence`in ${open} of ${rows.length} partitions, not all replicas were compared`]
}

/** Compares documents one by one, on the replicas that had answered when the snapshot was taken. */
export async function deepVerificationOf(
  observed: ObservedPartition,
  {metadata}: Pick<ClusterSnapshot, 'metadata'>,
  {calls, ...options}: Omit<DeepOptions, 'digest'> & {readonly calls: NodeCalls},
): Promise<Verification> {
  const nodes = running(observed).flatMap(({node}) => {
    const server = metadata.servers.get(node)?.value
    return server === undefined ? [] : [{id: node, host: server.ip, port: server.rpc_port}]
  })
  const shallow = verificationOf(observed)
  if (nodes.length < 2) return shallow
  const digest: DeepOptions['digest'] = (node, request) => calls.ask(node, 'digestDocuments', request)
  const compared = await compareDocuments(observed.id, nodes, {...options, digest})
  const deep = {...compared, versions: await versionsAt(observed.id, compared.differing, nodes, calls)}
  const unreachable = deep.silent.map(({node}) => node)
  // Checksums need no raft status, which the report lacks if it came through a master or the replica was applying entries.
  const unasked = shallow.missing.filter((node) => !nodes.some(({id}) => id === node))
  const missing = [...unasked, ...unreachable]
  const result = {...shallow, deep, missing}
  if (deep.differing.length > 0) return {...result, verdict: 'different'}
  if (nodes.length - unreachable.length < 2) return {...result, verdict: 'notComparable'}
  return {...result, verdict: missing.length > 0 || deep.unsettled > 0 ? 'partly' : 'equal'}
}

/** Replicas that do not answer are left out. */
async function versionsAt(partitionId: PartitionId, docids: readonly number[], nodes: NodeAddress[], calls: NodeCalls) {
  if (docids.length === 0) return []
  const request = {partitionId, docids, next: false, projection: onlyIds, leader: false}
  const answers = await Promise.all(nodes.map((node) => calls.ask(node, 'getByDocid', request)))
  return answers.flatMap((answer): Version[] => {
    if (!answer.answered) return []
    const ids = new Map(answer.value.documents.map(({docid, id}) => [docid, id]))
    return docids.map((docid) => ({docid, node: answer.node, id: ids.get(docid) ?? null}))
  })
}
