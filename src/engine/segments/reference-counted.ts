import {assert} from '../../errors/assert.js'

/** Something that reads, merges and checkpoints hold at once, and that is freed when the last of them lets go. */
export abstract class ReferenceCounted {
  /** The first reference belongs to the creator. */
  #references = 1

  retain(): this {
    assert(this.#references > 0, 'what was freed is not used again')
    this.#references++
    return this
  }

  release(): void {
    assert(this.#references > 0, 'every reference is released once')
    if (--this.#references === 0) this.free()
  }

  protected abstract free(): void
}
