/**
 * Aliases, and how they follow their space. A transaction that points an alias at a space also rewrites the space's record, which
 * raises its revision. So a rename or deletion, which compares that revision, has seen every alias of the space.
 */

import {type Alias, standsFor} from '../../entity/alias.js'
import type {Db} from '../../entity/db.js'
import type {RequestContext} from '../../entity/request.js'
import {isBeingCreated, type Space} from '../../entity/space.js'
import {CodedError, paramError} from '../../errors/coded-error.js'
import {putRecord, type Stored, unchanged} from '../../meta/repository.js'
import {amend, asRead, type ConditionalWrite, deleting} from '../amend.js'
import {type Call, type Dependencies, findDb, findSpace, requireValidName} from '../dependencies.js'

/** Below etcd's limit of 128 operations in a transaction. */
const aliasesAtOnceMax = 120

type AccountCall = Call & Pick<RequestContext, 'account'>

/** For a confined role, the aliases of others do not exist, although their names are taken. */
function isSeen({value}: Stored<Alias>, {account}: AccountCall): boolean {
  return account?.scope?.has(value.db_name, value.space_name) !== false
}

export class Aliases {
  constructor(private readonly dependencies: Dependencies) {}

  async create(alias: Alias, call: Call): Promise<Alias> {
    requireValidName('alias', alias.name)
    return this.#put(alias, call, (existing) => {
      if (existing !== null) throw new CodedError('ALIAS_EXIST', `alias:[${alias.name}]`)
    })
  }

  async update(alias: Alias, call: AccountCall): Promise<Alias> {
    return this.#put(alias, call, (existing) => {
      if (existing === null || !isSeen(existing, call)) throw new CodedError('ALIAS_NOT_EXIST', `alias:[${alias.name}]`)
    })
  }

  async get(name: string, call: AccountCall): Promise<Alias> {
    const alias = await this.dependencies.repository.alias(name, call)
    if (alias === null || !isSeen(alias, call)) throw new CodedError('ALIAS_NOT_EXIST', `alias:[${name}]`)
    return shown(alias.value)
  }

  async list(call: AccountCall): Promise<Alias[]> {
    const {items} = await this.dependencies.repository.aliases(call)
    return items.filter((alias) => isSeen(alias, call)).map(({value}) => shown(value))
  }

  async delete(name: string, call: AccountCall): Promise<void> {
    const {repository} = this.dependencies
    await amend(repository.store, call, async () => {
      const stored = await repository.alias(name, call)
      if (stored === null || !isSeen(stored, call)) throw new CodedError('ALIAS_NOT_EXIST', `alias:[${name}]`)
      return deleting(stored)
    })
  }

  /** Returns the conditions and operations that update a space's aliases, for the transaction that renames the space. */
  async renaming(db: Db, space: Space, name: string, call: Call): Promise<ConditionalWrite> {
    const aliases = await this.#of(db, space, call)
    if (aliases.length <= aliasesAtOnceMax) return changesOf(aliases, {space_name: name})
    throw paramError(
      `space:[${space.name}] has ${aliases.length} aliases, but at most ${aliasesAtOnceMax} can follow it to a new name; delete some first`,
    )
  }

  /**
   * Binds the aliases to a space that is about to be deleted. That changes nothing while the space exists, so the
   * deletion may still fail. Returns them, or null if the space or an alias has changed since it was read.
   */
  async bind(db: Db, space: Stored<Space>, call: Call): Promise<{name: string}[] | null> {
    const {store} = this.dependencies.repository
    const aliases = await this.#of(db, space.value, call)
    for (let from = 0; from < aliases.length; from += aliasesAtOnceMax) {
      const {compare, then} = changesOf(aliases.slice(from, from + aliasesAtOnceMax), {space_id: space.value.id})
      if (!(await store.transact({compare: [unchanged(space), ...compare], then}, call)).succeeded) return null
    }
    return aliases.map(({value: {name}}) => ({name}))
  }

  /**
   * Returns the conditions and operations that give an undeleted space its aliases again, also those that were deleted
   * since. `taken` are those that stand for another space by now.
   */
  async returning(names: readonly string[], db: Db, space: Space, call: Call) {
    const {repository} = this.dependencies
    const present = new Map((await repository.aliases(call)).items.map((stored) => [stored.value.name, stored]))
    const taken = names.filter((name) => present.has(name) && present.get(name)?.value.space_id !== space.id)
    // An alias that is still bound works as it is, so only the others must fit into the transaction.
    const isStale = (name: string) => present.get(name)?.value.space_name !== space.name
    const own = names.filter((name) => !taken.includes(name))
    const written = own.length <= aliasesAtOnceMax ? own : own.filter(isStale)
    if (written.length > aliasesAtOnceMax)
      throw paramError(
        `at most ${aliasesAtOnceMax} aliases can follow a space to a new name; undelete it under its own`,
      )
    const keyOf = repository.keys.alias
    return {
      taken,
      compare: written.flatMap((name) => asRead(keyOf(name), present.get(name) ?? null)),
      then: written.map((name) => putRecord(keyOf(name), {name, db_name: db.name, space_name: space.name})),
    }
  }

  async #of(db: Db, space: Space, call: Call): Promise<readonly Stored<Alias>[]> {
    const {items} = await this.dependencies.repository.aliases(call)
    return items.filter(
      ({value}) => value.db_name === db.name && value.space_name === space.name && standsFor(value, space),
    )
  }

  async #put(wanted: Alias, call: Call, check: (existing: Stored<Alias> | null) => void): Promise<Alias> {
    const {repository} = this.dependencies
    const key = repository.keys.alias(wanted.name)
    return amend(repository.store, call, async () => {
      const db = await findDb(this.dependencies, wanted.db_name, call)
      const space = await findSpace(this.dependencies, db, wanted.space_name, call)
      // The request may name the db by its id.
      const alias = {...wanted, db_name: db.value.name}
      const stored = await repository.alias(alias.name, call)
      check(stored)
      // A creation relies on its record staying unchanged, and the space cannot be renamed or deleted until the creation has ended.
      const again = isBeingCreated(space.value) ? [] : [putRecord(space.key, space.value)]
      return {
        transaction: {compare: [unchanged(space), ...asRead(key, stored)], then: [putRecord(key, alias), ...again]},
        result: alias,
      }
    })
  }
}

function changesOf(aliases: readonly Stored<Alias>[], change: Partial<Alias>): ConditionalWrite {
  return {
    compare: aliases.map((alias) => unchanged(alias)),
    then: aliases.map(({key, value}) => putRecord(key, {...value, ...change})),
  }
}

/** Omits the keys that Vearch does not have. */
function shown({space_id: _, ...alias}: Alias): Alias {
  return alias
}
