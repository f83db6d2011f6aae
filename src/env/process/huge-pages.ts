/**
 * Asks Linux for transparent huge pages, which some distributions give only on request. A search reads an index at random, and with
 * pages of 4 KiB most of those reads miss the TLB.
 */
import {readFileSync} from 'node:fs'
import {libc} from './libc.js'

const settingPath = '/sys/kernel/mm/transparent_hugepage/enabled'
/** `MADV_HUGEPAGE`. */
const advice = 14

/** `memory` begins at a page, and has not been written yet. Does nothing where the request is needless. */
export function preferHugePages(memory: Uint8Array): void {
  try {
    if (!readFileSync(settingPath, 'utf8').includes('[madvise]')) return
    libc().getFunction('madvise', {arguments: ['ptr', 'u64', 'i32']})(memory, BigInt(memory.length), advice)
  } catch {
    // Without that setting or `node:ffi`, the memory keeps small pages.
  }
}
