import {readFileSync} from 'node:fs'
import {expect, test} from 'vitest'
import {arenaThreadsMax, regionBytesMax} from '../../../src/engine/runtime/arena.js'
import {Arenas, largeRegionBytesMin, smallRegionBytesMax} from '../../../src/engine/runtime/arenas.js'
import type {Region} from '../../../src/engine/runtime/runtime.js'
import {advisedSizes, givesHugePagesOnRequest} from '../../harness/huge-pages.js'
import {SeededRandom, testSeed} from '../../harness/random.js'

function watched(threads = 1) {
  const existing = new Set<number>()
  const arenas = new Arenas(threads, {added: (id) => existing.add(id), dropped: (id) => existing.delete(id)})
  const bytesOf = (region: Region) => Buffer.from(arenas.attach(region).buffer, region.address, region.bytes)
  return {arenas, existing, bytesOf}
}

test('regions are aligned, zero at first and apart from each other, and all memory is used again', () => {
  const random = new SeededRandom(testSeed())
  const {arenas, bytesOf} = watched()
  const live: {region: Region; byte: number}[] = []
  const isAll = (region: Region, byte: number) => bytesOf(region).equals(Buffer.alloc(region.bytes, byte))
  const releaseOne = () => {
    for (const {region, byte} of live.splice(random.below(live.length), 1)) {
      expect(isAll(region, byte)).toBe(true)
      arenas.release(region)
    }
  }
  const first = arenas.allocate(0)
  arenas.release(first)
  for (let step = 0; step < 2_000; step++) {
    if (random.below(100) < live.length) releaseOne()
    const region = arenas.allocate(random.below(2 ** random.below(16)))
    expect([region.address % 64, isAll(region, 0)]).toEqual([0, true])
    const byte = 1 + random.below(255)
    bytesOf(region).fill(byte)
    live.push({region, byte})
  }
  while (live.length > 0) releaseOne()
  expect(arenas.allocatedBytes).toBe(0)
  expect(arenas.allocate(smallRegionBytesMax)).toMatchObject({arena: first.arena, address: first.address})
})

test('thousands of small regions share a few arenas, which go with their last region', () => {
  const {arenas, existing} = watched()
  const regions = Array.from({length: 5_000}, () => arenas.allocate(200_000))
  expect(existing.size).toBe(4)
  for (const region of regions) arenas.release(region)
  expect([...existing]).toEqual([0])
})

test('regions of a medium size get arenas of their own only while there are few', () => {
  const {arenas, existing} = watched()
  for (let count = 0; count < 100; count++) arenas.allocate(2 * smallRegionBytesMax)
  expect(existing.size).toBe(32)
  arenas.allocate(largeRegionBytesMin)
  expect(existing.size).toBe(33)
})

test('the largest regions fit beside the most threads, and together exceed 4 GiB', () => {
  const {arenas, existing} = watched(arenaThreadsMax)
  const regions = [arenas.allocate(regionBytesMax), arenas.allocate(regionBytesMax)]
  for (const region of regions) {
    const end = new Uint8Array(arenas.attach(region).buffer, region.address + region.bytes - 1, 65)
    expect(Atomics.add(end, 0, 1)).toBe(0)
    arenas.release(region)
  }
  expect([...existing]).toEqual([0])
})

test('a region that no arena can hold is refused', () => {
  expect(() => new Arenas(1).allocate(2 ** 32)).toThrow(/partition_resource_exhausted.*4096 MiB/)
})

test.each([100, largeRegionBytesMin])('a region of %i bytes cannot be released twice', (bytes) => {
  const arenas = new Arenas(1)
  const region = arenas.allocate(bytes)
  arenas.release(region)
  expect(() => arenas.release(region)).toThrow(/release/)
})

test.runIf(givesHugePagesOnRequest)('a large region asks for huge pages, and nothing around it does', () => {
  const kibibytes = 12_352
  const region = watched().arenas.allocate(kibibytes * 1024)
  expect(advisedSizes(readFileSync('/proc/self/smaps', 'utf8'))).toContain(region.bytes)
})
