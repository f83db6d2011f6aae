/**
 * What a server does for its partitions in the background: it reopens failed ones, starts checkpoints and builds, measures disk
 * and memory, checks its files, follows the settings of spaces, and removes old data from quarantine.
 */

import type {PartitionId} from '../../entity/ids.js'
import type {QuarantinedData} from '../../entity/report.js'
import {refused} from '../../errors/coded-error.js'
import {Scrubber} from '../checkpoint/scrubber.js'
import {bySpace, clearQuarantine, expired, quarantinedData} from '../recovery/quarantined-data.js'
import {compareReplicas} from '../recovery/replica-comparison.js'
import type {PartitionHost} from '../replica/partition-opening.js'
import type {PartitionReplica} from '../replica/partition-replica.js'
import type {ReplicaLifecycle} from '../replica/replica-lifecycle.js'
import {Incidents} from './incidents.js'
import {LogReserve} from './log-reserve.js'
import type {OwnFiles} from './own-files.js'
import {isOutOfResources} from './resources.js'

const tickMs = 1_000
/** How many times per tick a partition under bulk load is checked for a pause in writes. */
const looksPerTick = 20
/** Vearch measures every minute. A measurement costs microseconds, and a disk can fill up within a minute. */
const measureMs = 5_000
const checkWaitMs = 200
/** How often old data is removed from quarantine. */
const expiryMs = 3_600_000
/** How often the settings of the spaces are read. */
const settingsMs = 60_000
/** Limits on the concurrent background work of a node. They are separate, so that long builds do not starve checkpoints. */
const runningMax = {checkpoints: 4, builds: 2}

interface KeptPartitions {
  /** They are served in this order, which `Maintenance` changes. */
  readonly lifecycles: Map<PartitionId, ReplicaLifecycle>
  readonly ownFiles: OwnFiles
  opened(): PartitionReplica[]
  reopen(id: PartitionId): Promise<void>
  readonly stopping: AbortSignal
}

export class Maintenance {
  readonly incidents: Incidents
  readonly scrubber: Scrubber
  readonly reserve: LogReserve
  readonly #voteReserve: LogReserve
  readonly #running = {checkpoints: 0, builds: 0}
  #measuredAt = -Infinity
  #checkingDisk: Promise<void> | null = null
  #expiredAt = -Infinity
  #settingsDueAt: number

  constructor(
    private readonly host: PartitionHost,
    private readonly kept: KeptPartitions,
  ) {
    this.#settingsDueAt = host.env.clock.nowMs() + settingsMs
    this.incidents = new Incidents(host.env.clock)
    this.scrubber = new Scrubber(host.env, kept.opened, host.config.ps.scrub_interval * 1_000, (partition, signal) =>
      compareReplicas(host, partition, signal),
    )
    this.reserve = new LogReserve(host.env, host.config.global.data[0] ?? '', 'reserve')
    this.#voteReserve = new LogReserve(host.env, host.config.global.data[0] ?? '', 'reserve-votes')
  }

  /** Measures the resources immediately instead of at the next interval. */
  async measure(): Promise<void> {
    this.#measuredAt = this.host.env.clock.nowMs()
    // Each directory by itself, because one may be gone.
    const measuring = [...Map.groupBy(this.kept.opened(), ({files}) => files.root)].map(async ([root, partitions]) => {
      const exhausted = await isOutOfResources(this.host, root)
      for (const partition of partitions.filter(({stopped}) => !stopped)) {
        partition.settings.measured(exhausted)
        if (exhausted) partition.resign('disk or memory is full')
        else this.#takeOverIfLeaderLacksLease(partition)
      }
    })
    await Promise.all(measuring)
  }

