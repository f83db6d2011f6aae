/**
 * Faults as data: what fails, when, where and for how long. A seed determines a plan before the run starts. The plan of
 * a failed run is shrunk, and can be stored in `plans/`.
 *
 * - Targets are symbolic, so that a plan stays valid when the code changes. `ps/2` is the second partition server,
 *   whatever its node id is. `leader of group 3` is the node that leads the third partition (sorted by id) when the
 *   fault starts. If the target does not exist at that moment, the fault is void.
 * - A fault with `forMs` lasts that long, and one without it has an immediate effect only. Faults may overlap, and each
 *   one undoes only its own effect.
 * - `faultKinds` defines the targets and arguments of each kind. `planFrom` refuses everything else.
 */
export type PlaceName = `${'ps' | 'master' | 'router'}/${number}`

interface Kind {
  readonly targets: readonly TargetShape[]
  /** The longest duration, or null if the fault has an immediate effect only. */
  readonly longestMs: number | null
  readonly args: Readonly<Record<string, ArgRule>>
}

/** `all ps` means all partition servers at once, and `cluster` the whole network. A link has a direction. */
export type TargetShape = 'ps' | 'node' | 'leader' | 'follower' | 'group' | 'link' | 'etcd' | 'all ps' | 'cluster'

type ArgRule =
  | {readonly from: number; readonly to: number}
  /** One place, or a list of places. */
  | 'place'
  | 'places'
  | 'text'

const second = 1_000
const permille: ArgRule = {from: 0, to: 1_000}
const delay: ArgRule = {from: 0, to: 5 * second}
const member = ['ps', 'leader', 'follower'] as const
const process = [...member, 'node'] as const

