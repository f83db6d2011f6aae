/** Brings a deleted space or date range back, or purges it, on request. */
import type {Db} from '../../../entity/db.js'
import type {DeletionRecord} from '../../../entity/deletion.js'
import {everyPartition, inDb, partitionChangeUnderWay, withPartitions} from '../../../entity/partition-change.js'
import {inOrder, newRangesFault, rangeParts} from '../../../entity/partition-rule.js'
import type {PartitionRange, Space} from '../../../entity/space.js'
import {CodedError, paramError, refused} from '../../../errors/coded-error.js'
import {absent, putRecord, type Stored, unchanged} from '../../../meta/repository.js'
import {amend, type ConditionalWrite} from '../../amend.js'
import {
  type Call,
  type Dependencies,
  findDb,
  findDbName,
  findSpace,
  requireValidName,
  spaceOrNull,
} from '../../dependencies.js'
import type {Aliases} from '../aliases.js'
import {replicasOf} from '../space-removal.js'
import type {Deletions} from './deletions.js'

/** Names the newest deletion of a space, or of one of its ranges. */
export interface DeletedName {
  readonly db: string
  readonly space: string
  readonly range?: string | undefined
  /** Chooses among deleted spaces of one name. */
  readonly id?: number | undefined
}

export interface Undeleted {
  readonly space_name: string
  readonly partitions: readonly number[]
  /** Aliases that stand for another space by now, and stay so. */
  readonly aliases_taken: readonly string[]
  /** Only for a range. */
  readonly warning?: string
}

type Restoration = ConditionalWrite & {space: Space; taken: readonly string[]}

const idsTwice = 'documents written while the range was dropped stay in the next range, so an id can exist twice'

const pollMs = 100
/** The answer is sent this long before the request's deadline. */
const answerMs = 500

export class Undeletion {
  constructor(
    private readonly dependencies: Dependencies,
    private readonly deletions: Deletions,
    private readonly aliases: Aliases,
  ) {}

  async purge(named: DeletedName, call: Call): Promise<void> {
    const {value} = await this.#find(named, call)
    if (!(await this.deletions.purge(value.space, 'on request', call))) throw notKept(named)
  }

  /** Resolves when every partition serves. Errors: SPACE_NOT_EXIST, SPACE_EXIST, GUARD_FAILED; TIMEOUT with outcome `unknown`. */
  async undelete(named: DeletedName, newName: string | undefined, call: Call): Promise<Undeleted> {
    const {repository, log} = this.dependencies
    if (newName !== undefined && named.range !== undefined) throw paramError('a range comes back under its own name')
    const {deletion, space, taken} = await amend(repository.store, call, async () => {
      const stored = await this.#find(named, call)
      const {space: was, range, changes, pending} = stored.value
      const obstacle = pending.length === 0 ? null : await this.deletions.follow(was, call)
      if (obstacle?.errorName === 'METHOD_NOT_IMPLEMENT')
        throw refused(
          'one of its servers runs an earlier version, which can not undelete; update all partition servers first',
        )
      const db = await findDb(this.dependencies, named.db, call)
      const {compare, then, space, taken} = await (range === undefined
        ? this.#space(stored.value, db, newName ?? was.name, call)
        : this.#range(was, range, await findSpace(this.dependencies, db, named.space, call)))
      const {id: db_id} = db.value
      const deletion: DeletionRecord = {
        ...stored.value,
        space: {...was, db_id},
        changes: changes.map((change) => ({...change, db_id})),
        pending: replicasOf(everyPartition(was), changes),
        returning: was.partitions.map(({id}) => id),
      }
      const transaction = {compare: [unchanged(stored), ...compare], then: [putRecord(stored.key, deletion), ...then]}
      return {transaction, result: {deletion, space, taken}}
    })
    log.info('master.deletion.undone', {space: space.name, id: space.id, range: named.range})
    await this.#whenServing(deletion.space, call)
    const undeleted = {space_name: space.name, partitions: deletion.returning ?? [], aliases_taken: taken}
    return named.range === undefined ? undeleted : {...undeleted, warning: idsTwice}
  }

  async #find(named: DeletedName, call: Call): Promise<Stored<DeletionRecord>> {
    // A range belongs to the space that has the name now, whatever its name was.
    const owner = named.range === undefined ? null : await findSpace(this.dependencies, named.db, named.space, call)
    const dbName = await findDbName(this.dependencies, named.db, call)
    const found = (await this.deletions.kept(call)).findLast(({value: {db_name, space, range}}) => {
      if (range?.name !== named.range || space.id !== (named.id ?? space.id)) return false
      return owner === null ? db_name === dbName && space.name === named.space : space.id === owner.value.id
    })
    if (found === undefined) throw notKept(named)
    return found
  }

