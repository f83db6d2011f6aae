/**
 * Measures what the spaces of a confined role take on disk: the segments of each partition, times its replicas.
 *
 * A request waits only if there is no recent figure, so the limit is passed by what is written in a few seconds, and by what has not been flushed.
 */

import type {Scope} from '../entity/account.js'
import type {NodeId, PartitionId} from '../entity/ids.js'
import {addTo} from '../entity/maps.js'
import type {Role} from '../entity/role.js'
import type {Clock} from '../env/clock.js'
import {paramError} from '../errors/coded-error.js'
import type {LiveView} from '../meta/live-view.js'
import type {PsCaller} from './ps-api.js'

const measureEveryMs = 2_000
/** A request that comes after a longer pause waits for the new figure. */
const trustedMs = 10_000
const timeoutMs = 1_000

interface Measurement {
  readonly beganMs: number
  sizes: Promise<Sizes>
}

type Sizes = ReadonlyMap<PartitionId, number>

export class StorageUse {
  readonly #byRole = new Map<string, Measurement>()

  constructor(private readonly parts: {readonly view: LiveView; readonly ps: PsCaller; readonly clock: Clock}) {}

  async bytesOf(role: string, scope: Scope): Promise<number> {
    return [...(await this.#sizes(role, scope)).values()].reduce((sum, size) => sum + size, 0)
  }

  /** Throws PARAM_ERROR if the role has reached its limit. */
  async requireRoom({name, limits}: Role, scope: Scope): Promise<void> {
    const {storage_bytes: bytesMax = Number.POSITIVE_INFINITY} = limits ?? {}
    const bytes = await this.bytesOf(name, scope)
    if (bytes < bytesMax) return
    throw paramError(
      `the spaces of role:${name} take ${bytes} bytes, and its limit is ${bytesMax}; delete spaces, or delete documents and call /index/forcemerge`,
    )
  }

  #sizes(role: string, scope: Scope): Promise<Sizes> {
    const beganMs = this.parts.clock.nowMs()
    const last = this.#byRole.get(role)
    if (last !== undefined && beganMs - last.beganMs < measureEveryMs) return last.sizes
    const measured = this.#measure(scope, last?.sizes)
    const next = {beganMs, sizes: last !== undefined && beganMs - last.beganMs < trustedMs ? last.sizes : measured}
    this.#byRole.set(role, next)
    void measured.then(() => {
      next.sizes = measured
    })
    return next.sizes
  }

  /** A partition whose leader does not answer keeps its size. Never rejects. */
  async #measure(scope: Scope, last: Promise<Sizes> | undefined): Promise<Sizes> {
    const {view, ps} = this.parts
    const before = await last
    const sizes = new Map<PartitionId, number>()
    const byLeader = new Map<NodeId | undefined, PartitionId[]>()
    for (const space of view.spaces.values()) {
      if (!scope.has(view.dbs.get(space.db_id)?.name ?? '', space.name)) continue
      for (const {id} of space.partitions) {
        const leader = view.partitions.get(id)?.leader_name
        sizes.set(id, before?.get(id) ?? 0)
        addTo(byLeader, leader, id)
      }
    }
    const asking = [...view.servers.values()].map(async ({name: node, ip: host, rpc_port: port}) => {
      const partitionIds = byLeader.get(node)
      if (partitionIds === undefined) return
      const answer = await ps.call({node, host, port}, 'partitionInfo', {partitionIds, detail: false}, {timeoutMs})
      for (const {pid, size, replica_num = 1} of answer.partitions)
        if (size !== undefined) sizes.set(pid, size * replica_num)
    })
    await Promise.allSettled(asking)
    return sizes
  }
}