export const faultKinds = {
  /** The power fails. Unsynced data survives, disappears or is torn. The process restarts after `forMs`. */
  crash: {targets: [...process, 'all ps'], longestMs: 60 * second, args: {}},
  /** The process is suspended. When it continues, it receives everything that arrived meanwhile. */
  pause: {targets: process, longestMs: 60 * second, args: {}},
  /** The process receives SIGTERM, and restarts after `forMs`. */
  stop: {targets: [...process, 'all ps'], longestMs: 60 * second, args: {}},
  /** The disk is erased. The server returns after `forMs` as a new node. */
  wipe: {targets: member, longestMs: 60 * second, args: {}},

  /** Nothing reaches the process, and nothing that it sends arrives. */
  isolate: {targets: process, longestMs: 60 * second, args: {}},
  /**
   * The server and the other partition servers cannot reach each other. Clients and masters still reach it, and may get
   * outdated answers.
   */
  'cut-off': {targets: member, longestMs: 60 * second, args: {}},
  /** The network is divided between the places in `side` and all others. */
  split: {targets: ['cluster'], longestMs: 60 * second, args: {side: 'places'}},
  'one-way': {targets: ['link'], longestMs: 60 * second, args: {}},
  /**
   * Each server reaches only its neighbours in a ring, so that each one reaches a majority, and no two reach the same
   * one.
   */
  'majority-ring': {targets: ['cluster'], longestMs: 60 * second, args: {}},
  /** Nothing arrives for a while, and then everything does. */
  clog: {targets: ['link'], longestMs: 10 * second, args: {}},
  /** Servers are disconnected one after the other, and reconnected in another order. */
  'swizzle-clog': {targets: ['cluster'], longestMs: 30 * second, args: {clogged: 'places', released: 'places'}},
  latency: {targets: ['link', 'cluster'], longestMs: 60 * second, args: {meanMs: delay}},
  loss: {targets: ['link', 'cluster'], longestMs: 60 * second, args: {permille}},
  /** The connections break. */
  reset: {targets: ['link', 'cluster'], longestMs: null, args: {}},

  'slow-disk': {targets: member, longestMs: 60 * second, args: {meanMs: delay}},
  /** The next sync fails, and the data that it should have written is lost. */
  'sync-error': {targets: member, longestMs: null, args: {}},
  'disk-full': {targets: member, longestMs: 60 * second, args: {}},
  /** Bits flip in a stored file. The other replicas are intact. */
  'bit-rot': {targets: ['ps', 'follower'], longestMs: null, args: {bits: {from: 1, to: 64}}},
  'slow-apply': {targets: member, longestMs: 60 * second, args: {meanMs: delay}},
  'checkpoint-error': {targets: member, longestMs: 60 * second, args: {}},

  'wall-jump': {targets: process, longestMs: null, args: {byMs: {from: -86_400 * second, to: 86_400 * second}}},
  drift: {targets: process, longestMs: 600 * second, args: {permille: {from: -50, to: 50}}},

  'etcd-down': {targets: ['etcd'], longestMs: 60 * second, args: {}},
  'etcd-slow': {targets: ['etcd'], longestMs: 60 * second, args: {meanMs: delay}},
  /** Transactions are executed, but their answers are lost. */
  'etcd-lost-answers': {targets: ['etcd'], longestMs: 60 * second, args: {permille}},
  'etcd-compact': {targets: ['etcd'], longestMs: null, args: {}},
  /** Watches break, and miss the changes until they are connected again. */
  'etcd-watch-gap': {targets: ['etcd'], longestMs: null, args: {}},

  failpoint: {targets: process, longestMs: 60 * second, args: {site: 'text', permille}},

  'leader-transfer': {targets: ['group'], longestMs: null, args: {to: 'place'}},
  'move-replica': {targets: ['group'], longestMs: null, args: {from: 'place', to: 'place'}},
  checkpoint: {targets: ['group'], longestMs: null, args: {}},

  /**
   * The server is suspended while the others elect a new leader. Then it continues, but it cannot reach the others. The
   * clients of the first router still use it.
   */
  strand: {targets: member, longestMs: 60 * second, args: {}},
  /** The process is killed. What it wrote stays in the memory of its host and is not lost. */
  kill: {targets: process, longestMs: 60 * second, args: {}},
  /**
   * The power fails when the process next reaches the failpoint `site`. A write in progress is torn at the sectors of
   * the disk. The process restarts after `forMs`.
   */
  'crash-at': {targets: process, longestMs: 60 * second, args: {site: 'text'}},
  /** Requests are lost before etcd executes them, and the sender cannot know this. */
  'etcd-lost-requests': {targets: ['etcd'], longestMs: 60 * second, args: {permille}},
  /** An administrator creates a small space, or deletes one that was created like this. */
  administer: {targets: ['cluster'], longestMs: null, args: {}},
  /** Two operators allocate this many ids each, one at a time. */
  'take-ids': {targets: ['etcd'], longestMs: null, args: {count: {from: 1, to: 100}}},
  /** The disk is nearly full. There is room for the log, but a process that writes to an engine ends. */
  'disk-low': {targets: member, longestMs: 60 * second, args: {}},
  /** The metadata goes back in time, as after the restore of a backup, but not to before the first fault could start. */
  'etcd-rewind': {targets: ['etcd'], longestMs: null, args: {byMs: {from: 1, to: 600 * second}}},
  /** Nothing reaches one of the server's raft ports, `heartbeat` or `replicate`. All other connections work. */
  'port-cut': {targets: member, longestMs: 60 * second, args: {port: 'text'}},
} as const satisfies Readonly<Record<string, Kind>>

export type FaultKind = keyof typeof faultKinds
export type FaultArg = number | string | readonly string[]

export interface Fault {
  readonly atMs: number
  readonly kind: FaultKind
  readonly target: string
  readonly args: Readonly<Record<string, FaultArg>>
  /** Null if the fault has an immediate effect only. */
  readonly forMs: number | null
}

export type Plan = readonly Fault[]

export type Target =
  | {readonly shape: 'ps' | 'node'; readonly place: PlaceName}
  | {readonly shape: 'leader' | 'follower' | 'group'; readonly group: number}
  | {readonly shape: 'link'; readonly from: PlaceName; readonly to: PlaceName}
  | {readonly shape: 'etcd' | 'all ps' | 'cluster'}

