/**
 * An arena is one shared WebAssembly memory. It holds at most 4 GiB, never grows, and reserves about 10 GiB of address space.
 *
 * ```
 * 0                64 KiB                                       regionsAddress(threads)                      end
 * | a mark for     | scratch of  | scratch of  | … | scratch of | regions                        | at least   |
 * | each thread    | thread 0    | thread 1    |   | the last   |                                | 64 bytes   |
 * ```
 *
 * Thread 0 is the one that allocates. A thread that ends leaves its number to a later one; the mark says that the scratch area
 * of that number has been used.
 */
import {CodedError, exhausted} from '../../errors/coded-error.js'
import {type AttachedArena, scratchBytes} from './runtime.js'

const pageBytes = 64 * 1024
const pagesMax = 65_536
/** The id of the arena that always exists. */
export const homeArena = 0
export const regionAlignment = 64
/** Their scratch areas leave a little more than `regionBytesMax` of an arena. */
export const arenaThreadsMax = 63
/** A region of this size fits into an arena on every machine. */
export const regionBytesMax = 3 * 1024 ** 3

export function regionsAddress(threads: number): number {
  return pageBytes + threads * scratchBytes
}

/** Makes the memory of an arena with room for so many bytes of regions. Errors: PARTITION_RESOURCE_EXHAUSTED. */
export function createArena(threads: number, bytes: number): WebAssembly.Memory {
  const pages = Math.ceil((regionsAddress(threads) + bytes + regionAlignment) / pageBytes)
  const wanted = `the engine needs ${Math.ceil(bytes / 1024 ** 2)} MiB of memory in one piece`
  if (pages > pagesMax)
    throw new CodedError('PARTITION_RESOURCE_EXHAUSTED', `${wanted}, which WebAssembly cannot address`)
  try {
    return new WebAssembly.Memory({initial: pages, maximum: pages, shared: true})
  } catch (cause) {
    const limits = 'check the free memory, and that virtual memory is unlimited (ulimit -v, LimitAS)'
    throw exhausted(`${wanted}, which the system refuses: ${limits}`, {cause})
  }
}

export function attachArena(kernels: WebAssembly.Module, memory: WebAssembly.Memory, thread: number): AttachedArena {
  const {buffer} = memory
  const scratch = pageBytes + thread * scratchBytes
  const wasUsed = Atomics.exchange(new Uint8Array(buffer, 0, arenaThreadsMax), thread, 1) === 1
  if (wasUsed) clearMemory(buffer, scratch, scratchBytes)
  return {buffer, kernels: new WebAssembly.Instance(kernels, {env: {memory}}).exports, scratch}
}

const zeros = Buffer.alloc(4_096)

/** Writes only where something is not zero, because a write makes a page resident and a read does not. */
export function clearMemory(buffer: SharedArrayBuffer, address: number, bytes: number): void {
  const memory = new Uint8Array(buffer, address, bytes)
  for (let from = 0; from < bytes; from += zeros.length) {
    const to = Math.min(bytes, from + zeros.length)
    if (zeros.compare(memory, from, to, 0, to - from) !== 0) memory.fill(0, from, to)
  }
}
