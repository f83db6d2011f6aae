/**
 * Makes `fsync` and `fdatasync` succeed at once, without effect, for the calling thread and for all threads and processes that
 * it starts. That cannot be undone, so it is only for a process whose files somebody else makes durable.
 *
 * It installs a seccomp filter, which needs Linux on x64 or arm64, glibc and the optional package `koffi`.
 */
import {createRequire} from 'node:module'

/** From the kernel's `audit.h` and its tables of system calls. */
const architectures: Partial<Record<string, Record<'id' | 'seccomp' | 'fsync' | 'fdatasync', number>>> = {
  x64: {id: 0xc000003e, seccomp: 317, fsync: 74, fdatasync: 75},
  arm64: {id: 0xc00000b7, seccomp: 277, fsync: 82, fdatasync: 83},
}

/** Instructions of classic BPF, the offsets of what they can load, and the verdicts. */
const [load, jumpIfEqual, decide] = [0x20, 0x15, 0x06]
const [callOffset, architectureOffset] = [0, 4]
const [allow, returnZero] = [0x7fff0000, 0x00050000]
const [setNoNewPrivileges, setModeFilter] = [38, 1]
/** Without this flag, kernels before 5.16 switch off a part of the processor's speculation. */
const allowSpeculation = 4

/** Returns whether syncs are skipped from now on. */
export function skipSyncs(): boolean {
  const architecture = process.platform === 'linux' ? architectures[process.arch] : undefined
  if (architecture === undefined) return false
  const step = (code: number, k: number, skipIfTrue = 0, skipIfFalse = 0) => ({code, skipIfTrue, skipIfFalse, k})
  const steps = [
    step(load, architectureOffset),
    step(jumpIfEqual, architecture.id, 0, 3),
    step(load, callOffset),
    step(jumpIfEqual, architecture.fsync, 2),
    step(jumpIfEqual, architecture.fdatasync, 1),
    step(decide, allow),
    step(decide, returnZero),
  ]
  try {
    const koffi = createRequire(import.meta.url)('koffi') as typeof import('koffi')
    const libc = koffi.load('libc.so.6')
    const instruction = koffi.struct({code: 'uint16', skipIfTrue: 'uint8', skipIfFalse: 'uint8', k: 'uint32'})
    const filter = koffi.struct({length: 'uint16', steps: koffi.pointer(instruction)})
    const prctl = libc.func('int prctl(int, long, long, long, long)')
    const syscall = libc.func('syscall', 'long', ['long', 'long', 'long', koffi.pointer(filter)])
    return (
      prctl(setNoNewPrivileges, 1, 0, 0, 0) === 0 &&
      syscall(architecture.seccomp, setModeFilter, allowSpeculation, {length: steps.length, steps}) === 0
    )
  } catch {
    // The package or the library is missing.
    return false
  }
}
