/**
 * Executes a plan. Each fault starts at its time, on the node that its target describes at that moment. When its
 * duration has passed, its effect is undone.
 *
 * A fault is void, which means that it has no effect, if its target does not exist. It is also void if it would destroy
 * data that no promise covers, such as the last good copy of a partition.
 */
import type {PartitionId} from '../../src/entity/ids.js'
import type {Administrator} from './administrator.js'
import type {Cluster} from './cluster.js'
import type {SimHost} from './host.js'
import type {NetworkLink} from './network-links.js'
import type {Observation} from './observation.js'
import {type Fault, type PlaceName, type Plan, type Target, targetOf} from './plan.js'
import type {Prng} from './prng.js'
import type {Supervisor} from './supervisor.js'
import type {World} from './world.js'

/** Undoes the effect of a fault. */
type Undo = () => void
/** The fault has no effect, so it is void. */
const noEffect = null
const nothingToUndo: Undo = () => {}

const transferMs = 2_000

export class Injector {
  effectiveFaults = 0
  voidFaults = 0
  #scheduledAtMs = 0
  readonly #random: Prng
  readonly #active = new Map<Fault, Undo>()
  /** Servers that lost data permanently. There is at most one, so every group keeps a majority. */
  readonly damaged = new Set<PlaceName>()

  constructor(
    private readonly world: World,
    private readonly cluster: Cluster,
    private readonly administrator: Administrator,
    private readonly report: (observation: Observation) => void,
  ) {
    this.#random = world.random.fork('injector')
  }