/** Throws if the text is not a target. */
export function targetOf(text: string): Target {
  if (text === 'etcd' || text === 'all ps' || text === 'cluster') return {shape: text}
  const group = /^(?:(leader|follower) of )?group ([1-9]\d*)$/.exec(text)
  if (group !== null) return {shape: (group[1] ?? 'group') as 'leader' | 'follower' | 'group', group: Number(group[2])}
  if (isPlace(text)) return {shape: text.startsWith('ps/') ? 'ps' : 'node', place: text}
  const [from = '', to = '', ...rest] = text.split('>')
  if (isPlace(from) && isPlace(to) && from !== to && rest.length === 0) return {shape: 'link', from, to}
  throw new Error(`'${text}' is not a target`)
}

export function isPlace(text: string): text is PlaceName {
  return /^(?:ps|master|router)\/[1-9]\d*$/.test(text)
}

/** Formats a plan with one fault per line. */
export function planText(plan: Plan): string {
  return `[\n${plan.map((fault) => `  ${JSON.stringify(fault)}`).join(',\n')}\n]\n`
}

/** Throws if the text is not a plan. The message has the number of the fault and the reason. */
export function planFrom(text: string): Plan {
  const read: unknown = JSON.parse(text)
  if (!Array.isArray(read)) throw new Error('a plan must be a list of faults')
  return read.map((fault: unknown, at) => {
    try {
      return faultFrom(fault)
    } catch (thrown) {
      throw new Error(`fault ${at + 1} of the plan: ${thrown instanceof Error ? thrown.message : thrown}`)
    }
  })
}

/** Describes a fault, for example `at 1200 ms crash leader of group 2 for 3000 ms`. */
export function faultText({atMs, kind, target, args, forMs}: Fault): string {
  const given = Object.entries(args).map(([name, value]) => ` ${name}=${value}`)
  return `at ${atMs} ms ${kind} ${target}${given.join('')}${forMs === null ? '' : ` for ${forMs} ms`}`
}

function faultFrom(read: unknown): Fault {
  if (typeof read !== 'object' || read === null) throw new Error('it is not an object')
  const {atMs, kind, target, args = {}, forMs = null, ...others} = read as Record<string, unknown>
  const [unknown] = Object.keys(others)
  if (unknown !== undefined) throw new Error(`it has an unknown field '${unknown}'`)
  if (!isKind(kind)) throw new Error(`the kind '${kind}' does not exist`)
  if (!isMoment(atMs)) throw new Error(`atMs cannot be ${atMs}`)
  if (typeof target !== 'string') throw new Error(`its target cannot be ${target}`)
  const {targets, longestMs, args: rules}: Kind = faultKinds[kind]
  const {shape} = targetOf(target)
  if (!targets.includes(shape)) throw new Error(`the target of ${kind} cannot be ${target}`)
  if (longestMs === null ? forMs !== null : !isMoment(forMs) || forMs > longestMs)
    throw new Error(`${kind} cannot last ${forMs} ms`)
  return {atMs, kind, target, args: argsFrom(kind, rules, args), forMs: forMs as number | null}
}

function argsFrom(kind: string, rules: Kind['args'], read: unknown): Fault['args'] {
  if (typeof read !== 'object' || read === null) throw new Error('args is not an object')
  const given = new Map<string, unknown>(Object.entries(read))
  for (const name of given.keys()) if (!Object.hasOwn(rules, name)) throw new Error(`${kind} has no argument ${name}`)
  return Object.fromEntries(
    Object.entries(rules).map(([name, rule]) => {
      const value = given.get(name)
      if (!isArg(rule, value)) throw new Error(`${name} cannot be ${JSON.stringify(value)}`)
      return [name, value]
    }),
  )
}

function isArg(rule: ArgRule, value: unknown): value is FaultArg {
  if (rule === 'text') return typeof value === 'string'
  if (rule === 'place') return typeof value === 'string' && isPlace(value)
  if (rule === 'places') return Array.isArray(value) && value.every((place) => isArg('place', place))
  return typeof value === 'number' && Number.isInteger(value) && value >= rule.from && value <= rule.to
}

function isKind(kind: unknown): kind is FaultKind {
  return typeof kind === 'string' && Object.hasOwn(faultKinds, kind)
}

function isMoment(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0
}
