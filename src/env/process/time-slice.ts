import {getPriority} from 'node:os'
import {libc} from './libc.js'

/** The number of the system call `sched_setattr`, for which glibc has a function only since 2.41. */
const schedSetattr = ({x64: 314n, arm64: 274n} as Record<string, bigint>)[process.arch]
const [schedOther, resetOnFork, sliceNanos] = [0, 1, 300_000]

/**
 * Gives the calling thread a short time slice, and not the threads and processes that it starts. Since Linux 6.12, it then preempts
 * a thread with the default slice when it wakes, instead of waiting a millisecond or more. Its share of CPU time stays the same.
 */
export function shortenTimeSlice(): void {
  try {
    if (process.platform !== 'linux' || schedSetattr === undefined) return
    const policy = libc().getFunction('sched_getscheduler', {arguments: ['i32'], return: 'i32'})(0)
    // A scheduling policy that the operator has chosen would be replaced, and new threads would lose a negative niceness.
    if (getPriority() < 0 || policy !== schedOther) return
    // `struct sched_attr`: size, policy, flags (64 bits), niceness, priority, slice (64 bits), and 16 bytes for other policies.
    const attributes = Int32Array.of(48, schedOther, resetOnFork, 0, getPriority(), 0, sliceNanos, 0, 0, 0, 0, 0)
    libc().getFunction('syscall', {arguments: ['i64', 'i64', 'ptr', 'i64']})(schedSetattr, 0n, attributes, 0n)
  } catch {
    // Without `node:ffi`, the thread keeps the default slice.
  }
}
