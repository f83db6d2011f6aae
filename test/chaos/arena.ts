/** The cluster that the faults of a run act on, the processes that each fault has reserved, and the faults so far. */
import {holdsWithin} from '../harness/until.js'
import {type Fault, targetOf} from '../sim/plan.js'
import type {ChaosCluster, ChaosNode} from './cluster.js'
import type {Daemon} from './daemon.js'
import {spacePath} from './space.js'

/** The faults that are counted. A fault that could not be applied counts as `void`, and one that `diagnosis.ts` repeats also as `held`. */
export const countedFaults = [
  ...['kills', 'stops', 'pauses', 'partitions', 'one-way', 'losses', 'disk-full', 'clock jumps'],
  ...['fsync EIO', 'torn tails', 'flipped bits', 'wipes', 'etcd faults', 'held', 'void'],
] as const
export type CountedFault = (typeof countedFaults)[number]

const waitMs = 3_000

export class Arena {
  readonly done = new Map<CountedFault, number>()
  /** Promises that were broken during a fault. */
  readonly broken: string[] = []
  readonly #reserved = new Set<Daemon>()

  constructor(readonly cluster: ChaosCluster) {}

  count(fault: CountedFault): void {
    this.done.set(fault, (this.done.get(fault) ?? 0) + 1)
  }

  /**
   * The nodes that a fault currently refers to, or none if there is no such node. Waits for a while until the group has
   * a leader.
   */
  async nodesOf({target}: Fault): Promise<readonly ChaosNode[]> {
    const aim = targetOf(target)
    if (aim.shape === 'ps' || aim.shape === 'node') return [this.cluster.node(aim.place)]
    if (aim.shape === 'all ps') return this.cluster.servers
    if (aim.shape !== 'leader' && aim.shape !== 'follower') return []
    let found: ChaosNode | null = null
    const isFound = async () => {
      found = await this.#memberOf(aim.group, aim.shape === 'leader')
      return found !== null
    }
    await holdsWithin(isFound, waitMs).catch(() => {})
    return found === null ? [] : [found]
  }

  async #memberOf(group: number, leads: boolean): Promise<ChaosNode | null> {
    const known = await this.cluster.membersOf(group, spacePath)
    const wanted = leads ? known?.leader : known?.members.find((node) => node !== known.leader)
    return wanted === undefined ? null : this.cluster.serverOf(wanted)
  }

  /**
   * Reserves processes until the returned function is called. Waits for a while if another fault has them, then returns
   * null.
   */
  async reserve(daemons: readonly Daemon[]): Promise<(() => void) | null> {
    const reserve = () => {
      if (daemons.some((daemon) => this.#reserved.has(daemon))) return false
      for (const daemon of daemons) this.#reserved.add(daemon)
      return true
    }
    if (!(await holdsWithin(reserve, waitMs))) return null
    return () => {
      for (const daemon of daemons) this.#reserved.delete(daemon)
    }
  }
}
