/**
 * Disables real clocks, timers, randomness, threads and disks for every module that is imported after this one. A run
 * that used them could not be repeated, so code that does not use `Env` instead gets an error with a stack.
 *
 * The cores and the heap that a process reports are fixed. `scrypt` and `subtle.digest`, which need threads, are
 * replaced by synchronous functions.
 */
import crypto from 'node:crypto'
import fs from 'node:fs/promises'
import {syncBuiltinESMExports} from 'node:module'
import os from 'node:os'
import timers from 'node:timers'
import timersPromises from 'node:timers/promises'

/** What the simulator itself needs: it lets other callbacks of the real process run, and measures its speed. */
export const real = {
  setImmediate: globalThis.setImmediate,
  nowMs: performance.now.bind(performance),
}

function forbidden(name: string): () => never {
  return () => {
    throw new Error(`${name} is not available in the simulator: use Env instead`)
  }
}

function forbid(target: object, path: string, names: readonly string[]): void {
  for (const name of names) Reflect.set(target, name, forbidden(`${path}${name}`))
}

const RealDate = globalThis.Date
/** A date for a given time is a pure computation, so it stays permitted. */
class PureDate extends RealDate {
  constructor(...given: readonly unknown[]) {
    if (given.length === 0) forbidden('new Date()')()
    super(...(given as [number]))
  }
}
Object.defineProperty(PureDate, 'now', {value: forbidden('Date.now')})
globalThis.Date = PureDate as DateConstructor

forbid(Math, 'Math.', ['random'])
forbid(performance, 'performance.', ['now'])
const timerNames = ['setTimeout', 'setInterval', 'setImmediate']
forbid(globalThis, '', [...timerNames, 'fetch'])
forbid(timers, 'timers.', timerNames)
forbid(timersPromises, 'timers.promises.', timerNames)
forbid(AbortSignal, 'AbortSignal.', ['timeout'])
forbid(globalThis.crypto, 'crypto.', ['getRandomValues', 'randomUUID'])
const crypted = ['randomBytes', 'randomInt', 'randomUUID', 'randomFill', 'randomFillSync', 'getRandomValues', 'pbkdf2']
forbid(crypto, 'crypto.', crypted)
forbid(
  fs,
  'fs.',
  Object.keys(fs).filter((name) => name !== 'constants'),
)

Object.assign(crypto, {
  scrypt: (
    password: string,
    salt: Uint8Array,
    bytes: number,
    ...[, done]: [unknown, (e: null, key: Buffer) => void]
  ) => {
    const key = crypto.createHash('sha512').update(password).update(salt).digest().subarray(0, bytes)
    queueMicrotask(() => done(null, key))
  },
})
Object.assign(globalThis.crypto.subtle, {
  digest: async (name: string, content: Uint8Array) => crypto.hash(name.replace('-', ''), content, 'buffer'),
})
Object.assign(os, {availableParallelism: () => 4, cpus: () => []})
Object.assign(process, {memoryUsage: () => ({heapUsed: 0, heapTotal: 0})})

syncBuiltinESMExports()
