/**
 * Derives a run from its seed: the size of the cluster, the work of its clients, which faults occur and how often, and
 * then the plan.
 *
 * This is swarm testing: each seed leaves out most kinds of faults, and draws the strength of the others. Many runs
 * with a few kinds each find more than runs with all kinds, because faults hide each other, and a cluster that never
 * works cannot show a bug.
 */
import {everySite} from '../harness/sim-failpoints.js'
import {
  type Fault,
  type FaultArg,
  type FaultKind,
  faultKinds,
  type PlaceName,
  type Plan,
  type TargetShape,
} from './plan.js'
import {Prng} from './prng.js'
import type {RoutineName} from './routines/routines.js'

export interface SpaceShape {
  readonly partitions: number
  readonly replicas: number
}

export interface ClusterShape {
  readonly masters: number
  readonly routers: number
  readonly servers: number
  readonly spaces: readonly SpaceShape[]
  /** `ps.raft_retain_logs`. It is low, so that members fall behind the log and need a snapshot. */
  readonly retainLogs: number
  /** `ps.raft_diff_count`. */
  readonly diffCount: number
  readonly heartbeatMs: number
  /** The size of the log files. The time between two checkpoints depends on it too. */
  readonly segmentBytes: number
  /** `global.auto_balance`, with a calm of one second; off if absent. */
  readonly balance?: 'leaders' | 'replicas'
  /** `ps.replica_auto_recover_time`; recovery is not automatic if absent. */
  readonly recoverAfterSeconds?: number
}

export interface NetworkShape {
  readonly minMs: number
  readonly meanMs: number
  readonly lossPermille: number
}

export interface DiskShape {
  readonly meanMs: number
  /** The share of unsynced writes that disappear, are torn or become garbage in a power failure. */
  readonly crashFaultPercent: number
}

export interface WorkloadShape {
  readonly clients: number
  /** The sum over all clients. */
  readonly opsPerSecond: number
  readonly keysPerSpace: number
  readonly batchMax: number
  /** The relative frequency of each operation. */
  readonly mix: Readonly<Record<'upsert' | 'get' | 'delete' | 'search' | 'query' | 'admin', number>>
  readonly retriesMax: number
  readonly timeoutMs: number
}

export interface RunConfig {
  readonly seed: number
  readonly cluster: ClusterShape
  readonly network: NetworkShape
  readonly disk: DiskShape
  readonly driftPermille: number
  /** How far the wall clock of a node is off at the start, at most; a second if absent. */
  readonly clockSkewMs?: number
  readonly routine?: RoutineName
  /** The time that a search or a build of an engine waits at most for its thread; none if absent. */
  readonly engineMsMax?: number
  readonly workload: WorkloadShape
  /** For each kind of fault that occurs in this run, its frequency per virtual minute. */
  readonly faultRates: Readonly<Partial<Record<FaultKind, number>>>
  /** The duration of the fault phase. */
  readonly lengthMs: number
}

const defaultLengthMs = 90_000
/** No fault starts earlier, so that the faults affect a cluster that is working. */
const firstFaultMs = 500

export function runConfigOf(seed: number, lengthMs: number = defaultLengthMs): RunConfig {
  const random = new Prng(seed).fork('swarm')
  const cluster = clusterOf(random.fork('cluster'))
  const faultRates = {
    ...randomFaultRates(random.fork('armed')),
    ...targetedFaultRates(random.fork('aimed')),
    ...(random.fork('firewall').chance(portCutShare) ? {'port-cut': perMinuteMax['port-cut']} : {}),
  }
  return {
    seed,
    cluster,
    network: networkOf(random.fork('network')),
    disk: diskOf(random.fork('disk')),
    driftPermille: random.fork('drift').pick([0, 0, 10, 50]),
    engineMsMax: random.fork('engine').pick([0, 0, 1, 10]),
    workload: workloadOf(random.fork('workload')),
    faultRates: random.fork('backup').chance(rewindShare) ? withRewinds(faultRates) : faultRates,
    lengthMs,
  }
}

/** Sorted by time. */
export function planOf(runConfig: RunConfig): Plan {
  const random = new Prng(runConfig.seed).fork('plan')
  const faults = (Object.entries(runConfig.faultRates) as [FaultKind, number][]).flatMap(([kind, perMinute]) =>
    faultsOf(kind, perMinute, runConfig, random.fork(kind)),
  )
  const isRewound = 'etcd-rewind' in runConfig.faultRates
  return faults.filter(({target}) => !(isRewound && target.startsWith('master/'))).sort((a, b) => a.atMs - b.atMs)
}