  /** The times in the plan count from this call. */
  schedule(plan: Plan): void {
    this.#scheduledAtMs = this.world.nowMs
    for (const fault of plan) this.world.after(fault.atMs * 1_000, null, 'fault', () => this.#begin(fault))
  }

  /** Ends all active faults, and cancels those that have not started. */
  endAll(): void {
    this.#isOver = true
    for (const fault of [...this.#active.keys()]) this.#end(fault)
  }

  #isOver = false

  #begin(fault: Fault): void {
    if (this.#isOver) return
    const undo = this.#execute(fault)
    if (undo === noEffect) {
      this.voidFaults += 1
      this.#reportFault(fault, 'void')
      return
    }
    this.effectiveFaults += 1
    this.#reportFault(fault, 'began')
    this.#active.set(fault, undo)
    if (fault.forMs === null) this.#end(fault)
    else this.world.after(fault.forMs * 1_000, null, 'fault', () => this.#end(fault))
  }

  #end(fault: Fault): void {
    const undo = this.#active.get(fault)
    if (undo === undefined) return
    this.#active.delete(fault)
    undo()
    this.#reportFault(fault, 'ended')
  }

  #reportFault({kind, target}: Fault, phase: 'began' | 'ended' | 'void'): void {
    this.report({atMs: this.world.nowMs, kind: 'fault', fault: kind, target, phase})
  }

  #execute(fault: Fault): Undo | null {
    const {cluster} = this
    const {etcd} = cluster
    const target = targetOf(fault.target)
    const number = (name: string) => Number(fault.args[name] ?? 0)
    const us = number('meanMs') * 1_000
    const share = number('permille') / 1_000
    switch (fault.kind) {
      case 'crash':
        return this.#each(target, (supervisor) => takeDown(supervisor, () => supervisor.crash()))
      case 'stop':
        return this.#each(target, (supervisor) => takeDown(supervisor, () => supervisor.stop()))
      case 'wipe':
        return this.#each(target, (supervisor) =>
          this.mayDamage(supervisor.host.place) ? takeDown(supervisor, () => supervisor.wipe()) : noEffect,
        )
      case 'pause':
        return this.#each(target, ({host}) => {
          host.pause()
          return () => host.resume()
        })
      case 'isolate':
        return this.#each(target, ({host}) => this.#close(this.#linksOf(host.ip)))
      case 'cut-off':
        return this.#each(target, ({host}) => this.#cutOff(host.ip))
      case 'split':
        return this.#split(fault.args.side as readonly PlaceName[])
      case 'one-way':
      case 'clog':
        return this.#close(this.#linksTo(target))
      case 'port-cut':
        return this.#each(target, ({host}) => this.#close([cluster.raftPort(host.ip, String(fault.args.port))]))
      case 'majority-ring':
        return this.#majorityRing()
      case 'swizzle-clog':
        return this.#swizzle(fault)
      case 'latency':
        return undoAll(this.#conditions(target).map((one) => increase(one, 'meanUs', us)))
      case 'loss':
        return undoAll(this.#conditions(target).map((one) => increase(one, 'loss', share)))
      case 'reset': {
        const links = new Set(this.#linksTo(target))
        const {network} = cluster
        network.reset(({from, to}) => links.size === 0 || links.has(cluster.links.between(from, to)))
        return nothingToUndo
      }
      case 'slow-disk':
        return this.#each(target, ({host}) => increase(host.disk, 'slowUs', us))
      case 'sync-error':
        return this.#each(target, ({host}) => {
          host.disk.failNextSync()
          return nothingToUndo
        })
      case 'disk-full':
        return this.#each(target, ({host: {disk, place}}) => {
          disk.addFullFault()
          this.#reportDiskRoom(place, true)
          return () => {
            disk.removeFullFault()
            this.#reportDiskRoom(place, disk.isFull)
          }
        })
      case 'disk-low':
        return this.#each(target, ({host: {disk}}) => {
          disk.addNearlyFullFault(this.world.nowMs)
          return () => disk.removeNearlyFullFault()
        })
      case 'bit-rot':
        return this.#each(target, ({host}) => {
          if (!this.mayDamage(host.place)) return noEffect
          void host.disk.flipBits(number('bits'))
          return nothingToUndo
        })
      case 'slow-apply':
        return this.#each(target, ({host}) => increase(host, 'slowApplyUs', us))
      case 'checkpoint-error':
        return this.#each(target, ({host}) => increase(host, 'checkpointFaults', 1))
      case 'wall-jump':
        return this.#each(target, ({host}) => {
          host.clock.jump(number('byMs'))
          return nothingToUndo
        })
      case 'drift':
        return this.#each(target, ({host}) => increase(host.clock, 'rate', share))
      case 'etcd-down':
        etcd.down()
        return () => etcd.up()
      case 'etcd-slow':
        return increase(etcd, 'slowUs', us)
      case 'etcd-lost-answers':
        return increase(etcd, 'lostAnswers', share)
      case 'etcd-compact':
        etcd.etcd.compact()
        return nothingToUndo
      case 'etcd-watch-gap':
        etcd.breakWatches()
        return nothingToUndo
      case 'etcd-rewind': {
        const toMs = Math.max(this.#scheduledAtMs, this.world.nowMs - number('byMs'))
        return cluster.rewindMetadata(toMs) ? nothingToUndo : noEffect
      }
      case 'failpoint':
        return this.#each(target, ({host: {failpoints}}) => {
          const site = String(fault.args.site)
          failpoints.arm(site, share)
          return () => failpoints.disarm(site)
        })
      case 'leader-transfer':
        return this.#transfer(target)
      case 'checkpoint':
        return this.#checkpoint(target)
      case 'kill':
        return this.#each(target, (supervisor) => takeDown(supervisor, () => supervisor.kill()))
      case 'strand':
        return this.#each(target, ({host}) => this.#strand(host, fault.forMs ?? 0))
      case 'crash-at':
        return this.#each(target, (supervisor) => this.#crashAt(supervisor, String(fault.args.site)))
      case 'etcd-lost-requests':
        return increase(etcd, 'lostRequests', share)
      case 'administer':
        void this.administrator.createOrDelete(this.#random)
        return nothingToUndo
      case 'take-ids':
        cluster.idAllocators.allocate(number('count'))
        return nothingToUndo
      case 'move-replica':
        return this.#move(target, fault.args.from as PlaceName, fault.args.to as PlaceName)
    }
  }

  #each(target: Target, apply: (supervisor: Supervisor) => Undo | null): Undo | null {
    const undos = this.#supervisors(target).flatMap((supervisor) => apply(supervisor) ?? [])
    return undos.length === 0 ? noEffect : undoAll(undos)
  }

  #supervisors(target: Target): Supervisor[] {
    const {supervisors} = this.cluster
    switch (target.shape) {
      case 'ps':
      case 'node': {
        const supervisor = supervisors.get(target.place)
        return supervisor === undefined ? [] : [supervisor]
      }
      case 'all ps':
        return [...supervisors].flatMap(([place, supervisor]) => (place.startsWith('ps/') ? supervisor : []))
      case 'leader': {
        const leader = this.#leader(target.group)
        return leader === null ? [] : [this.cluster.supervisor(leader.place)]
      }
      case 'follower': {
        const leader = this.#leader(target.group)
        const group = this.#group(target.group)
        const others = group === null ? [] : this.cluster.members(group).filter(({place}) => place !== leader?.place)
        return others.slice(0, 1).map(({place}) => this.cluster.supervisor(place))
      }
      default:
        return []
    }
  }

  #group(number: number): PartitionId | null {
    return this.cluster.groups[number - 1] ?? null
  }

  #leader(number: number) {
    const group = this.#group(number)
    return group === null ? null : this.cluster.leader(group)
  }

  /** Permits permanent data loss on one server only, and only if each of its groups has at least three replicas. */
  mayDamage(place: PlaceName): boolean {
    const {supervisors, groups} = this.cluster
    // The target of a move votes before the record of the space lists it.
    const isHere = (group: PartitionId) =>
      [...this.cluster.replicas(group), ...this.cluster.members(group)].some((one) => one.place === place)
    const isSafe = groups.filter(isHere).every((group) => this.cluster.replicas(group).length >= 3)
    const isFirst = this.damaged.size === 0 || this.damaged.has(place)
    if (!isSafe || !isFirst || !supervisors.has(place)) return false
    this.damaged.add(place)
    this.report({atMs: this.world.nowMs, kind: 'disk-damaged', place})
    return true
  }

  #close(links: readonly NetworkLink[]): Undo | null {
    if (links.length === 0) return noEffect
    for (const link of links) link.close()
    return () => {
      for (const link of links) link.open()
    }
  }

  #linksTo(target: Target): NetworkLink[] {
    if (target.shape !== 'link') return []
    const [from, to] = [target.from, target.to].map((place) => this.cluster.supervisors.get(place)?.host.ip)
    return from === undefined || to === undefined ? [] : [this.cluster.links.between(from, to)]
  }

  #linksOf(ip: string): NetworkLink[] {
    return this.#between(
      [ip],
      this.cluster.ips.filter((other) => other !== ip),
    )
  }

  #between(some: readonly string[], others: readonly string[]): NetworkLink[] {
    const {links} = this.cluster
    return some.flatMap((a) => others.flatMap((b) => [links.between(a, b), links.between(b, a)]))
  }

  #conditions(target: Target): {meanUs: number; loss: number}[] {
    return target.shape === 'cluster' ? [this.cluster.links.conditions] : this.#linksTo(target)
  }

  #split(places: readonly PlaceName[]): Undo | null {
    const side = places.flatMap((place) => this.cluster.supervisors.get(place)?.host.ip ?? [])
    const others = this.cluster.ips.filter((ip) => !side.includes(ip))
    return side.length === 0 || others.length === 0 ? noEffect : this.#close(this.#between(side, others))
  }

  #majorityRing(): Undo | null {
    const ring = this.#supervisors({shape: 'all ps'}).map(({host}) => host.ip)
    const reach = Math.ceil(Math.floor(ring.length / 2) / 2)
    const cut = ring.flatMap((a, at) =>
      ring.flatMap((b, other) => {
        const distance = Math.min(Math.abs(at - other), ring.length - Math.abs(at - other))
        return distance > reach ? [this.cluster.links.between(a, b)] : []
      }),
    )
    return this.#close(cut)
  }

  #cutOff(ip: string): Undo | null {
    const others = this.#supervisors({shape: 'all ps'}).flatMap(({host}) => (host.ip === ip ? [] : host.ip))
    return this.#close(this.#between([ip], others))
  }

  /**
   * Pauses the server for the first half of the time, in which the others elect a new leader. In the second half the
   * server runs again, but it cannot reach the others, so it does not know that it was replaced. The first router
   * receives no metadata meanwhile, so it does not know this either.
   */
  #strand(host: SimHost, forMs: number): Undo | null {
    const {cluster} = this
    const masters = [...cluster.supervisors].flatMap(([place, {host}]) => (place.startsWith('master/') ? host.ip : []))
    const router = cluster.supervisor('router/1').host.ip
    const parts = [this.#cutOff(host.ip), this.#close(this.#between([router], [cluster.etcd.ip, ...masters]))]
    let isPaused = true
    const resume = () => {
      if (isPaused) host.resume()
      isPaused = false
    }
    host.pause()
    this.world.after((forMs / 2) * 1_000, null, 'fault', resume)
    return undoAll([...parts.flatMap((undo) => undo ?? []), resume])
  }

  #crashAt(supervisor: Supervisor, site: string): Undo {
    const {failpoints} = supervisor.host
    let isDown = false
    const disarm = failpoints.endProcessAt(site, () => {
      isDown = true
      this.world.after(0, null, 'fault', () => supervisor.crash('sector'))
    })
    return () => {
      disarm()
      if (isDown) supervisor.release()
    }
  }

  /**
   * Disconnects the servers one after the other in the first half of the time, and reconnects them one after the other
   * in the second half.
   */
  #swizzle({args, forMs}: Fault): Undo | null {
    const [clogged, released] = [args.clogged, args.released].map((places) =>
      (places as readonly PlaceName[]).flatMap((place) => this.cluster.supervisors.get(place) ?? []),
    )
    if (clogged === undefined || released === undefined || clogged.length === 0) return noEffect
    const disconnected = new Map<Supervisor, Undo>()
    const stepUs = ((forMs ?? 0) * 1_000) / (2 * clogged.length)
    let isOver = false
    clogged.forEach((supervisor, at) => {
      this.world.after(at * stepUs, null, 'fault', () => {
        const reconnect = isOver ? noEffect : this.#close(this.#linksOf(supervisor.host.ip))
        if (reconnect !== noEffect) disconnected.set(supervisor, reconnect)
      })
    })
    const release = (supervisor: Supervisor) => {
      disconnected.get(supervisor)?.()
      disconnected.delete(supervisor)
    }
    released.forEach((supervisor, at) => {
      this.world.after((clogged.length + at) * stepUs, null, 'fault', () => release(supervisor))
    })
    return () => {
      isOver = true
      for (const supervisor of [...disconnected.keys()]) release(supervisor)
    }
  }

  #reportDiskRoom(place: PlaceName, isFull: boolean): void {
    this.report({atMs: this.world.nowMs, kind: 'disk-room', place, isFull})
  }

  #transfer(target: Target): Undo | null {
    const leader = target.shape === 'group' ? this.#leader(target.group) : null
    if (leader === null) return noEffect
    const timeout = new AbortController()
    this.#runInProcess(leader.place, () => leader.partition.stepDown(timeout.signal))
    this.world.after(transferMs * 1_000, null, 'fault', () => timeout.abort())
    return nothingToUndo
  }

  /**
   * Moves a replica between the given servers. If `from` has no replica, or `to` already has one, another suitable
   * server is used instead.
   */
  #move(target: Target, from: PlaceName, to: PlaceName): Undo | null {
    const group = target.shape === 'group' ? this.#group(target.group) : null
    if (group === null) return noEffect
    const holders = this.cluster.replicas(group).map(({place}) => place)
    const others = this.#supervisors({shape: 'all ps'})
      .map(({host}) => host.place)
      .filter((place) => !holders.includes(place))
    const source = holders.includes(from) ? from : holders[0]
    const destination = others.includes(to) ? to : others[0]
    if (source === undefined || destination === undefined) return noEffect
    void this.cluster.moveReplica(group, source, destination)
    return nothingToUndo
  }

  #checkpoint(target: Target): Undo | null {
    const group = target.shape === 'group' ? this.#group(target.group) : null
    const members = group === null ? [] : this.cluster.members(group)
    for (const {place, partition} of members) this.#runInProcess(place, () => partition.flush())
    return members.length === 0 ? noEffect : nothingToUndo
  }

  /** Runs the task as part of the server's process: the task ends with the process, and its errors are ignored. */
  #runInProcess(place: PlaceName, task: () => Promise<void>): void {
    const {process} = this.cluster.supervisor(place).host
    process?.after(
      0,
      'task',
      () =>
        void Promise.resolve()
          .then(task)
          .catch(() => {}),
    )
  }
}

function takeDown(supervisor: Supervisor, begin: () => void): Undo {
  begin()
  return () => supervisor.release()
}

function increase<Name extends string>(holder: {[name in Name]: number}, name: Name, amount: number): Undo {
  holder[name] += amount as never
  return () => {
    holder[name] -= amount as never
  }
}

function undoAll(undos: readonly Undo[]): Undo | null {
  if (undos.length === 0) return noEffect
  return () => {
    for (const undo of undos) undo()
  }
}
