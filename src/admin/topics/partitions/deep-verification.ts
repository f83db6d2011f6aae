/**
 * `partitions verify --deep` compares replicas document by document, using checksums that each replica computes over
 * ranges of docids.
 *
 * - Equal checksums mean equal documents, whatever the applied indexes of the replicas. Different checksums count only
 *   at the same applied index. While writes go on, a range is compared again a few times, and then counts as unsettled.
 * - Ranges are compared one after the other, each on all replicas at once. So no server handles more than one small
 *   range at a time, and only the differences are kept here. A range that differs is halved until its documents are
 *   found.
 */
import type {NodeId, PartitionId} from '../../../entity/ids.js'
import type {Clock} from '../../../env/clock.js'
import type {PsRequest} from '../../../rpc/ps-api.js'
import type {RangeDigest} from '../../../rpc/ps-messages.js'
import type {NodeAddress, NodeAnswer} from '../../session/node-calls.js'

export interface DeepComparison {
  /** The documents of the replica that holds the most. */
  readonly documents: number
  /** The first few docids whose documents differ or are missing from a replica. */
  readonly differing: readonly number[]
  /** Ranges that changed faster than they could be compared. */
  readonly unsettled: number
  /** Replicas that stopped answering, and why. */
  readonly silent: readonly {readonly node: NodeId; readonly why: string}[]
}

export interface DeepOptions {
  digest(node: NodeAddress, request: PsRequest<'digestDocuments'>): Promise<NodeAnswer<RangeDigest>>
  readonly clock: Pick<Clock, 'sleep'>
  readonly signal: AbortSignal
}

const rangeDocids = 256
const triesMax = 5
const pauseMs = 200
const differingMax = 10

export async function compareDocuments(
  partitionId: PartitionId,
  replicas: readonly NodeAddress[],
  options: DeepOptions,
): Promise<DeepComparison> {
  const documents = new Map<NodeId, number>()
  const differing: number[] = []
  const silent: {node: NodeId; why: string}[] = []
  let unsettled = 0
  let nodes = replicas
  let end = 1
  const canGoOn = () => nodes.length > 1 && differing.length < differingMax

  async function ask(from: number, count: number): Promise<ReadonlyMap<NodeId, RangeDigest>> {
    const digests = new Map<NodeId, RangeDigest>()
    for (const answer of await Promise.all(nodes.map((node) => options.digest(node, {partitionId, from, count})))) {
      if (answer.answered) digests.set(answer.node, answer.value)
      else silent.push({node: answer.node, why: answer.error.detail || answer.error.message})
    }
    nodes = nodes.filter(({id}) => digests.has(id))
    end = Math.max(end, ...[...digests.values()].map(({nextDocid}) => nextDocid))
    return digests
  }

  /** Returns the digests of the last try. */
  async function compare(from: number, count: number) {
    for (let tries = 1; ; tries++) {
      const digests = await ask(from, count)
      const outcome = outcomeOf([...digests.values()])
      if (outcome === 'unsettled' && tries === triesMax) unsettled++
      if (outcome !== 'unsettled' || tries === triesMax) return {digests, isDifferent: outcome === 'different'}
      await options.clock.sleep(pauseMs, options.signal)
    }
  }

  /** `count` is a power of two. */
  async function bisect(from: number, count: number): Promise<void> {
    if (count === 1) return void differing.push(from)
    const half = count / 2
    for (const at of [from, from + half]) {
      if (canGoOn() && (await compare(at, half)).isDifferent) await bisect(at, half)
    }
  }

  for (let from = 0; from < end && canGoOn(); from += rangeDocids) {
    const {digests, isDifferent} = await compare(from, rangeDocids)
    for (const [node, digest] of digests) documents.set(node, (documents.get(node) ?? 0) + digest.documents)
    if (!isDifferent) continue
    const before = differing.length
    await bisect(from, rangeDocids)
    // A range that differed counts as a difference even if a write changed it before its document could be found.
    if (differing.length === before) differing.push(from)
  }
  return {documents: Math.max(0, ...documents.values()), differing, unsettled, silent}
}

function outcomeOf(digests: readonly RangeDigest[]): 'equal' | 'different' | 'unsettled' {
  const [first] = digests
  if (digests.every(({digest}) => digest === first?.digest)) return 'equal'
  const contradicts = (a: RangeDigest, b: RangeDigest) => a.applied === b.applied && a.digest !== b.digest
  return digests.some((a) => digests.some((b) => contradicts(a, b))) ? 'different' : 'unsettled'
}
