/**
 * The allocator of a runtime. WebAssembly cannot return a part of a memory to the system, and a process has address space for
 * some thousand memories. So a large region gets an arena of its own, and small regions share arenas; those in between get their
 * own while there are few arenas. An arena is dropped with its last region, except the home arena, in which tasks without a region
 * work.
 */
import {preferHugePages} from '../../env/process/huge-pages.js'
import {kernelModule} from '../../env/process/kernel-module.js'
import {assert} from '../../errors/assert.js'
import {attachArena, clearMemory, createArena, homeArena, regionAlignment, regionsAddress} from './arena.js'
import {FreeRanges} from './free-ranges.js'
import type {AttachedArena, Region} from './runtime.js'

export const smallRegionBytesMax = 1024 * 1024
export const largeRegionBytesMin = 16 * 1024 * 1024
/** Such a region covers a huge page wherever it begins. */
const hugeRegionBytesMin = 4 * 1024 * 1024
const fewArenasMax = 32

interface Arena {
  readonly id: number
  readonly memory: WebAssembly.Memory
  readonly free: FreeRanges
  readonly isShared: boolean
  /** From this address on, the memory has never been given out. */
  unusedFrom: number
  attached: AttachedArena | null
}

/** Tells other threads which arenas exist. */
export interface ArenaWatcher {
  added(id: number, memory: WebAssembly.Memory): void
  /** The system gets the memory back when every thread has forgotten it and has collected its garbage. */
  dropped(id: number): void
}

export class Arenas {
  readonly #arenas = new Map<number, Arena>()
  #nextId = homeArena
  #allocatedBytes = 0

  constructor(
    private readonly threads: number,
    private readonly watcher?: ArenaWatcher,
    /** At least `largeRegionBytesMin`. */
    private readonly sharedArenaBytes = 256 * 1024 * 1024,
  ) {}

  get allocatedBytes(): number {
    return this.#allocatedBytes
  }

  /** All arenas by id, with the home arena. */
  memories(): Map<number, WebAssembly.Memory> {
    this.#ensureHome()
    return new Map([...this.#arenas].map(([id, {memory}]) => [id, memory]))
  }

  /** Returns the access of the allocating thread. */
  attach(region?: Region): AttachedArena {
    this.#ensureHome()
    const arena = this.#arena(region?.arena ?? homeArena)
    arena.attached ??= attachArena(kernelModule(), arena.memory, 0)
    return arena.attached
  }

  /** Errors: PARTITION_RESOURCE_EXHAUSTED. */
  allocate(bytes: number): Region {
    assert(Number.isSafeInteger(bytes) && bytes >= 0, 'a region has a whole number of bytes')
    this.#ensureHome()
    const region = this.#place(bytes)
    this.#allocatedBytes += bytes
    return region
  }

  release(region: Region): void {
    const {id, free} = this.#arena(region.arena)
    free.giveBack(region.address, aligned(region.bytes))
    this.#allocatedBytes -= region.bytes
    if (id === homeArena || !free.isAllFree) return
    this.#arenas.delete(id)
    this.watcher?.dropped(id)
  }

  #place(bytes: number): Region {
    const isShared = this.#arenas.size < fewArenasMax ? bytes <= smallRegionBytesMax : bytes < largeRegionBytesMin
    for (const arena of isShared ? this.#arenas.values() : []) {
      const region = arena.isShared ? regionIn(arena, bytes) : null
      if (region !== null) return region
    }
    const region = regionIn(this.#add(isShared ? this.sharedArenaBytes : aligned(bytes), isShared), bytes)
    assert(region !== null, 'a new arena has room for its first region')
    return region
  }

  #ensureHome(): void {
    if (this.#nextId === homeArena) this.#add(this.sharedArenaBytes, true)
  }

  #add(bytes: number, isShared: boolean): Arena {
    const memory = createArena(this.threads, bytes)
    const unusedFrom = regionsAddress(this.threads)
    if (!isShared && bytes >= hugeRegionBytesMin) preferHugePages(new Uint8Array(memory.buffer, unusedFrom, bytes))
    const free = new FreeRanges(unusedFrom, bytes)
    const arena = {id: this.#nextId++, memory, free, isShared, unusedFrom, attached: null}
    this.#arenas.set(arena.id, arena)
    this.watcher?.added(arena.id, memory)
    return arena
  }

  #arena(id: number): Arena {
    const arena = this.#arenas.get(id)
    assert(arena !== undefined, 'a region is not used after its release')
    return arena
  }
}

function regionIn(arena: Arena, bytes: number): Region | null {
  const address = arena.free.take(aligned(bytes))
  if (address === null) return null
  const end = address + aligned(bytes)
  clearMemory(arena.memory.buffer, address, Math.min(end, arena.unusedFrom) - address)
  arena.unusedFrom = Math.max(arena.unusedFrom, end)
  return {arena: arena.id, address, bytes}
}

/** An empty region takes room too, so that it has an address of its own. */
function aligned(bytes: number): number {
  return Math.max(1, Math.ceil(bytes / regionAlignment)) * regionAlignment
}
