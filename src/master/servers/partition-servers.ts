/**
 * Calls from the master to partition servers. They run in parallel with a limit, and a slow server does not delay the
 * others.
 */
import {setMaxListeners} from 'node:events'
import type {NodeId, PartitionId} from '../../entity/ids.js'
import type {Partition} from '../../entity/partition.js'
import type {ServerStats} from '../../entity/report.js'
import type {Server} from '../../entity/server.js'
import {someAtOnce} from '../../env/tasks/some-at-once.js'
import {CodedError, isError, toCodedError} from '../../errors/coded-error.js'
import type {PsMethod, PsRequest, PsResponse} from '../../rpc/ps-api.js'
import {addressOf, type Call, type Dependencies, liveServer} from '../dependencies.js'

/** Limit on the calls that one request has in flight. */
const concurrentMax = 64
/** How long a report waits for one server. A dead server delays the report by no more than this. */
export const reportTimeoutMs = 3_000
const leaderHopsMax = 3

export type ReplicaPlace = {readonly partition: PartitionId; readonly node: NodeId}

export type CallOutcome<T> = {readonly ok: true; readonly value: T} | {readonly ok: false; readonly error: CodedError}

/** Runs `work` on every item, at most `concurrentMax` at once. Each outcome has its item, and they are in the order of the items. */
export function onEach<Item, T>(
  items: readonly Item[],
  work: (item: Item) => Promise<T>,
): Promise<readonly (CallOutcome<T> & {readonly item: Item})[]> {
  return someAtOnce(items, concurrentMax, async (item) => {
    try {
      return {item, ok: true, value: await work(item)} as const
    } catch (thrown) {
      return {item, ok: false, error: toCodedError(thrown)} as const
    }
  })
}

/** Like `onEach`, but the first failure aborts the work on the other items, and is thrown. */
export async function onAll<Item, T>(
  items: readonly Item[],
  call: Call,
  work: (item: Item, own: Call) => Promise<T>,
): Promise<readonly T[]> {
  const failed = new AbortController()
  const signal = AbortSignal.any([call.signal, failed.signal])
  setMaxListeners(0, signal)
  const outcomes = await onEach(items, async (item) => {
    signal.throwIfAborted()
    return work(item, {...call, signal}).catch((thrown: unknown) => {
      failed.abort(thrown)
      throw thrown
    })
  })
  if (failed.signal.aborted) throw failed.signal.reason
  return requireValues(outcomes)
}

/** Throws the first failure. */
export function requireValues<T>(outcomes: readonly CallOutcome<T>[]): readonly T[] {
  return outcomes.map((outcome) => {
    if (!outcome.ok) throw outcome.error
    return outcome.value
  })
}

/** Null if there is none. */
export function firstFailure(outcomes: readonly CallOutcome<unknown>[]): CodedError | null {
  return outcomes.find((outcome) => !outcome.ok)?.error ?? null
}

/** The partition and the node of each replica, for `onEach`. */
export function everyReplica(partitions: readonly Partition[]): {readonly id: PartitionId; readonly node: NodeId}[] {
  return partitions.flatMap(({id, replicas = []}) => replicas.map((node) => ({id, node})))
}

export function callServer<M extends PsMethod>(
  dependencies: Dependencies,
  server: Server | NodeId,
  method: M,
  request: PsRequest<M>,
  call: Call,
  timeoutMs = Number.POSITIVE_INFINITY,
): Promise<PsResponse<M>> {
  const place = addressOf(typeof server === 'number' ? liveServer(dependencies, server) : server)
  return dependencies.ps.call(place, method, request, {
    timeoutMs: Math.min(timeoutMs, call.remainingMs()),
    signal: call.signal,
  })
}

/** The stats of the live servers, without those that do not answer in time. */
export async function statsOfServers(dependencies: Dependencies, call: Call): Promise<Map<NodeId, ServerStats>> {
  const ask = (node: NodeId) => callServer(dependencies, node, 'stats', {}, call, reportTimeoutMs)
  const outcomes = await onEach([...dependencies.view.servers.keys()], ask)
  return new Map(outcomes.flatMap((outcome) => (outcome.ok ? [[outcome.item, outcome.value]] : [])))
}

/** Calls the partition's leader. If a server no longer leads, the call follows its hint to the new leader. */
export async function callLeader<M extends PsMethod>(
  dependencies: Dependencies,
  partition: Partition,
  method: M,
  request: PsRequest<M>,
  call: Call,
): Promise<PsResponse<M>> {
  let node = leaderOf(dependencies, partition)
  for (let hop = 1; ; hop++) {
    try {
      return await callServer(dependencies, node, method, request, call)
    } catch (thrown) {
      const hinted = isError(thrown, 'PARTITION_NOT_LEADER') && thrown.facts.leader
      if (typeof hinted !== 'number' || hop === leaderHopsMax) throw thrown
      node = hinted as NodeId
    }
  }
}

function leaderOf({view}: Dependencies, partition: Partition): NodeId {
  const node = view.partitions.get(partition.id)?.leader_name || partition.replicas?.[0]
  if (node === undefined) throw new CodedError('PARTITION_NO_LEADER', `partition:[${partition.id}]`, {retryable: true})
  return node
}
