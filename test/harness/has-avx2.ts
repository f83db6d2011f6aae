import {readFileSync} from 'node:fs'

let known: boolean | undefined

/** Whether this is Linux on a processor with AVX2; false where that cannot be found out. */
export function hasAvx2(): boolean {
  try {
    known ??= process.arch === 'x64' && /\bavx2\b/.test(readFileSync('/proc/cpuinfo', 'latin1'))
  } catch {
    known = false
  }
  return known
}
