/**
 * Asks Linux for transparent huge pages, which some distributions give only on request. A search reads an index at random, and with
 * pages of 4 KiB most of those reads miss the TLB.
 */
import {readFileSync} from 'node:fs'
import {libc} from './libc.js'

const settingPath = '/sys/kernel/mm/transparent_hugepage/enabled'
/** `MADV_HUGEPAGE`. */
const advice = 14

let madvise: ((memory: Uint8Array, bytes: bigint, advice: number) => number) | null | undefined

/** `memory` begins at a page, and has not been written yet. Does nothing where the request is needless or cannot be made. */
export function preferHugePages(memory: Uint8Array): void {
  if (madvise === undefined) madvise = loadMadvise()
  madvise?.(memory, BigInt(memory.length), advice)
}

function loadMadvise() {
  try {
    const isOnRequest = readFileSync(settingPath, 'utf8').includes('[madvise]')
    return isOnRequest ? libc().getFunction('madvise', {arguments: ['pointer', 'u64', 'i32']}) : null
  } catch {
    return null
  }
}
