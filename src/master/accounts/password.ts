/**
 * Stored passwords: `scrypt$N$r$p$salt$hash`, salt and hash in base64.
 *
 * A value without that prefix is plain text that Vearch stored; it is still accepted. One hash takes about 50 ms and 16
 * MiB of memory on a thread that disk calls share. So only a few are computed at once, and requests beyond a limited
 * queue are refused.
 */
import {Buffer} from 'node:buffer'
import {createHash, createHmac, type ScryptOptions, scrypt, timingSafeEqual} from 'node:crypto'
import {promisify} from 'node:util'
import type {Random} from '../../env/random.js'
import {Pool} from '../../env/tasks/pool.js'

const cost = {N: 16_384, r: 8, p: 1}
const saltBytes = 16
const hashBytes = 32
/** Limits on the cost that a stored record can demand. */
const memoryBytesMax = 64 * 1024 * 1024
const passMax = 16
const recalledMax = 4_096

const scryptAsync = promisify<string, Buffer, number, ScryptOptions, Buffer>(scrypt)

/** An in-memory cache from each stored hash that any role of this process has created or verified to a fast digest of its password. */
const recalled = new Map<string, Buffer>()

export class PasswordHasher {
  readonly #pool = new Pool('logins', {running: 2, waiting: 256})

  constructor(private readonly random: Random) {}

  async hash(password: string): Promise<string> {
    const salt = Buffer.from(this.random.bytes(saltBytes))
    const hash = await this.#derive(password, salt, cost, hashBytes)
    const stored = ['scrypt', cost.N, cost.r, cost.p, salt.toString('base64'), hash.toString('base64')].join('$')
    remember(password, stored)
    return stored
  }

  async verify(password: string, stored: string): Promise<boolean> {
    const parsed = parseHash(stored)
    if (parsed === null) return equalInConstantTime(password, stored)
    const hash = await this.#derive(password, parsed.salt, parsed.cost, parsed.hash.length)
    const isRight = timingSafeEqual(hash, parsed.hash)
    if (isRight) remember(password, stored)
    return isRight
  }

  /** Returns the result of `verify` if that needs no scrypt, because the right password is cached or is plain text; otherwise null. */
  recall(password: string, stored: string): boolean | null {
    const right = recalled.get(stored)
    if (right !== undefined) return timingSafeEqual(right, fastDigest(password, stored))
    return parseHash(stored) === null ? equalInConstantTime(password, stored) : null
  }

  #derive(password: string, salt: Buffer, options: ScryptOptions, bytes: number): Promise<Buffer> {
    return this.#pool.run(() => scryptAsync(password, salt, bytes, {...options, maxmem: 2 * memoryBytesMax}))
  }
}

function remember(password: string, stored: string): void {
  if (recalled.size >= recalledMax) recalled.delete(recalled.keys().next().value ?? '')
  recalled.set(stored, fastDigest(password, stored))
}

function fastDigest(password: string, stored: string): Buffer {
  return createHmac('sha256', stored).update(password).digest()
}

export function isHashed(stored: string): boolean {
  return parseHash(stored) !== null
}

/** Null if the text is not such a hash, which means that it is a plain password. */
function parseHash(stored: string) {
  const match = /^scrypt\$(\d+)\$(\d+)\$(\d+)\$([A-Za-z0-9+/]+=*)\$([A-Za-z0-9+/]+=*)$/.exec(stored)
  if (match === null) return null
  const [, N = '', r = '', p = '', salt = '', hash = ''] = match
  const parsed = {N: Number(N), r: Number(r), p: Number(p)}
  const isPowerOfTwo = parsed.N > 1 && Number.isInteger(Math.log2(parsed.N))
  if (!isPowerOfTwo || parsed.r < 1 || parsed.p < 1 || parsed.p > passMax) return null
  if (128 * parsed.N * parsed.r > memoryBytesMax) return null
  return {cost: parsed, salt: Buffer.from(salt, 'base64'), hash: Buffer.from(hash, 'base64')}
}

/** A constant-time comparison, which reveals neither where two secrets differ nor their lengths. */
export function equalInConstantTime(left: string, right: string): boolean {
  const digest = (text: string) => createHash('sha256').update(text).digest()
  return timingSafeEqual(digest(left), digest(right))
}
