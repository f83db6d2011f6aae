/**
 * Faults of processes: killed, stopped, frozen.
 *
 * A server that is told to stop must exit with code 0 within ten seconds (P13).
 */
import {exitCode} from '../../src/errors/codes.js'
import {allowedMs} from '../harness/repeatable.js'
import type {Fault} from '../sim/plan.js'
import type {Arena} from './arena.js'
import {type ChaosNode, isUp} from './cluster.js'
import type {StartedFault} from './faults.js'
import {tearLog} from './log-damage.js'
import {within} from './within.js'

/** The promised ten seconds, and a little time to exit. */
const stopMs = allowedMs(10_500)
/** How long etcd runs between two pauses. */
const runMs = 200

/** Kills a process. For every other fault of a partition server, an incomplete write is left at the end of its log. */
export function crash(arena: Arena, fault: Fault): Promise<StartedFault> {
  return down(arena, fault, async ({daemon, place, host}) => {
    await daemon.kill()
    arena.count('kills')
    if (place.startsWith('ps/') && fault.atMs % 2 === 0 && (await tearLog(host, fault.atMs))) arena.count('torn tails')
  })
}

export function stop(arena: Arena, fault: Fault): Promise<StartedFault> {
  return down(arena, fault, async (node) => {
    const {daemon, place} = node
    const wasUp = isUp(node)
    const startedAt = performance.now()
    const exit = await within(stopMs, daemon.terminate())
    const ms = Math.round(performance.now() - startedAt)
    arena.count('stops')
    if (exit?.code === 0) return
    // A process that is still starting exits at once, and not with code 0.
    if (wasUp || (exit?.signal !== 'SIGTERM' && exit?.code !== exitCode.interrupted)) {
      const how = exit === null ? 'did not' : `ended with ${exit.signal ?? exit.code}`
      arena.broken.push(`P13: ${place} was told to stop and ${how} (${ms} ms): ${daemon.output}`)
    }
    await daemon.kill()
  })
}

async function down(arena: Arena, fault: Fault, end: (node: ChaosNode) => Promise<void>): Promise<StartedFault> {
  const nodes = await arena.nodesOf(fault)
  const release = nodes.length === 0 ? null : await arena.reserve(nodes.map(({daemon}) => daemon))
  if (release === null) return 'void'
  await Promise.all(nodes.map(end))
  return async () => {
    for (const {daemon} of nodes) daemon.start()
    release()
  }
}

export async function pause(arena: Arena, fault: Fault): Promise<StartedFault> {
  const nodes = await arena.nodesOf(fault)
  const release = nodes.length === 0 ? null : await arena.reserve(nodes.map(({daemon}) => daemon))
  if (release === null) return 'void'
  for (const {daemon} of nodes) daemon.pause()
  arena.count('pauses')
  return async () => {
    for (const {daemon} of nodes) daemon.resume()
    release()
  }
}

export async function etcdDown(arena: Arena): Promise<StartedFault> {
  const {etcd} = arena.cluster
  const release = await arena.reserve([etcd])
  if (release === null) return 'void'
  await etcd.kill()
  arena.count('kills')
  arena.count('etcd faults')
  return async () => {
    etcd.start()
    release()
  }
}

/** Pauses etcd repeatedly, so that its answers take up to the length of a pause. */
export async function etcdSlow(arena: Arena, {args}: Fault): Promise<StartedFault> {
  const {etcd} = arena.cluster
  const release = await arena.reserve([etcd])
  if (release === null) return 'void'
  arena.count('pauses')
  arena.count('etcd faults')
  let timer: NodeJS.Timeout
  const still = () => {
    etcd.pause()
    timer = setTimeout(run, Number(args.meanMs))
  }
  const run = () => {
    etcd.resume()
    timer = setTimeout(still, runMs)
  }
  still()
  return async () => {
    clearTimeout(timer)
    etcd.resume()
    release()
  }
}