function clusterOf(random: Prng): ClusterShape {
  const servers = random.pick([1, 3, 3, 3, 4, 5])
  const replicas = (): number => (servers === 1 ? 1 : random.pick(servers === 5 ? [3, 3, 5] : [1, 3, 3, 3]))
  const spaces = Array.from({length: random.between(1, 2)}, () => ({
    partitions: random.between(1, 3),
    replicas: replicas(),
  }))
  return {
    masters: random.pick([1, 1, 2, 3]),
    routers: random.pick([1, 2, 2]),
    servers,
    spaces,
    retainLogs: random.pick([10, 20, 100, 1_000]),
    diffCount: random.pick([10, 100, 10_000]),
    heartbeatMs: random.pick([100, 200, 500]),
    segmentBytes: random.pick([16 * 1024, 64 * 1024, 1024 * 1024]),
  }
}

function networkOf(random: Prng): NetworkShape {
  return {
    minMs: random.pick([0, 0, 1, 5]),
    meanMs: random.pick([0.1, 0.5, 1, 1, 5, 20, 100]),
    lossPermille: random.pick([0, 0, 0, 10, 50, 350]),
  }
}

function diskOf(random: Prng): DiskShape {
  return {meanMs: random.pick([0.1, 0.5, 1, 5, 20]), crashFaultPercent: random.pick([80, 90, 100])}
}

function workloadOf(random: Prng): WorkloadShape {
  const weight = (most: number): number => random.below(most + 1)
  return {
    clients: random.between(2, 10),
    opsPerSecond: random.pick([10, 20, 50, 50, 100]),
    keysPerSpace: random.pick([3, 10, 30, 100]),
    batchMax: random.pick([1, 1, 3, 10]),
    mix: {
      upsert: 5 + weight(10),
      get: 3 + weight(10),
      delete: weight(4),
      search: weight(4),
      query: weight(2),
      admin: random.pick([0, 0, 0.1]),
    },
    retriesMax: random.pick([0, 1, 3]),
    timeoutMs: random.pick([1_000, 4_000, 10_000]),
  }
}

/** The highest frequency per minute of each kind of fault. Those that end a process or affect a majority are rare. */
const perMinuteMax: Readonly<Record<FaultKind, number>> = {
  crash: 12,
  pause: 6,
  stop: 4,
  wipe: 1,
  isolate: 8,
  'cut-off': 10,
  split: 4,
  'one-way': 8,
  'majority-ring': 2,
  clog: 12,
  'swizzle-clog': 3,
  latency: 4,
  loss: 4,
  reset: 12,
  'slow-disk': 4,
  'sync-error': 2,
  'disk-full': 3,
  'bit-rot': 1,
  'slow-apply': 4,
  'checkpoint-error': 3,
  'wall-jump': 6,
  drift: 2,
  'etcd-down': 3,
  'etcd-slow': 3,
  'etcd-lost-answers': 3,
  'etcd-compact': 4,
  'etcd-watch-gap': 4,
  failpoint: 4,
  'leader-transfer': 8,
  'move-replica': 3,
  checkpoint: 8,
  kill: 6,
  strand: 8,
  'crash-at': 12,
  'etcd-lost-requests': 3,
  administer: 6,
  'take-ids': 6,
  'disk-low': 6,
  'etcd-rewind': 4,
  'port-cut': 2,
}

/** Kinds that cause situations on purpose which the others cause only rarely and by chance. */
const targetedKinds: readonly FaultKind[] = [
  'kill',
  'strand',
  'crash-at',
  'etcd-lost-requests',
  'administer',
  'take-ids',
  'disk-low',
]
const targetedShare = 0.25

/**
 * Draws a third of all kinds, each with a frequency of its own. Kinds that make other faults more effective (transfers,
 * checkpoints) are drawn more often.
 */
function randomFaultRates(random: Prng): RunConfig['faultRates'] {
  const kinds = Object.keys(faultKinds) as FaultKind[]
  const randomKinds = kinds.filter(
    (kind) => !targetedKinds.includes(kind) && !['etcd-rewind', 'port-cut'].includes(kind),
  )
  const faultRates = randomKinds.flatMap((kind): [FaultKind, number][] => {
    const most = perMinuteMax[kind]
    const isDrawn = random.chance(['leader-transfer', 'checkpoint', 'crash', 'cut-off'].includes(kind) ? 0.5 : 0.3)
    const perMinute = most * (0.2 + 0.8 * random.next())
    return isDrawn && most > 0 ? [[kind, perMinute]] : []
  })
  return Object.fromEntries(faultRates)
}

/** Draws some targeted kinds for a quarter of all runs. The other runs do not depend on them. */
function targetedFaultRates(random: Prng): RunConfig['faultRates'] {
  if (!random.chance(targetedShare)) return {}
  const kinds = targetedKinds.filter(() => random.chance(0.5))
  return Object.fromEntries(kinds.map((kind) => [kind, perMinuteMax[kind] * (0.4 + 0.6 * random.next())]))
}

const portCutShare = 0.15
const rewindShare = 0.05
/**
 * If all that know an id are down or have forgotten it, it may be given out again, and the checkers would take two groups
 * for one. So runs in which the metadata goes back spare the masters, and lack these kinds. A replica that has moved is
 * not found again by the older metadata either.
 */
