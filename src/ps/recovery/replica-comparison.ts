/**
 * The part of a scrub that checksums of files cannot do: the leader compares the documents of all voters, range by range,
 * and has a replica rebuilt that a majority contradicts. The leader's own copy has one vote like any other.
 *
 * Writes go on, so replicas rarely answer at the same log entry. A difference counts only if it outlasts several tries in
 * which no replica's digest changes, and all replicas pass a common entry. Other ranges are left to the next scrub.
 */
import type {NodeId} from '../../entity/ids.js'
import {identityOf} from '../../entity/space.js'
import type {ScrubFault} from '../../entity/symptoms.js'
import {CodedError, toCodedError} from '../../errors/coded-error.js'
import type {PsRequest} from '../../rpc/ps-api.js'
import type {RangeDigest} from '../../rpc/ps-messages.js'
import type {PartitionHost} from '../replica/partition-opening.js'
import type {PartitionReplica} from '../replica/partition-replica.js'

/** No entry is applied while a range is read. */
const rangeDocids = 128
const tries = 4
const betweenTriesMs = 200
/** A range is followed by a pause of this many times its duration, within the bounds. */
const pause = {factor: 20, leastMs: 10, mostMs: 2_000}
const digestTimeoutMs = 5_000
const rebuildTimeoutMs = 3_600_000

/** The answers of the replicas to one try. */
export type Digests = ReadonlyMap<NodeId, RangeDigest>

/** Groups the replicas that answered every try by their content, the largest group first. Empty if writes leave it open. */
export function factionsOf(answers: readonly Digests[]): NodeId[][] {
  const [first = new Map<NodeId, RangeDigest>(), last = first] = [answers[0], answers.at(-1)]
  const replicas = [...first].filter(([node]) => answers.every((digests) => digests.has(node)))
  const isSteady = replicas.every(([node, {digest}]) => answers.every((one) => one.get(node)?.digest === digest))
  const latestStart = Math.max(...replicas.map(([, {applied}]) => applied))
  if (!isSteady || replicas.some(([node]) => (last.get(node)?.applied ?? 0) < latestStart)) return []
  const factions = new Map<string, NodeId[]>()
  for (const [node, {digest}] of replicas) factions.set(digest, [...(factions.get(digest) ?? []), node])
  return [...factions.values()].sort((a, b) => b.length - a.length)
}

/** Returns null if this node does not lead, or no difference was found. */
export async function compareReplicas(
  {env: {clock, log}, peers, rpc}: PartitionHost,
  partition: PartitionReplica,
  signal: AbortSignal,
): Promise<Pick<ScrubFault, 'kind' | 'detail'> | null> {
  const {voters} = partition.report().membership
  if (!partition.isLeader || voters.length < 2) return null
  const named = {partitionId: partition.id, owner: identityOf(partition.space)}
  const call = async <M extends 'digestDocuments' | 'rebuildReplica'>(
    node: NodeId,
    method: M,
    request: PsRequest<M>,
    timeoutMs: number,
  ) => {
    const address = peers.rpc(node)
    if (address === null) throw new CodedError('PARTITION_SERVER_NOT_EXIST', `the address of node ${node} is unknown`)
    return rpc.call(address, method, request, {timeoutMs, signal})
  }
  // A replica that fails to answer is not asked again, so that each range does not wait for it.
  const asked = new Set(voters)
  const ask = async (from: number): Promise<Digests> => {
    const digests = new Map<NodeId, RangeDigest>()
    const one = (node: NodeId) =>
      call(node, 'digestDocuments', {from, count: rangeDocids, ...named}, digestTimeoutMs).then(
        (digest) => digests.set(node, digest),
        () => asked.delete(node),
      )
    await Promise.all([...asked].map(one))
    return digests
  }
  const isAgreed = (digests: Digests) => new Set([...digests.values()].map(({digest}) => digest)).size <= 1
  let [end, unsettled] = [1, 0]
  for (let from = 0; from < end && asked.size > 1; from += rangeDocids) {
    const startedAtMs = clock.nowMs()
    const first = await ask(from)
    if (from === 0) end = Math.max(0, ...[...first.values()].map(({nextDocid}) => nextDocid))
    const pauseMs = (clock.nowMs() - startedAtMs) * pause.factor
    await clock.sleep(Math.min(pause.mostMs, Math.max(pause.leastMs, pauseMs)), signal)
    const answers = [first]
    while (answers.length < tries && !answers.some(isAgreed)) {
      await clock.sleep(betweenTriesMs, signal)
      answers.push(await ask(from))
    }
    if (answers.some(isAgreed)) continue
    const factions = factionsOf(answers)
    const [donors = [], [odd] = []] = factions
    if (odd === undefined) {
      unsettled++
      continue
    }
    const detail = `from docid ${from} on, nodes ${factions.map((nodes) => `[${nodes}]`).join(' and ')} differ`
    log.error('partition.scrub.differs', {partitionId: partition.id, detail})
    if (donors.length * 2 <= voters.length) return {kind: 'differs', detail: `${detail}, and none has a majority`}
    return call(odd, 'rebuildReplica', {donors, ...named}, rebuildTimeoutMs).then(
      () => ({kind: 'rebuilt', detail: `${detail}; the replica on node ${odd} was rebuilt`}),
      (thrown) => ({
        kind: 'differs',
        detail: `${detail}; node ${odd} was not rebuilt: ${toCodedError(thrown).message}`,
      }),
    )
  }
  const unasked = voters.filter((node) => !asked.has(node))
  log.info('partition.scrub.compared', {partitionId: partition.id, docids: end, unsettled, unasked})
  return null
}
