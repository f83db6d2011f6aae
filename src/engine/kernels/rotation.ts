/**
 * A fixed pseudo-random rotation. It spreads every vector evenly over the dimensions, so that few bits for each suffice and
 * the errors of codes are those of chance, whatever the data. Index files depend on it: it must never change.
 *
 * A round flips signs, applies a Hadamard transform to the first or the last 2^k dimensions, and, if these are not all, mixes
 * the two halves of the vector (a step of Kac's walk).
 */

const ROUNDS: u32 = 3
const SIGN_BIT: i32 = 1 << 31
const SQRT_HALF: f32 = 0.70710678

/** Rotates f32 in place. Their number is a multiple of 64. */
export function rotate(vector: usize, dimensions: usize): void {
  const bytes = dimensions << 2
  const blockBytes = usize(1) << (31 - clz(bytes))
  for (let round: u32 = 0; round < ROUNDS; round++) {
    flipSigns(vector, bytes, round)
    hadamard(round & 1 ? vector + bytes - blockBytes : vector, blockBytes)
    if (blockBytes < bytes) mixHalves(vector, bytes >> 1)
  }
}

/** The sign of a dimension is the top bit of a hash of its number and the round. */
function flipSigns(vector: usize, bytes: usize, round: u32): void {
  const golden = i32x4.splat(0x9e3779b1)
  const mixer = i32x4.splat(0x85ebca6b)
  const signBit = i32x4.splat(SIGN_BIT)
  const step = i32x4.shl(golden, 2)
  let seeds = i32x4.mul(i32x4.add(i32x4(1, 2, 3, 4), i32x4.splat(round << 16)), golden)
  for (let at = vector; at < vector + bytes; at += 16) {
    const hashes = i32x4.mul(v128.xor(seeds, i32x4.shr_u(seeds, 15)), mixer)
    v128.store(at, v128.xor(v128.load(at), v128.and(hashes, signBit)))
    seeds = i32x4.add(seeds, step)
  }
}

function hadamard(block: usize, bytes: usize): void {
  const scale = f32x4.splat(1 / sqrt(f32(bytes >> 2)))
  const oddNegated = f32x4(1, -1, 1, -1)
  const upperNegated = f32x4(1, 1, -1, -1)
  for (let at = block; at < block + bytes; at += 16) {
    const ones = f32x4.mul(v128.load(at), scale)
    const twos = f32x4.add(f32x4.mul(ones, oddNegated), v128.shuffle<f32>(ones, ones, 1, 0, 3, 2))
    v128.store(at, f32x4.add(f32x4.mul(twos, upperNegated), v128.shuffle<f32>(twos, twos, 2, 3, 0, 1)))
  }
  for (let gap: usize = 16; gap < bytes; gap <<= 1) {
    for (let pair: usize = 0; pair < bytes >> 1; pair += 16) {
      const at = block + pair + (pair & (0 - gap))
      const a = v128.load(at)
      const b = v128.load(at + gap)
      v128.store(at, f32x4.add(a, b))
      v128.store(at + gap, f32x4.sub(a, b))
    }
  }
}

function mixHalves(vector: usize, halfBytes: usize): void {
  const scale = f32x4.splat(SQRT_HALF)
  for (let at = vector; at < vector + halfBytes; at += 16) {
    const a = v128.load(at)
    const b = v128.load(at + halfBytes)
    v128.store(at, f32x4.mul(f32x4.add(a, b), scale))
    v128.store(at + halfBytes, f32x4.mul(f32x4.sub(a, b), scale))
  }
}