  /**
   * Asks a leader without a lease for its leadership, because masters do not use such a server. The leader cannot decide
   * this itself: it does not know whether the others reach etcd.
   */
  #takeOverIfLeaderLacksLease(partition: PartitionReplica): void {
    const {leader} = partition.leadership
    if (leader !== null && leader !== this.host.nodeId && this.host.lacksLease?.(leader))
      this.takeOver(partition).catch(() => {})
  }

  /** Asks the leader for its leadership. Errors: the leader's; GUARD_FAILED if there is none, or if this replica could not serve at once. */
  async takeOver({id: partitionId, leadership: {leader}, isFitToLead}: PartitionReplica) {
    const {nodeId, rpc, env, peers} = this.host
    const place = leader === null ? null : peers.rpc(leader)
    if (place === null || !isFitToLead) throw refused(`partition ${partitionId}: node ${nodeId} cannot take over now`)
    const answer = await rpc.call(place, 'transferLeadership', {partitionId, to: nodeId}, {timeoutMs: measureMs})
    env.log.info('partition.leader.relieved', {partitionId, from: leader})
    return answer
  }

  /** Checks for deleted files before a report to an operator, and waits at most `checkWaitMs` for the disk. */
  async checkFiles(): Promise<void> {
    await Promise.race([this.#checkDisk(), this.host.env.clock.sleep(checkWaitMs)])
  }

  quarantinedData(): Promise<QuarantinedData[]> {
    const {env, config} = this.host
    return quarantinedData(env.disk, config.global.data, env.clock.wallMs())
  }

  /** Errors: PARAM_ERROR if a directory is not in quarantine. */
  async clearQuarantine(directories: readonly string[]): Promise<QuarantinedData[]> {
    const {env, config} = this.host
    const cleared = await clearQuarantine(env.disk, config.global.data, directories)
    for (const data of cleared) env.log.warn('ps.quarantine.cleared', {...data})
    return cleared
  }

  /** Ticks until `stopping` is aborted. */
  async run(): Promise<void> {
    const {env} = this.host
    while (!this.kept.stopping.aborted) {
      const now = env.clock.nowMs()
      if (now - this.#measuredAt >= measureMs) {
        await this.measure().catch((thrown) => env.log.warn('ps.measure.failed', {error: String(thrown)}))
        void this.#checkDisk()
      }
      if (now >= this.#settingsDueAt) void this.#followSettings()
      void this.scrubber.tick(this.kept.stopping)
      const pinning = new Set(this.host.sharedLog.pinned())
      for (const [id, lifecycle] of [...this.kept.lifecycles])
        this.#tick(id, lifecycle, {now, isPinning: pinning.has(id)})
      const opened = this.kept.opened()
      this.incidents.noteSilent(new Set(opened.flatMap(({silentMembers}) => silentMembers)))
      this.incidents.noteTerms(new Map(opened.map(({id, term}) => [id, term])))
      this.incidents.noteThreadsLost(this.host.threadsLost?.() ?? 0)
      await this.#untilNextTick()
    }
  }

  /** Sleeps for a tick, and meanwhile polls the partitions that are being loaded, so that a build begins soon after the last write. */
  async #untilNextTick(): Promise<void> {
    const loading = [...this.kept.lifecycles.values()].filter(({partition}) => partition?.awaitsPause)
    const looks = loading.length === 0 ? 1 : looksPerTick
    for (let look = 0; look < looks && !this.kept.stopping.aborted; look++) {
      for (const lifecycle of loading.filter((one) => this.kept.lifecycles.get(one.id) === one)) this.#build(lifecycle)
      await this.host.env.clock.sleep(tickMs / looks, this.kept.stopping).catch(() => {})
    }
  }

  /** Runs concurrently with the tick loop, because a disk may have thousands of partitions, or may hang. */
  #checkDisk(): Promise<void> {
    const check = async () => {
      await this.kept.ownFiles.check()
      for (const partition of this.kept.opened()) await partition.checkFiles(this.kept.ownFiles.deleted)
      await this.#removeExpired()
      // The blocked membership change may be the one that moves a replica off this server.
      if (this.kept.opened().some(({isHoldingChange}) => isHoldingChange)) await this.reserve.release()
      else await this.reserve.keep()
      if (this.kept.opened().some(({isHoldingVote}) => isHoldingVote)) await this.#voteReserve.release()
      else await this.#voteReserve.keep()
    }
    this.#checkingDisk ??= check()
      .catch((thrown) => this.host.env.log.warn('ps.disk.unchecked', {error: String(thrown)}))
      .finally(() => {
        this.#checkingDisk = null
      })
    return this.#checkingDisk
  }

  /** A master sends changed settings once, and not to a learner or to a replica that it cannot reach at that time. */
  async #followSettings(): Promise<void> {
    this.#settingsDueAt = Infinity
    const serving = this.kept.opened().filter(({stopped}) => !stopped)
    for (const partitions of Map.groupBy(serving, ({space}) => space.id).values()) {
      // A replica may have stopped while earlier spaces were read, and `space` throws then.
      const space = partitions.find(({stopped}) => !stopped)?.space
      const reading = space && this.host.settingsOf?.(space)
      await Promise.all(partitions.map((partition) => partition.followSettings(reading)))
    }
    this.#settingsDueAt = this.host.env.clock.nowMs() + settingsMs
  }

  async #removeExpired(): Promise<void> {
    const {env, config, damage} = this.host
    const now = env.clock.nowMs()
    if (now - this.#expiredAt < expiryMs) return
    this.#expiredAt = now
    const limits = {nowMs: env.clock.wallMs(), days: config.ps.quarantine_days, isLogWhole: damage?.isHealed ?? true}
    const old = (await bySpace(env.disk, await this.quarantinedData())).flatMap((data) => expired(data, limits))
    if (old.length > 0) await this.clearQuarantine(old.map(({directory}) => directory))
  }

  #tick(
    id: PartitionId,
    lifecycle: ReplicaLifecycle,
    {now, isPinning}: {readonly now: number; readonly isPinning: boolean},
  ): void {
    const {partition} = lifecycle
    this.incidents.noteFailure('replica', id, partition?.ownFailure ?? null)
    this.incidents.noteFailure('checkpoint', id, partition?.checkpointFailure ?? null)
    if (lifecycle.isDue(now)) void this.kept.reopen(id)
    else if (partition !== null) {
      partition.tick()
      this.#maintain(lifecycle, 'checkpoints', () => partition.checkpointIfDue(isPinning))
      this.#build(lifecycle)
    }
  }

  #build(lifecycle: ReplicaLifecycle): void {
    this.#maintain(lifecycle, 'builds', () => lifecycle.partition?.buildIfDue() ?? null)
  }

  #maintain(lifecycle: ReplicaLifecycle, kind: keyof typeof runningMax, beginDue: () => Promise<void> | null): void {
    const work = this.#running[kind] < runningMax[kind] ? beginDue() : null
    if (work === null) return
    this.#running[kind]++
    // Round robin: a partition that was served moves to the end, so that a busy one does not delay the others.
    this.kept.lifecycles.delete(lifecycle.id)
    this.kept.lifecycles.set(lifecycle.id, lifecycle)
    void work.finally(() => this.#running[kind]--)
  }
}
