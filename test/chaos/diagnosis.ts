/**
 * Checks P15 on real processes. The faults of a round end before a diagnosis has to show them, so one fault of each kind that the run
 * has drawn is applied again, alone, and held:
 *
 * - A process that is down, frozen, cut off or out of disk space is named, by `health` and by `doctor`.
 * - Under any other fault, clients can write, or neither command is clean.
 * - After the rounds, and after each held fault, both commands are clean again.
 */
import {join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {Operator} from '../faults/operator.js'
import {allowedMs} from '../harness/repeatable.js'
import {holdsWithin} from '../harness/until.js'
import {type Fault, type FaultKind, faultText, type PlaceName, targetOf} from '../sim/plan.js'
import type {Arena} from './arena.js'
import type {ChaosNode} from './cluster.js'
import {startFault} from './faults.js'
import {WriteProbe} from './probe.js'

const noticeMs = allowedMs(25_000)
const cleanMs = allowedMs(60_000)
/** A fault may do no harm until a lease or an election timeout has ended. */
const effectMs = 4_000
const everyMs = 1_000

const faultsOfProcesses: readonly FaultKind[] = ['crash', 'stop', 'pause', 'isolate', 'disk-full']
const otherLastingFaults: readonly FaultKind[] = ['split', 'etcd-down', 'one-way', 'majority-ring', 'loss', 'etcd-slow']
/** These stay true after a fault: records that a wrong clock has dated, the run's lack of passwords, and the history of faults. */
const lastingCodes = ['VC127', 'VC130', 'VC157']

interface Diagnosis {
  readonly isOk: boolean
  /** The output of `health --explain`. */
  readonly health: string
  /** The lines of `doctor` with a warning or a critical finding. */
  readonly findings: readonly string[]
}

/** Returns the violations. */
export async function judgeDiagnosis(
  drawn: readonly Fault[],
  arena: Arena,
  say: (line: string) => void,
): Promise<string[]> {
  const {cluster} = arena
  const operator = await Operator.with(join(cluster.node('master/1').host.directory, 'config.toml'))
  try {
    for (const {host} of cluster.nodes) await host.setClock?.(0)
    let violation = await cleanAfter('the rounds', operator)
    for (const fault of oneOfEachKind(drawn)) violation ??= await hold(fault, arena, operator, say)
    return violation === null ? [] : [`P15: ${violation}`]
  } finally {
    await operator.leave()
  }
}

/** Crashes of a master, a router, one server and all servers count as four kinds. */
function oneOfEachKind(drawn: readonly Fault[]): Fault[] {
  const lasting = drawn.filter(({kind}) => faultsOfProcesses.includes(kind) || otherLastingFaults.includes(kind))
  const kindOf = ({kind, target}: Fault) =>
    kind === 'crash' ? `crash ${/^(master|router|all)/.exec(target)?.[0]}` : kind
  return [...new Map(lasting.map((fault) => [kindOf(fault), fault])).values()]
}

async function hold(
  drawn: Fault,
  arena: Arena,
  operator: Operator,
  say: (line: string) => void,
): Promise<string | null> {
  const victims = await victimsOf(drawn, arena)
  // The leader of a group may change before the fault begins.
  const isOfMember = ['leader', 'follower'].includes(targetOf(drawn.target).shape)
  const fault = {...drawn, target: (isOfMember ? victims[0]?.place : null) ?? drawn.target}
  const names = fault.kind === 'etcd-down' ? [/etcd/] : await Promise.all(victims.map((node) => nameOf(node, arena)))
  const what = `${fault.kind} of ${fault.target}`
  const end = await startFault(fault, arena)
  if (typeof end !== 'function') return null

  const startedAt = performance.now()
  if (names.length === 0) await delay(effectMs)
  const probe = new WriteProbe(arena.cluster)
  const {last, holds} = await watch(operator, noticeMs, async ({isOk, health, findings}) => {
    const isReported = !isOk && findings.length > 0
    if (isReported && names.every((name) => name.test(health) && findings.some((line) => name.test(line)))) return true
    // Some faults show only under writes.
    await probe.write()
    return names.length === 0 && probe.failingRouters.length === 0
  })
  const seconds = ((performance.now() - startedAt) / 1_000).toFixed(1)
  await end()
  if (!holds) {
    const missed =
      names.length > 0
        ? `does not name ${names.join(', ')}`
        : `is clean while writes through ${probe.failingRouters} fail`
    return `under ${faultText(fault)}, the diagnosis ${missed}:\n${textOf(last)}`
  }
  arena.count('held')
  say(`held ${what}: ${last.findings.length > 0 ? 'reported' : 'clients write'} after ${seconds} s`)
  await arena.cluster.whenReady()
  return cleanAfter(what, operator)
}

async function victimsOf(fault: Fault, arena: Arena): Promise<readonly ChaosNode[]> {
  if (fault.kind === 'split') return (fault.args.side as readonly PlaceName[]).map((place) => arena.cluster.node(place))
  return faultsOfProcesses.includes(fault.kind) ? arena.nodesOf(fault) : []
}

/** Servers are named by their id, masters and routers by their address. */
async function nameOf(node: ChaosNode, {cluster}: Arena): Promise<RegExp> {
  const {place, host} = node
  if (place.startsWith('ps/')) return new RegExp(`\\b(?:nodes?|down:) (?:\\d+, )*${await cluster.nodeIdOf(node)}\\b`)
  return new RegExp(`${host.address}:${place.startsWith('master/') ? host.ports.api : host.ports.router}\\b`)
}

async function cleanAfter(what: string, operator: Operator): Promise<string | null> {
  const {last, holds} = await watch(operator, cleanMs, ({isOk, findings}) => isOk && findings.length === 0)
  return holds ? null : `the diagnosis is not clean after ${what}:\n${textOf(last)}`
}

/** Repeats the diagnosis until it is accepted, or the time is up. */
async function watch(
  operator: Operator,
  timeoutMs: number,
  accepts: (diagnosis: Diagnosis) => boolean | Promise<boolean>,
) {
  let last: Diagnosis = {isOk: false, health: '', findings: []}
  const isAccepted = async () => {
    last = await diagnose(operator)
    return accepts(last)
  }
  const holds = await holdsWithin(isAccepted, timeoutMs, everyMs)
  return {last, holds}
}

async function diagnose(operator: Operator): Promise<Diagnosis> {
  const [health, doctor] = await Promise.all([operator.run('health', '--explain'), operator.run('doctor')])
  const findings = doctor.stdout
    .split('\n')
    .filter((line) => /^VC\d+ +(warning|critical) /.test(line) && !lastingCodes.some((code) => line.startsWith(code)))
  return {isOk: health.code === 0, health: health.stdout + health.stderr, findings}
}

function textOf({health, findings}: Diagnosis): string {
  return [health, ...findings].join('\n')
}
