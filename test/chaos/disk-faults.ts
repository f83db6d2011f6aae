/**
 * Faults of disks: full, failing syncs, flipped bits, deleted data.
 *
 * A server with a full disk continues (P11). A server whose sync failed stops by itself, and works again after a
 * restart. A server whose log is damaged reports that and does not serve (P9).
 */
import {copyFile, open, readFile, rm, statfs} from 'node:fs/promises'
import {join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {errorCodes} from '../../src/errors/codes.js'
import {until} from '../harness/until.js'
import type {Fault} from '../sim/plan.js'
import type {Arena} from './arena.js'
import {type ChaosCluster, type ChaosNode, eraseDisk, isUp} from './cluster.js'
import type {StartedFault} from './faults.js'
import {flipBits, newestSegment} from './log-damage.js'
import {takesWrites} from './probe.js'
import {spacePath} from './space.js'
import {canTrace, inject} from './strace.js'
import {within} from './within.js'

/** The server stops in order, which takes ten seconds if a call hangs, and every system call is traced. */
const diesMs = 60_000
const survivorsMs = 20_000
const verdictMs = 30_000
const recoveryMs = 120_000
/** So little free space that a server writes to no engine any more, for long enough that every server notices. */
const almostFullShare = 0.01
const noticesMs = 500
const chunk = Buffer.alloc(1024 * 1024)

export async function diskFull(arena: Arena, fault: Fault): Promise<StartedFault> {
  const [node] = await arena.nodesOf(fault)
  if (node?.host.isDiskOwn !== true) return 'void'
  const ballast = join(node.host.disk, `ballast-${fault.atMs}`)
  await writeUntilFull(ballast, almostFullShare)
  // On a real disk no other process uses the last free space between two checks, so the servers get the time to notice.
  await delay(noticesMs)
  await writeUntilFull(ballast, 0)
  arena.count('disk-full')
  return () => rm(ballast, {force: true})
}

/** Writes until no more than that share of the disk is free. */
export async function writeUntilFull(path: string, leave: number): Promise<void> {
  const file = await open(path, 'a')
  try {
    for (let bytes = chunk; bytes.length > 0;) {
      const {bavail, blocks} = await statfs(path)
      if (leave > 0 && bavail <= leave * blocks) return
      const {bytesWritten} = await file.write(bytes)
      if (bytesWritten < bytes.length) bytes = bytes.subarray(0, bytes.length >> 1)
    }
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code !== 'ENOSPC') throw thrown
  } finally {
    await file.close()
  }
}

/** Other files are in the log's directory too, such as the count of starts. No write is acknowledged on the strength of them. */
const isOfLog = (call: string) => /<[^>]*\/raft\/[^>]*\.wal\b[^>]*>/.test(call)

/** Makes every sync fail until the server has noticed. */
export async function syncError(arena: Arena, fault: Fault): Promise<StartedFault> {
  if (!canTrace) return 'void'
  const [node] = await arena.nodesOf(fault)
  const release = node === undefined ? null : await arena.reserve([node.daemon])
  if (node === undefined || release === null) return 'void'
  const {daemon, place, host} = node
  const report = join(host.directory, 'strace')
  const {exited} = daemon
  daemon.mayEnd()
  const strace = await inject(daemon.pid, ['fsync', 'fdatasync'], 'error=EIO', report)
  const hasDied = (await within(diesMs, exited)) !== null
  strace.kill()
  const injected = (await readFile(report, 'utf8').catch(() => ''))
    .split('\n')
    .filter((call) => call.includes('(INJECTED)'))
  const wasInjected = injected.length > 0
  if (wasInjected) arena.count('fsync EIO')
  // An engine that cannot sync is not opened until later. That is allowed, because no write is acknowledged on the
  // strength of its files.
  const ofLog = injected.find(isOfLog)
  if (ofLog !== undefined && !hasDied) arena.broken.push(`P1: ${place} went on after a failed sync: ${ofLog}`)
  if (!hasDied) await daemon.kill()
  daemon.start()
  release()
  return wasInjected ? null : 'void'
}

