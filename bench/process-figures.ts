/**
 * What the kernel reports about a process and its children: their share of a core, the bytes that they have written, and the most memory that
 * each has used.
 */
import {readFile} from 'node:fs/promises'
import {childrenOf} from '../test/harness/process-tree.js'

/** The unit of the processor times in /proc. */
export const ticksPerSecond = 100

export interface ProcessFigures {
  readonly cpuSeconds: number
  /** To disk and network together. */
  readonly bytesWritten: number
  readonly residentBytesMost: number
}

export async function processFigures(pid: number | undefined): Promise<ProcessFigures> {
  const all = await Promise.all([pid, ...childrenOf(pid)].map(ownFigures))
  const sum = (figure: keyof ProcessFigures) => all.reduce((total, one) => total + one[figure], 0)
  return {cpuSeconds: sum('cpuSeconds'), bytesWritten: sum('bytesWritten'), residentBytesMost: sum('residentBytesMost')}
}

async function ownFigures(pid: number | undefined): Promise<ProcessFigures> {
  const [stat, io, status] = await Promise.all(
    ['stat', 'io', 'status'].map((name) => readFile(`/proc/${pid}/${name}`, 'utf8')),
  )
  return {
    cpuSeconds: processIn(stat ?? '').ticks / ticksPerSecond,
    bytesWritten: Number(/wchar: (\d+)/.exec(io ?? '')?.[1]),
    residentBytesMost: Number(/VmHWM:\s+(\d+) kB/.exec(status ?? '')?.[1]) * 1024,
  }
}

export interface Process {
  readonly parent: number
  readonly ticks: number
  /** Of children that have ended. */
  readonly endedTicks: number
}

/** Reads the text of /proc/PID/stat. */
export function processIn(stat: string): Process {
  // The name before this, in parentheses, may contain spaces.
  const fields = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .map(Number)
  const [user = 0, system = 0, endedUser = 0, endedSystem = 0] = fields.slice(11, 15)
  return {parent: fields[1] ?? 0, ticks: user + system, endedTicks: endedUser + endedSystem}
}
