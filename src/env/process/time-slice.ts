import {getPriority} from 'node:os'
import {libcFunction} from './libc.js'

/** The number of the system call `sched_setattr`, for which glibc has a function only since 2.41. */
const schedSetattr = ({x64: 314, arm64: 274} as Record<string, number>)[process.arch]
const [schedOther, resetOnFork, sliceNanos] = [0, 1, 300_000]

/**
 * Gives the calling thread a short time slice, and not the threads and processes that it starts. Since Linux 6.12, it then preempts
 * a thread with the default slice when it wakes, instead of waiting a millisecond or more. Its share of CPU time stays the same.
 */
export function shortenTimeSlice(): void {
  try {
    // A scheduling policy that the operator has chosen would be replaced, and new threads would lose a negative niceness.
    if (getPriority() < 0 || libcFunction('int sched_getscheduler(int)')(0) !== schedOther) return
    // `struct sched_attr`: size, policy, flags (64 bits), niceness, priority, slice (64 bits), and 16 bytes for other policies.
    const attributes = Int32Array.of(48, schedOther, resetOnFork, 0, getPriority(), 0, sliceNanos, 0, 0, 0, 0, 0)
    libcFunction('long syscall(long, long, void *, long)')(schedSetattr, 0, attributes, 0)
  } catch {
    // Without `koffi` or glibc, the thread keeps the default slice.
  }
}
