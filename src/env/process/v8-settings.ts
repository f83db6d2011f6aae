import {setFlagsFromString} from 'node:v8'
import {measureMemory, runInNewContext} from 'node:vm'
import {systemClock} from '../clock.js'
import {threadShare} from '../tasks/thread-share.js'
import {lowerThreadPriority, v8Threads} from './threads.js'
import {withoutWarnings} from './warnings.js'

/** Makes V8's compiler and garbage collector delay the requests of a server less. */
export function tuneV8ForServing(): void {
  // The heap may grow to three times its live size before a full collection. A server's heap is small, and V8 counts the buffers of
  // requests towards its limit, so under upserts it would otherwise be collected several times a second.
  setFlagsFromString('--heap-growing-percent=200')
  // Without this, V8 also starts a full collection for every 64 MB of buffers, and a load takes a third longer.
  setFlagsFromString('--external-memory-accounted-in-global-limit')
  // Buffers may grow to twice their live size. With the default of 1.3, a load has twice as many full collections.
  setFlagsFromString('--external-memory-max-growing-factor=2')
  // Each new thread and each new kind of load makes V8 compile for a second or more, on several cores at once.
  for (const thread of v8Threads()) lowerThreadPriority(thread)
  // Less inlining than the default of 920 bytes halves the compile time, and requests are no slower.
  setFlagsFromString('--max-inlined-bytecode-size-cumulative=250')
  // With the default of 3,000, the code of a search is still being compiled after 100,000 requests.
  setFlagsFromString('--invocation-count-for-turbofan=300')
  // V8 shrinks the young generation of an idle server to 1 MB. Doubling it back takes longer than most bursts of requests last.
  setFlagsFromString('--semi-space-growth-factor=16')
  shortenGcPauses()
  threadShare(systemClock).collectYoung = () => collectGarbage('young')
}

/** For a process whose V8 threads have a low priority. */
export function shortenGcPauses(): void {
  // A parallel collection would wait for several of those threads. V8 may still give a part of it to one of them.
  setFlagsFromString('--no-parallel-scavenge')
  // After a burst, V8 would allocate some objects of every request in the old generation. They would keep ended requests alive until a
  // full collection, and a minor one would take 4 ms instead of 0.5.
  setFlagsFromString('--no-allocation-site-pretenuring')
}

/** Starts an incremental collection, which does not block the thread. Node.js offers that only as part of a measurement. */
export function startFullGc(): void {
  withoutWarnings(() => measureMemory({execution: 'eager'})).catch(() => {})
}

let collect: ((options?: {type: 'minor'}) => void) | undefined

/** Blocks the thread until it is done. */
export function collectGarbage(objects: 'young' | 'all'): void {
  if (collect === undefined) setFlagsFromString('--expose-gc')
  collect ??= runInNewContext('gc') as NonNullable<typeof collect>
  if (objects === 'young') collect({type: 'minor'})
  else collect()
}