/**
 * Flips bits of the newest log segment while the server is down and the other members of its groups are intact, because
 * only one copy may be damaged. The server must start, and either remove what looks like an incomplete write, or restore
 * what is lost from the other members. If it refuses to start, the segment is restored.
 */
export async function bitRot(arena: Arena, fault: Fault): Promise<StartedFault> {
  const [node] = await arena.nodesOf(fault)
  const release = node === undefined ? null : await arena.reserve([node.daemon])
  if (node === undefined || release === null) return 'void'
  const {daemon, place, host} = node
  await daemon.kill()
  arena.count('kills')
  const path = await newestSegment(host)
  // Every write that is acknowledged without this server is on both other members, and so is everything before it.
  const isFlipped = path !== null && (await takesWrites(arena.cluster, survivorsMs))
  if (isFlipped) {
    await copyFile(path, `${path}.kept`)
    await flipBits(path, Number(fault.args.bits), fault.atMs)
    arena.count('flipped bits')
  }
  daemon.start()
  if (isFlipped) {
    daemon.mayEnd()
    await until(`${place} serves, or refuses to`, () => isUp(node) || !daemon.isRunning, verdictMs)
    if (!daemon.isRunning) {
      const {code} = await daemon.exited
      if (code !== errorCodes.DATA_CORRUPT.exit)
        arena.broken.push(`P9: ${place} ended on a flipped bit: ${daemon.output}`)
      await copyFile(`${path}.kept`, path)
      daemon.start()
    }
    await rm(`${path}.kept`)
  }
  release()
  return isFlipped ? null : 'void'
}

/**
 * Deletes the disk's content while the other members of its groups are intact. The server must get another id (P8), and
 * then new replicas of what the old one had.
 */
export async function wipe(arena: Arena, fault: Fault): Promise<StartedFault> {
  const {cluster} = arena
  const [node] = await arena.nodesOf(fault)
  const release = node === undefined ? null : await arena.reserve([node.daemon])
  if (node === undefined || release === null) return 'void'
  const {daemon, place, host} = node
  const lost = await cluster.nodeIdOf(node)
  await daemon.kill()
  arena.count('kills')
  const isWiped = lost !== null && (await takesWrites(cluster, survivorsMs))
  if (isWiped) await eraseDisk(host)
  await delay(fault.forMs ?? 0)
  daemon.start()
  if (isWiped) {
    arena.count('wipes')
    const problem = await recovered(cluster, node, lost)
    if (problem !== null) arena.broken.push(`P8: ${place} lost its disk and ${problem}`)
  }
  release()
  return isWiped ? null : 'void'
}

/** Returns what went wrong, or null. */
async function recovered(cluster: ChaosCluster, node: ChaosNode, lost: number): Promise<string | null> {
  let id: number | null = null
  let last: unknown = null
  const isDone = async () => {
    id = isUp(node) ? await cluster.nodeIdOf(node) : null
    // The server is listed under its old id until that lease has ended.
    if (id === null || id === lost) return false
    const body = {fail_node_id: lost, new_node_id: id}
    const answer = await cluster.ask('router/1', 'POST', '/schedule/recover_server?timeout=10000', body, 15_000)
    last = answer.body
    // An earlier request may have been carried out although its answer was lost. The old server then no longer exists.
    const isUnknown = answer.body.code === errorCodes.PARTITION_SERVER_NOT_EXIST.code
    return answer.body.code === 0 || (isUnknown && (await cluster.hasRemoved(lost, spacePath)))
  }
  return until('it has its replicas again', isDone, recoveryMs).then(
    () => null,
    (thrown: Error) => `${thrown.message}; it is listed as node ${id}; the last answer: ${JSON.stringify(last)}`,
  )
}
