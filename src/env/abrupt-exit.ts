import {createRequire} from 'node:module'

let isArmed = false

/**
 * Makes the process end without the clean-up of native libraries, with its usual exit code. After a failure of the disk, the
 * engine's clean-up may wait for ever, and a process that does not end is not started again.
 *
 * Node.js has no function for `_exit`, so this does nothing without the optional package `koffi`, or without glibc.
 */
export function skipNativeCleanupAtExit(): void {
  if (isArmed) return
  isArmed = true
  try {
    const koffi = createRequire(import.meta.url)('koffi') as typeof import('koffi')
    const exitAtOnce = koffi.load('libc.so.6').func('void _exit(int)')
    process.once('exit', (code) => exitAtOnce(Number(process.exitCode ?? code)))
  } catch {
    // Without `_exit`, the process ends with the usual clean-up.
  }
}
