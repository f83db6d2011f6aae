/**
 * Samples this process's use of processor time or memory, in a format that Chrome and editors open.
 *
 * Memory is sampled too, because writing a whole heap snapshot stops the process. A server that is stopped for longer
 * than its lease counts as failed.
 */
import {Session} from 'node:inspector/promises'
import {refused} from '../../errors/coded-error.js'
import type {Clock} from '../clock.js'

export const profileKinds = ['cpu', 'heap'] as const
export type ProfileKind = (typeof profileKinds)[number]

/** Microseconds between two samples. */
const cpuIntervalUs = 1_000
/** Average number of bytes that are allocated between two samples. */
const heapIntervalBytes = 32 * 1024

/**
 * Samples for `ms`, or until `signal` is aborted, and returns the profile of that time. Errors: GUARD_FAILED while
 * another profile is being taken.
 */
export async function profileText(
  kind: ProfileKind,
  ms: number,
  clock: Pick<Clock, 'sleep'>,
  signal: AbortSignal,
): Promise<string> {
  if (isProfiling) throw refused('another profile of this process is already being recorded')
  isProfiling = true
  const session = new Session()
  try {
    session.connect()
    const wait = () => clock.sleep(ms, signal).catch(() => {})
    return JSON.stringify(await (kind === 'cpu' ? cpuProfile(session, wait) : heapProfile(session, wait)))
  } finally {
    session.disconnect()
    isProfiling = false
  }
}

/** V8 can take only one profile at a time. */
let isProfiling = false

async function cpuProfile(session: Session, wait: () => Promise<void>): Promise<unknown> {
  await session.post('Profiler.enable')
  await session.post('Profiler.setSamplingInterval', {interval: cpuIntervalUs})
  await session.post('Profiler.start')
  await wait()
  return (await session.post('Profiler.stop')).profile
}

async function heapProfile(session: Session, wait: () => Promise<void>): Promise<unknown> {
  await session.post('HeapProfiler.startSampling', {samplingInterval: heapIntervalBytes})
  await wait()
  return (await session.post('HeapProfiler.stopSampling')).profile
}
