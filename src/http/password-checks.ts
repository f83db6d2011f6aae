/**
 * Tells whether a password is right with as few hashes as possible, so that guesses cannot take the processor, the thread
 * pool, or the turn of a client that knows its password.
 *
 * - Once the process has seen the right password of an account, the hasher recalls it, and no password costs a hash.
 * - Until then, the first password for an account is hashed at once. Further ones wait in one queue, from which one is
 *   hashed at a time, with a pause after each wrong one. What looks least like a guess goes first.
 * - Requests with the same password share one hash, also if it is wrong.
 */
import {createHmac} from 'node:crypto'
import type {Env} from '../env/env.js'
import {errorCodes} from '../errors/codes.js'
import type {PasswordHasher} from '../master/accounts/password.js'
import {HttpFault} from './envelope.js'

/** The most accounts, wrong passwords and clients that are remembered, and the most passwords that wait. */
const entriesMax = 4_096
/** Three times the length of a hash, so guesses get a quarter of one thread. */
const pauseMs = 150
/** A password that has waited longer is taken for part of a flood, and goes behind the later ones. */
const recentMs = 2_000
/** A password waits longer than its request, so that the client's next attempt finds it in the queue. */
const waitMsMax = 60_000

export interface Attempt {
  readonly user: string
  readonly password: string
  /** The password in the user's record. */
  readonly stored: string
  readonly client: string
  /** Set for a password that a guesser would not know, such as the signkey. It does not wait. */
  readonly isLikely: boolean
}

interface Check {
  readonly digest: string
  readonly password: string
  readonly stored: string
  /** The client and the user. */
  readonly source: string
  readonly sinceMs: number
  /** A client that knows its password sends it again; a guesser gains nothing by that. */
  isRepeated: boolean
  readonly verdict: Promise<boolean>
  readonly resolve: (isRight: boolean) => void
  readonly reject: (error: unknown) => void
}

export class PasswordChecks {
  /** The stored passwords that have had their first check. */
  readonly #tried = new Set<string>()
  readonly #wrongDigests = new Set<string>()
  readonly #wrongBySource = new Map<string, number>()
  /** The checks that wait or run, by their digests. */
  readonly #open = new Map<string, Check>()
  /** The oldest comes first. */
  readonly #waiting = new Set<Check>()
  readonly #digestKey: Uint8Array
  #isWorking = false

  constructor(
    private readonly hasher: Pick<PasswordHasher, 'verify' | 'recall'>,
    private readonly env: Pick<Env, 'clock' | 'random'>,
  ) {
    this.#digestKey = env.random.bytes(32)
  }

  /** Throws a fault with status 503 if the password has waited too long, or too many others came after it. */
  async isRight(attempt: Attempt): Promise<boolean> {
    const {password, stored, isLikely} = attempt
    const recalled = this.hasher.recall(password, stored)
    if (recalled !== null) return recalled
    const digest = createHmac('sha256', this.#digestKey)
      .update(JSON.stringify([stored, password]))
      .digest('base64')
    if (this.#wrongDigests.has(digest)) return false
    const same = this.#open.get(digest)
    if (same !== undefined) {
      same.isRepeated = true
      return same.verdict
    }
    const check = this.#begin(attempt, digest)
    if (isLikely || !this.#tried.has(stored)) {
      withRoom(this.#tried).add(stored)
      void this.#hash(check)
    } else {
      this.#waiting.add(check)
      this.#dropOldest()
      if (!this.#isWorking) void this.#work()
    }
    return check.verdict
  }

  #begin({user, password, stored, client}: Attempt, digest: string): Check {
    let resolve: Check['resolve'] = () => {}
    let reject: Check['reject'] = () => {}
    const verdict = new Promise<boolean>((onVerdict, onError) => {
      resolve = onVerdict
      reject = onError
    }).finally(() => this.#open.delete(digest))
    const source = `${client} ${user}`
    const sinceMs = this.env.clock.nowMs()
    const check = {digest, password, stored, source, sinceMs, isRepeated: false, verdict, resolve, reject}
    this.#open.set(digest, check)
    return check
  }

  async #work(): Promise<void> {
    this.#isWorking = true
    for (let check = this.#next(); check !== null; check = this.#next()) {
      this.#waiting.delete(check)
      if (!(await this.#hash(check))) await new Promise<void>((resolve) => this.env.clock.after(pauseMs, resolve))
    }
    this.#wrongBySource.clear()
    this.#isWorking = false
  }

  /** Of the source with the fewest wrong passwords: a repeated one, else the first recent one, else the newest. */
  #next(): Check | null {
    this.#dropOldest()
    const nowMs = this.env.clock.nowMs()
    const wrong = ({source}: Check) => this.#wrongBySource.get(source) ?? 0
    let best: Check | null = null
    for (const check of this.#waiting) {
      const order =
        best === null ? -1 : wrong(check) - wrong(best) || Number(best.isRepeated) - Number(check.isRepeated)
      if (order < 0 || (order === 0 && best !== null && nowMs - best.sinceMs > recentMs)) best = check
    }
    return best
  }

  #dropOldest(): void {
    for (const check of this.#waiting) {
      if (this.#waiting.size <= entriesMax && this.env.clock.nowMs() - check.sinceMs <= waitMsMax) return
      this.#waiting.delete(check)
      check.reject(
        new HttpFault(503, errorCodes.SERVICE_UNAVAILABLE.code, 'too many logins at the same time; try again'),
      )
    }
  }

  /** Settles the check, and returns whether its password is right. */
  async #hash({digest, password, stored, source, resolve, reject}: Check): Promise<boolean> {
    try {
      const isRight = this.hasher.recall(password, stored) ?? (await this.hasher.verify(password, stored))
      if (isRight) {
        for (const other of this.#waiting)
          if (other.stored === stored && this.#waiting.delete(other)) other.resolve(false)
      } else {
        withRoom(this.#wrongDigests).add(digest)
        withRoom(this.#wrongBySource).set(source, (this.#wrongBySource.get(source) ?? 0) + 1)
      }
      resolve(isRight)
      return isRight
    } catch (thrown) {
      reject(thrown)
      return false
    }
  }
}

/** Forgets the oldest entry if there is no room for another. */
function withRoom<Entries extends Map<string, unknown> | Set<string>>(entries: Entries): Entries {
  if (entries.size >= entriesMax) entries.delete(entries.keys().next().value ?? '')
  return entries
}
