/**
 * How and when each kind of fault in a plan is applied to real processes.
 *
 * A started fault returns a function that ends it, or null if it is over. A fault that has no target, or that the
 * machine does not allow, is void. What the process must do during the fault is checked in `process-faults` and
 * `disk-faults`. What must be true of the data is checked with the histories of the clients.
 */
import {setTimeout as delay} from 'node:timers/promises'
import {type Fault, type FaultKind, faultText, type PlaceName, type Plan, targetOf} from '../sim/plan.js'
import type {Arena, CountedFault} from './arena.js'
import {bitRot, diskFull, syncError, wipe} from './disk-faults.js'
import {isolation, losses, majorityRing, oneWay, split} from './impairments.js'
import type {Impairment} from './network.js'
import {crash, etcdDown, etcdSlow, pause, stop} from './process-faults.js'

export type StartedFault = (() => Promise<void>) | null | 'void'
type StartFault = (arena: Arena, fault: Fault) => Promise<StartedFault>

const startFunctions: Readonly<Partial<Record<FaultKind, StartFault>>> = {
  crash,
  stop,
  pause,
  'etcd-down': etcdDown,
  'etcd-slow': etcdSlow,
  'disk-full': diskFull,
  'sync-error': syncError,
  'bit-rot': bitRot,
  wipe,
  isolate: async (arena, fault) => {
    const [node] = await arena.nodesOf(fault)
    return node === undefined ? 'void' : impair(arena, isolation(node.host.name, hosts(arena)), 'partitions')
  },
  split: (arena, {args}) => {
    const side = (args.side as readonly PlaceName[]).map((place) => hostOf(arena, place))
    return impair(arena, split(side, hosts(arena)), 'partitions')
  },
  'majority-ring': (arena) =>
    impair(arena, majorityRing(arena.cluster.servers.map(({host}) => host.name)), 'partitions'),
  'one-way': (arena, fault) => impair(arena, [link(arena, fault)], 'partitions', 'one-way'),
  /** The same as one-way for TCP, which sends undelivered packets again. */
  clog: (arena, fault) => impair(arena, [link(arena, fault)], 'partitions', 'one-way'),
  loss: (arena, {args}) => impair(arena, losses(hosts(arena), Number(args.permille)), 'losses'),
  'wall-jump': async (arena, fault) => {
    const [node] = await arena.nodesOf(fault)
    const setClock = node?.host.setClock ?? null
    if (setClock === null) return 'void'
    await setClock(Number(fault.args.byMs))
    arena.count('clock jumps')
    return null
  },
}

/** Resolves when every fault of the plan has ended. */
export async function execute(plan: Plan, arena: Arena, onFault: (text: string) => void): Promise<void> {
  const startedAt = performance.now()
  await Promise.all(
    plan.map(async (fault) => {
      await delay(Math.max(0, startedAt + fault.atMs - performance.now()))
      const started = await startFault(fault, arena)
      onFault(`${faultText(fault)}${started === 'void' ? ', void' : ''}`)
      if (typeof started !== 'function') return
      await delay(fault.forMs ?? 0)
      await started()
    }),
  )
}

export async function startFault(fault: Fault, arena: Arena): Promise<StartedFault> {
  const started = (await startFunctions[fault.kind]?.(arena, fault)) ?? null
  if (started === 'void') arena.count('void')
  return started
}

async function impair(
  arena: Arena,
  impairments: readonly Impairment[],
  ...as: readonly CountedFault[]
): Promise<StartedFault> {
  const heal = await arena.cluster.machines.impair(impairments)
  if (heal === null) return 'void'
  for (const fault of as) arena.count(fault)
  return heal
}

function hosts({cluster}: Arena): readonly string[] {
  return [cluster.etcdHost, ...cluster.nodes.map(({host}) => host)].map(({name}) => name)
}

function hostOf({cluster}: Arena, place: PlaceName): string {
  return cluster.node(place).host.name
}

function link(arena: Arena, {target}: Fault): Impairment {
  const aim = targetOf(target)
  if (aim.shape !== 'link') throw new Error(`${target} is not a link`)
  return oneWay(hostOf(arena, aim.from), hostOf(arena, aim.to))
}
