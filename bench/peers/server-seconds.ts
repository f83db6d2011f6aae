/** The processor time of a server on this machine, with all of its child processes, found by its ports. */
import {readdir, readFile, readlink} from 'node:fs/promises'
import {type Process, processIn, ticksPerSecond} from '../process-figures.js'

/** The state of a listening socket in /proc/net/tcp. */
const listening = '0A'

/** The function gives the seconds so far; NaN if no process of this machine and user listens at one of the ports. */
export async function serverClock(ports: readonly number[]): Promise<() => Promise<number>> {
  const pids = await numbersIn('/proc')
  const roots = await Promise.all(ports.map((port) => listenerOf(port, pids)))
  return async () => (roots.includes(null) ? Number.NaN : secondsOf(roots))
}

/** A process that has several of the ports counts once. */
async function secondsOf(roots: readonly (number | null)[]): Promise<number> {
  const processes = new Map<number, Process>()
  for (const pid of await numbersIn('/proc')) {
    const found = await processOf(pid)
    if (found !== null) processes.set(pid, found)
  }
  const isOfServer = (pid: number): boolean =>
    roots.includes(pid) || (pid > 1 && isOfServer(processes.get(pid)?.parent ?? 0))
  let ticks = 0
  for (const [pid, process] of processes) {
    if (isOfServer(pid)) ticks += process.ticks
    if (roots.includes(pid)) ticks += process.endedTicks
  }
  return ticks / ticksPerSecond
}

/** The process that listens at the port; the first one if its children do as well. */
async function listenerOf(port: number, pids: readonly number[]): Promise<number | null> {
  const suffix = `:${port.toString(16).toUpperCase().padStart(4, '0')}`
  const sockets = new Set<string>()
  for (const table of ['/proc/net/tcp', '/proc/net/tcp6']) {
    for (const line of (await readFile(table, 'utf8').catch(() => '')).split('\n')) {
      const [, local = '', , state, , , , , , inode] = line.trim().split(/\s+/)
      if (state === listening && local.endsWith(suffix)) sockets.add(`socket:[${inode}]`)
    }
  }
  for (const pid of pids) {
    for (const file of await numbersIn(`/proc/${pid}/fd`)) {
      if (sockets.has(await readlink(`/proc/${pid}/fd/${file}`).catch(() => ''))) return pid
    }
  }
  return null
}

async function processOf(pid: number): Promise<Process | null> {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => null)
  return stat === null ? null : processIn(stat)
}

/** The entries of a directory that are numbers, in order. */
async function numbersIn(directory: string): Promise<number[]> {
  const names = await readdir(directory).catch(() => [])
  return names
    .map(Number)
    .filter(Number.isInteger)
    .sort((a, b) => a - b)
}
