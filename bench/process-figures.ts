/**
 * What the kernel reports about a process and its children: their share of a core, the bytes that they have written, and the most memory that
 * each has used.
 */
import {readdir, readFile} from 'node:fs/promises'
import {childrenOf} from '../test/harness/process-tree.js'

/** The unit of the processor times in /proc. */
export const ticksPerSecond = 100

export interface ProcessFigures {
  readonly cpuSeconds: number
  /** To disk and network together. */
  readonly bytesWritten: number
  /** To disk alone, in whole pages, also through mapped files. A tmpfs does not count. */
  readonly bytesStored: number
  readonly residentBytes: number
  readonly residentBytesMost: number
}

export async function processFigures(pid: number | undefined): Promise<ProcessFigures> {
  const all = await Promise.all([pid, ...childrenOf(pid)].map(ownFigures))
  const sum = (figure: keyof ProcessFigures) => all.reduce((total, one) => total + one[figure], 0)
  return {
    cpuSeconds: sum('cpuSeconds'),
    bytesWritten: sum('bytesWritten'),
    bytesStored: sum('bytesStored'),
    residentBytes: sum('residentBytes'),
    residentBytesMost: sum('residentBytesMost'),
  }
}

async function ownFigures(pid: number | undefined): Promise<ProcessFigures> {
  const [stat, io, status] = await Promise.all(
    ['stat', 'io', 'status'].map((name) => readFile(`/proc/${pid}/${name}`, 'utf8')),
  )
  return {
    cpuSeconds: processIn(stat ?? '').ticks / ticksPerSecond,
    bytesWritten: Number(/wchar: (\d+)/.exec(io ?? '')?.[1]),
    bytesStored: Number(/^write_bytes: (\d+)/m.exec(io ?? '')?.[1]),
    residentBytes: Number(/VmRSS:\s+(\d+) kB/.exec(status ?? '')?.[1]) * 1024,
    residentBytesMost: Number(/VmHWM:\s+(\d+) kB/.exec(status ?? '')?.[1]) * 1024,
  }
}

/** Microseconds since the start of a process. Unlike `cpuSeconds`, it is exact, but lacks threads that have ended. */
export interface ProcessorTime {
  /** Of its main thread. */
  readonly thread: number
  /** Of all threads, with those of its children. */
  readonly all: number
}

export async function processorTime(pid: number | undefined): Promise<ProcessorTime> {
  const times = await threadMicros(pid)
  return {thread: times.get(String(pid)) ?? 0, all: [...times.values()].reduce((sum, time) => sum + time, 0)}
}

/** The microseconds that a process and its children use during `task`. An idle thread that ends meanwhile takes nothing away. */
export async function microsDuring(pid: number | undefined, task: () => Promise<unknown>): Promise<number> {
  const before = await threadMicros(pid)
  await task()
  return [...(await threadMicros(pid))].reduce((sum, [thread, time]) => sum + time - (before.get(thread) ?? 0), 0)
}

async function threadMicros(pid: number | undefined): Promise<Map<string, number>> {
  const times = new Map<string, number>()
  for (const thread of await readdir(`/proc/${pid}/task`)) {
    const text = await readFile(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').catch(() => null)
    if (text !== null) times.set(thread, Number(text.split(' ')[0]) / 1_000)
  }
  const ofChildren = await Promise.all(childrenOf(pid).map(threadMicros))
  return new Map([times, ...ofChildren].flatMap((each) => [...each]))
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
