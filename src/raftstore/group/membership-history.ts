/** The memberships in force from the applied index on; a checkpoint stores the one at its index. */
import {assert} from '../../errors/assert.js'
import type {Entry} from '../../raft/entry.js'
import type {Membership} from '../../raft/membership.js'

interface MembershipChangeAt {
  readonly index: number
  readonly membership: Membership
}

export class MembershipHistory {
  #known: readonly MembershipChangeAt[]

  constructor(first: MembershipChangeAt) {
    this.#known = [first]
  }

  add(entries: readonly Entry[]): void {
    const changes = entries.filter((entry) => entry.kind === 'membership')
    if (changes.length > 0) this.#known = [...this.#known, ...changes]
  }

  /** Returns the membership in force at `index`, which must not be below an index that was passed before. */
  at(index: number): Membership {
    const from = this.#known.findLastIndex((change) => change.index <= index)
    this.#known = this.#known.slice(Math.max(0, from))
    const [inForce] = this.#known
    assert(inForce !== undefined, 'some membership is in force')
    return inForce.membership
  }
}
