/**
 * Maps the id of a document to its partition: murmur3 gives the slot, and one partition owns the slot.
 *
 * Slots range from 0 to 2^32 - 1. A space's partitions divide them evenly in list order, so the owner of a slot is the
 * last partition whose lower bound does not exceed it.
 */

import {Buffer} from 'node:buffer'
import {firstAtLeast} from './first-at-least.js'
import type {Partition} from './partition.js'

const slotMax = 4_294_967_295

/** MurmurHash3 x86_32 with seed 0 over the id's UTF-8 bytes. */
export function slotOf(documentId: string): number {
  const bytes = Buffer.from(documentId, 'utf8')
  const blockBytes = bytes.length & ~3
  let hash = 0
  for (let offset = 0; offset < blockBytes; offset += 4) {
    hash ^= scramble(bytes.readUInt32LE(offset))
    hash = (hash << 13) | (hash >>> 19)
    hash = (Math.imul(hash, 5) + 0xe6546b64) | 0
  }
  let tail = 0
  for (let offset = bytes.length - 1; offset >= blockBytes; offset--) tail = (tail << 8) | bytes.readUInt8(offset)
  return avalanche(hash ^ scramble(tail) ^ bytes.length) >>> 0
}

/** The finaliser of MurmurHash3. Returns a signed 32-bit integer. */
export function avalanche(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85ebca6b)
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35)
  return second ^ (second >>> 16)
}

function scramble(block: number): number {
  const mixed = Math.imul(block, 0xcc9e2d51)
  return Math.imul((mixed << 15) | (mixed >>> 17), 0x1b873593)
}

/** The lower slot bound of each of `count` partitions. */
export function slotBounds(count: number): number[] {
  const width = Math.floor(slotMax / count)
  return Array.from({length: count}, (_, index) => index * width)
}

/** The index of the partition that owns `slot`, given the partitions' lower bounds in ascending order. */
export function ownerOf(slot: number, lowerBounds: readonly number[]): number {
  return Math.max(0, firstAtLeast(lowerBounds, slot + 1) - 1)
}

/**
 * The first and last slot of a partition. Its slots end where those of the next partition with the same range name
 * begin.
 */
export function slotsAt(
  partitions: readonly Pick<Partition, 'name' | 'partition_slot'>[],
  index: number,
): [number, number] {
  const own = partitions[index]
  let next = index + 1
  while (next < partitions.length && partitions[next]?.name !== own?.name) next++
  return [own?.partition_slot ?? 0, (partitions[next]?.partition_slot ?? slotMax + 1) - 1]
}