const notWithRewinds: readonly string[] = ['wipe', 'etcd-compact', 'take-ids', 'move-replica'] satisfies FaultKind[]

function withRewinds(faultRates: RunConfig['faultRates']): RunConfig['faultRates'] {
  const kept = Object.entries(faultRates).filter(([kind]) => !notWithRewinds.includes(kind))
  return {...Object.fromEntries(kept), administer: perMinuteMax.administer, 'etcd-rewind': perMinuteMax['etcd-rewind']}
}

function faultsOf(kind: FaultKind, perMinute: number, {cluster, lengthMs}: RunConfig, random: Prng): Fault[] {
  const {targets, longestMs} = faultKinds[kind]
  const found: Fault[] = []
  const meanMs = 60_000 / perMinute
  for (let atMs = firstFaultMs + random.exponential(meanMs); atMs < lengthMs; atMs += random.exponential(meanMs)) {
    const target = drawTarget(random.pick<TargetShape>(targets), cluster, random)
    if (target === null) continue
    const forMs = longestMs === null ? null : drawDuration(kind, longestMs, random)
    found.push({atMs: Math.floor(atMs), kind, target, args: drawArgs(kind, cluster, random), forMs})
  }
  return found
}

/**
 * Most faults last about as long as an election, so that they end while something changes. A few last long enough for
 * leases to expire. A blocked port is noticed only when its connections have timed out.
 */
function drawDuration(kind: FaultKind, longestMs: number, random: Prng): number {
  if (kind === 'port-cut') return random.between(5_000, longestMs)
  const meanMs = random.pick([200, 1_500, 1_500, 5_000, 15_000])
  return Math.min(longestMs, Math.ceil(random.exponential(meanMs)))
}

/** Null if the cluster is too small to have such a target. */
function drawTarget(shape: TargetShape, cluster: ClusterShape, random: Prng): string | null {
  const groups = cluster.spaces.reduce((sum, {partitions}) => sum + partitions, 0)
  switch (shape) {
    case 'etcd':
    case 'all ps':
    case 'cluster':
      return shape
    case 'ps':
      return `ps/${random.between(1, cluster.servers)}`
    case 'node':
      return random.pick(placesOf(cluster))
    case 'leader':
    case 'follower':
      return `${shape} of group ${random.between(1, groups)}`
    case 'group':
      return `group ${random.between(1, groups)}`
    case 'link': {
      const [from, to] = random.shuffled(random.chance(0.8) ? serversOf(cluster) : placesOf(cluster))
      return from === undefined || to === undefined ? null : `${from}>${to}`
    }
  }
}

function drawArgs(kind: FaultKind, cluster: ClusterShape, random: Prng): Readonly<Record<string, FaultArg>> {
  const servers = serversOf(cluster)
  switch (kind) {
    case 'split':
      return {side: random.shuffled(placesOf(cluster)).filter(() => random.chance(0.5))}
    case 'swizzle-clog': {
      const clogged = random.shuffled(servers).slice(0, random.between(1, servers.length))
      return {clogged, released: random.shuffled(clogged)}
    }
    case 'latency':
    case 'slow-disk':
    case 'slow-apply':
    case 'etcd-slow':
      return {meanMs: random.pick([10, 50, 200, 1_000, 3_000])}
    case 'loss':
    case 'etcd-lost-answers':
    case 'etcd-lost-requests':
      return {permille: random.pick([50, 200, 500, 1_000])}
    case 'bit-rot':
      return {bits: random.pick([1, 8, 64])}
    case 'wall-jump':
      return {byMs: random.pick([-1, 1]) * random.pick([1_000, 60_000, 3_600_000, 86_400_000])}
    case 'drift':
      return {permille: random.between(-50, 50)}
    case 'failpoint':
      return {site: random.pick(everySite), permille: random.pick([50, 250, 1_000])}
    case 'crash-at':
      return {site: random.pick(everySite)}
    case 'etcd-rewind':
      return {byMs: random.pick([2_000, 20_000, 90_000])}
    case 'port-cut':
      return {port: random.pick(['replicate', 'replicate', 'heartbeat'])}
    case 'take-ids':
      return {count: random.pick([1, 5, 20])}
    case 'leader-transfer':
      return {to: random.pick(servers)}
    case 'move-replica':
      return {from: random.pick(servers), to: random.pick(servers)}
    default:
      return {}
  }
}

export function serversOf({servers}: ClusterShape): PlaceName[] {
  return Array.from({length: servers}, (_, at): PlaceName => `ps/${at + 1}`)
}

export function placesOf(cluster: ClusterShape): PlaceName[] {
  const {masters, routers} = cluster
  return [
    ...serversOf(cluster),
    ...Array.from({length: masters}, (_, at): PlaceName => `master/${at + 1}`),
    ...Array.from({length: routers}, (_, at): PlaceName => `router/${at + 1}`),
  ]
}