  /** The db may be a new one with the name of the former. */
  async #space(deletion: DeletionRecord, db: Stored<Db>, name: string, call: Call): Promise<Restoration> {
    const {keys} = this.dependencies.repository
    const {space: was, config, aliases} = deletion
    const {id: db_id, name: dbName} = db.value
    if (name !== was.name) requireValidName('space', name)
    if ((await spaceOrNull(this.dependencies, db.value, name, call)) !== null)
      throw new CodedError(
        'SPACE_EXIST',
        `db:[${dbName}] space:[${name}] already exists; undelete it under another name`,
      )
    const space = {...inDb(was, db_id), name, version: was.version + 1}
    const names = aliases.map((alias) => alias.name)
    const {compare, then, taken} = await this.aliases.returning(names, db.value, space, call)
    const key = keys.space(db_id, space.id)
    const configured = config === undefined ? [] : [putRecord(keys.spaceConfig(db_id, space.id), {...config, db_id})]
    // As in a creation, the db's record guards the name, and against a deletion of the db.
    return {
      ...{space, taken, compare: [unchanged(db), absent(key), ...compare]},
      then: [putRecord(db.key, db.value), putRecord(key, space), ...configured, ...then],
    }
  }

  #range(was: Space, range: PartitionRange, stored: Stored<Space>): Restoration {
    const {partition_rule: rule, partition_num, partitions, name, version} = stored.value
    const cannotReturn = (why: string) => refused(`range [${range.name}] can not return to space:[${name}]: ${why}`)
    if (rule === undefined || partition_num !== was.partition_num || partitionChangeUnderWay(stored.value) !== null)
      throw cannotReturn('its partitions were changed since, or are being changed')
    const fault = newRangesFault(rule, [range], partition_num)
    // Without a purge, a range of the same name would be the latest deletion, and would return instead.
    const purge = rule.ranges.some(({name}) => name === range.name) ? ' with --purge, after you have exported it' : ''
    if (fault !== null) throw cannotReturn(`${fault}; drop the range that is in its way${purge}`)
    const ranges = inOrder([...rule.ranges, range])
    // If a range that was added since has some of its dates, their documents would return to the wrong range. Such a range
    // has higher partition ids. A range with lower ids is an older neighbour that was undeleted first, and is no obstacle.
    const parts = rangeParts(range.name, was.partition_rule ?? rule, {...rule, ranges}).map((part) => part.name)
    const newer = partitions.find((one) => parts.includes(one.name) && was.partitions.every(({id}) => id < one.id))
    if (newer !== undefined)
      throw cannotReturn(`the newer range [${newer.name}] has some of its dates; drop that first`)
    const returned = inDb(was, stored.value.db_id).partitions
    const space = {
      ...withPartitions(stored.value, [...partitions, ...returned], {...rule, ranges}),
      version: version + 1,
    }
    return {space, taken: [], compare: [unchanged(stored)], then: [putRecord(stored.key, space)]}
  }

  async #whenServing(was: Space, call: Call): Promise<void> {
    const {repository, clock} = this.dependencies
    const early = {signal: call.signal, remainingMs: () => Math.max(1, call.remainingMs() - answerMs)}
    for (;;) {
      const obstacle = await this.deletions.follow(was, early)
      const stored = await repository.record<DeletionRecord>(repository.keys.deletion(was.id, was.version), call)
      const silent = stored?.value.returning ?? []
      if (silent.length === 0) return
      if (early.remainingMs() <= 2 * pollMs) {
        const why = obstacle === null ? '' : `: ${obstacle.message}`
        const detail = `it is undeleted, but partitions [${silent}] do not serve yet${why}; the masters go on`
        throw new CodedError('TIMEOUT', `${detail}, and vearchctl doctor says what is missing`, {outcome: 'unknown'})
      }
      await clock.sleep(pollMs, call.signal)
    }
  }
}

function notKept({db, space, range}: DeletedName): CodedError {
  const what = `${range === undefined ? '' : `range [${range}] of `}db:[${db}] space:[${space}]`
  return new CodedError('SPACE_NOT_EXIST', `${what} is not among the deleted; its grace period may have ended`)
}
