import type {Db} from '../../entity/db.js'
import {dbId} from '../../entity/ids.js'
import {CodedError, paramError} from '../../errors/coded-error.js'
import {absent, putRecord} from '../../meta/repository.js'
import {amend, deleting, replacing} from '../amend.js'
import {type Call, type Dependencies, findDb, requireValidName} from '../dependencies.js'
import {askServers, nextIds} from '../sequences.js'

export interface DbServersChange {
  readonly db_name: string
  readonly ip_addr: string
  /** 0 adds the server, 1 removes it. */
  readonly method: number
}

export class Databases {
  constructor(
    private readonly dependencies: Dependencies,
    private readonly limits: {readonly limitedDbNum: boolean},
  ) {}

  /**
   * One transaction writes the sequence and the db's keys: concurrent creations of one name give one db, and no id is
   * lost.
   */
  async create(name: string, call: Call): Promise<Db> {
    const {signal} = call
    requireValidName('db', name)
    const {keys, store} = this.dependencies.repository
    const {highest: held} = await askServers(this.dependencies, call)
    return amend(store, {signal}, async () => {
      const ids = await nextIds(this.dependencies, 'db', {count: 1, held}, {signal})
      if ((await store.get(keys.dbId(name), {signal})) !== null)
        throw new CodedError('DB_EXIST', `dbname ${name} already exists`)
      if (this.limits.limitedDbNum && (await store.count(keys.dbPrefix, {signal})) > 0)
        throw paramError('this cluster can have only one database, because limited_db_num is set')
      const db: Db = {id: dbId(ids.first), name}
      return {
        transaction: {
          compare: [...ids.compare, absent(keys.dbId(name))],
          then: [
            ids.put,
            {type: 'put', key: keys.dbName(db.id), value: name},
            {type: 'put', key: keys.dbId(name), value: String(db.id)},
            putRecord(keys.db(db.id), db),
          ],
        },
        result: db,
      }
    })
  }

  async get(nameOrId: string, {signal}: Call): Promise<Db> {
    return (await findDb(this.dependencies, nameOrId, {signal})).value
  }

  async list({signal}: Call): Promise<Db[]> {
    const {items} = await this.dependencies.repository.dbs({signal})
    return items.map(({value}) => value)
  }

  /**
   * Refuses a db that has spaces. The creation of a space also writes the db's record, which makes a concurrent deletion
   * retry.
   */
  async delete(nameOrId: string, {signal}: Call): Promise<void> {
    const {keys, store} = this.dependencies.repository
    await amend(store, {signal}, async () => {
      const db = await findDb(this.dependencies, nameOrId, {signal})
      const {id, name} = db.value
      if ((await store.count(keys.spacesOf(id), {signal})) > 0)
        throw new CodedError('DB_NOT_EMPTY', `db:[${name}] has spaces`)
      return deleting(db, keys.dbId(name), keys.dbName(id))
    })
  }

  /** Adds a server to those that the db is confined to, or removes it from them. */
  async changeServers(change: DbServersChange, {signal}: Call): Promise<Db> {
    const {repository} = this.dependencies
    if (change.ip_addr === '') throw paramError('ip_addr can not be empty')
    if (change.method !== 0 && change.method !== 1) throw paramError(`method:[${change.method}] should be 0 or 1`)
    return amend(repository.store, {signal}, async () => {
      const stored = await findDb(this.dependencies, change.db_name, {signal})
      const others = (stored.value.ps ?? []).filter((ip) => ip !== change.ip_addr)
      const ps = change.method === 0 ? [...others, change.ip_addr] : others
      const {ps: _, ...plain} = stored.value
      const db: Db = ps.length === 0 ? plain : {...plain, ps}
      return replacing(stored, db)
    })
  }
}
