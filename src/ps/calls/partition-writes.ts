/** The writes of a partition: each is proposed to its raft group, and has the same effect on every replica. */

import {isDeepStrictEqual} from 'node:util'
import {both, type Filter} from '../../entity/document.js'
import type {IndexSpec} from '../../entity/field.js'
import type {PartitionId} from '../../entity/ids.js'
import {isObject, jsonOrNull} from '../../entity/json.js'
import type {PartitionRole} from '../../entity/partition-change.js'
import {fieldSince, fieldsVersionOf, type Space} from '../../entity/space.js'
import type {Env} from '../../env/env.js'
import {assert} from '../../errors/assert.js'
import {CodedError, dataCorrupt, exhausted, paramError} from '../../errors/coded-error.js'
import {decodeDocuments, encodeDocuments} from '../../rpc/document-codec.js'
import type {PsRequest} from '../../rpc/ps-api.js'
import {type ItemResult, onlyIds} from '../../rpc/ps-messages.js'
import {slowdownMs} from '../repartition/transfer-account.js'
import type {OpenPartition} from '../replica/partition-opening.js'
import type {ReplicaSettings} from '../replica/replica-settings.js'
import {type Command, encodeCommand, type WriteMarks} from '../state/command.js'
import type {CommandResult} from '../state/partition-state-machine.js'
import {WriteOrder} from './write-order.js'

/** The access to a replica that its components need. */
export interface ReplicaAccess {
  readonly id: PartitionId
  readonly env: Env
  /** Throws PARTITION_IS_CLOSED or PARTITION_IS_INVALID. */
  readonly opened: () => OpenPartition
  /** Throws PARTITION_NOT_LEADER or PARTITION_NO_LEADER. */
  readonly assertLeader: () => void
}

interface WrittenPartition extends ReplicaAccess {
  readonly settings: ReplicaSettings
  /** A file of the open partition that somebody has deleted; null if there is none. */
  readonly deletedFile: () => string | null
}

type Propose = (payload: Uint8Array) => Promise<CommandResult>

/** Limits on one log entry of an update by filter. */
const updateMax = {bytes: 512 * 1024, documents: 500}
const taken = {code: 404, msg: 'this _id belongs to a document outside the filter of the key'}

export class PartitionWrites {
  readonly #order: WriteOrder<CommandResult>

  constructor(private readonly parts: WrittenPartition) {
    this.#order = new WriteOrder(() => parts.opened().replica)
  }

  /**
   * `documents` is a batch from `encodeDocuments`; the results have the same order. Errors:
   * PARTITION_RESOURCE_EXHAUSTED before the disk is full; those of the replica.
   */
  upsert(documents: Uint8Array, marks: WriteMarks = {}): Promise<readonly ItemResult[]> {
    const ids = () => decodeDocuments(documents).map(({id}) => id)
    return this.#upsert(documents, marks, (payload) => this.#order.propose(payload, ids))
  }

  /** Leaves out documents that exist with other values in the fields `keeps`. The results are in no particular order. */
  async upsertKeeping({documents, keeps, fieldsVersion}: PsRequest<'upsertKeeping'>): Promise<readonly ItemResult[]> {
    const batch = decodeDocuments(documents)
    const ids = [...new Set(batch.map(({id}) => id))]
    return this.#order.checked(ids, async (propose) => {
      const found = await this.parts.opened().reads.get(ids, {fields: keeps, vectors: []})
      const stored = new Map(found.map(({id, fields}) => [id, fields]))
      const isOwn = ({id, fields}: (typeof batch)[number]) =>
        !stored.has(id) || keeps.every((name) => stored.get(id)?.[name] === fields[name])
      const own = batch.filter(isOwn)
      const results = own.length === 0 ? [] : await this.#upsert(encodeDocuments(own), {fieldsVersion}, propose)
      return [...results, ...batch.filter((document) => !isOwn(document)).map(({id}) => ({id, ...taken}))]
    })
  }

  async #upsert(documents: Uint8Array, marks: WriteMarks, propose: Propose): Promise<readonly ItemResult[]> {
    // No await unless a measurement is due, so that requests reach the log in arrival order.
    if (this.parts.settings.mustMeasure(documents.length)) await this.parts.settings.measureDisk()
    this.#assertRoom()
    const {state} = this.parts.opened()
    this.#assertApplying()
    if (!state.takesWrites) throw replacedError(this.parts.id)
    assertSameFields(state.space, documents, marks)
    const slowMs = slowdownMs(state.transfer.waiting)
    if (slowMs > 0) await this.parts.env.clock.sleep(slowMs)
    const result = await propose(state.upsertCommand(documents, marks))
    if (result.kind === 'refused') throw replacedError(this.parts.id)
    assert(result.kind === 'upserted', 'an upsert answers for its items')
    return result.items
  }

  /** Returns the ids that existed. */
  async delete(ids: readonly string[]): Promise<readonly string[]> {
    if (!ids.every((id) => typeof id === 'string'))
      throw new CodedError('RPC_PARAM_ERROR', 'document ids must be strings')
    return this.#delete(ids, (payload) => this.#order.propose(payload, () => ids))
  }

  async #delete(ids: readonly string[], propose: Propose): Promise<readonly string[]> {
    if (!this.parts.opened().state.takesWrites) throw replacedError(this.parts.id)
    this.#assertApplying()
    const result = await propose(encodeCommand({kind: 'delete', ids}))
    if (result.kind === 'refused') throw replacedError(this.parts.id)
    assert(result.kind === 'deleted', 'a delete answers with ids')
    return result.ids
  }

  /**
   * The leader finds the ids first and then proposes them, so that the log entry has the same effect on every replica.
   * `more` says whether the filter matched further documents.
   */
  async deleteByFilter(request: PsRequest<'deleteByFilter'>): Promise<{deleted: readonly string[]; more: boolean}> {
    const {filter, limit, bytesMax} = request
    const {reads, index} = await this.#currentReads()
    const found = await reads.query({filter, offset: 0, limit: limit + 1, bytesMax, projection: onlyIds})
    const deleted = await this.#writeMatching(found.slice(0, limit), filter, index, (ids, propose) =>
      this.#delete(ids, propose),
    )
    return {deleted, more: found.length > limit}
  }

  /** Sets fields of the next documents that match. Those that have the values already are skipped, so a repeated request gets further. */
  async updateByFilter({filter, from, to, changes, fieldsVersion}: PsRequest<'updateByFilter'>) {
    const [{fields} = {fields: {}}] = decodeDocuments(changes)
    const limit = Math.min(updateMax.documents, Math.ceil(updateMax.bytes / changes.length))
    const projection = {fields: Object.keys(fields), vectors: []}
    const {reads, index} = await this.#currentReads()
    const {documents, ...position} = await reads.page({filter, from, to, limit, projection})
    const differing = documents.filter((document) => !isDeepStrictEqual(document.fields, fields))
    const results = await this.#writeMatching(differing, filter, index, (ids, propose) => {
      const batch = encodeDocuments(ids.map((id) => ({id, fields, vectors: {}})))
      return this.#upsert(batch, {fieldsVersion, isUpdate: true}, propose)
    })
    return {updated: results.filter(({code}) => code === 0).length, ...position}
  }

  /** Writes those of the documents that match the filter at the write's place in the log. They were found after the entry `index`. */
  async #writeMatching<Result>(
    found: readonly {readonly id: string}[],
    filter: Filter,
    index: number,
    write: (ids: readonly string[], propose: Propose) => Promise<readonly Result[]>,
  ): Promise<readonly Result[]> {
    if (found.length === 0) return []
    // Its errors say more than those of a read barrier that cannot end.
    this.#assertApplying()
    const ids = found.map(({id}) => id)
    return this.#order.checked(ids, async (propose) => {
      const {state, reads} = this.parts.opened()
      if (state.changedIndex <= index) return write(ids, propose)
      const own = both(filter, {field: '_id', operator: 'IN', value: ids})
      const matching = await reads.query({filter: own, offset: 0, limit: ids.length, projection: onlyIds})
      const left = matching.map(({id}) => id)
      return left.length === 0 ? [] : write(left, propose)
    })
  }

  async #currentReads() {
    this.parts.assertLeader()
    const {state, reads, replica} = this.parts.opened()
    // During the log replay after a start, a filter would match stale versions of the documents.
    if (!replica.hasCaughtUp) await replica.readBarrier()
    if (!state.takesWrites) throw replacedError(this.parts.id)
    return {reads, index: state.appliedIndex}
  }

  async updateSpace(space: Space): Promise<void> {
    const present = this.parts.opened().state.space
    const names = ({space_properties}: Space) => Object.keys(space_properties).sort().join()
    if (fieldsVersionOf(space) === fieldsVersionOf(present) && names(space) !== names(present))
      throw paramError('fields of a space can not be added or removed')
    await this.#propose({kind: 'updateSpace', space})
  }

  /** Errors: those of `updateSpace`. */
  async followSpace(space: Space): Promise<PartitionRole> {
    await this.updateSpace(space)
    return this.parts.opened().state.transfer.role
  }

  /** Errors: GUARD_FAILED if this copy is stale, or if the partition is not the target of a repartitioning. */
  async takeDocuments({source, since, until, documents, gone}: PsRequest<'takeDocuments'>): Promise<void> {
    if (this.parts.settings.mustMeasure(documents.length)) await this.parts.settings.measureDisk()
    // An operator's mark is against new documents, and these exist already.
    if (this.parts.settings.isOutOfResources) this.#assertRoom()
    // Validates the batch before it is proposed: every entry in the log must be decodable.
    decodeDocuments(documents)
    const fieldsVersion = fieldsVersionOf(this.parts.opened().state.space)
    const result = await this.#propose({kind: 'take', source, since, until, documents, gone, fieldsVersion})
    if (result.kind !== 'refused') return
    const detail = `partition ${this.parts.id} does not take these documents of partition ${source}`
    throw new CodedError('GUARD_FAILED', detail, {retryable: true})
  }

  async changeIndexes(space: Space, add: readonly IndexSpec[], remove: readonly string[]): Promise<void> {
    await this.#propose({kind: 'changeIndexes', space, add, remove})
  }

  #assertRoom(): void {
    if (!this.parts.settings.exhausted) return
    throw exhausted(`partition ${this.parts.id} resource exhausted`)
  }

  async #propose(command: Command): Promise<CommandResult> {
    const {replica} = this.parts.opened()
    this.#assertApplying()
    return replica.propose(encodeCommand(command))
  }

  /**
   * Refuses writes that could not be applied. While the engine waits for disk space, the log would still accept writes, and they
   * would never be answered. An engine whose files were deleted stays readable until it has to open a new file, so a write could
   * destroy what may be the last copy.
   */
  #assertApplying(): void {
    const deleted = this.parts.deletedFile()
    if (deleted !== null) {
      throw dataCorrupt(`partition ${this.parts.id} can only be read, because ${deleted} was deleted`)
    }
    const {room, confirmation} = this.parts.opened()
    confirmation.assertPossible(`partition ${this.parts.id}`)
    if (!room.isHolding) return
    throw exhausted(`partition ${this.parts.id}: the disk is full`)
  }
}

/** Routers recognise it by `replaced`, and retry once they know the new partitions. */
export function replacedError(id: PartitionId): CodedError {
  return new CodedError('PARTITION_IS_CLOSED', `partition ${id} is being replaced by others`, {
    retryable: true,
    facts: {replaced: true},
  })
}

/**
 * A log entry is applied without the fields that were added after its `fieldsVersion` (`DocumentShape.current`). So a write from
 * a lagging router is refused if it has a value for one of them, also as a key of the dynamic field.
 */
function assertSameFields(space: Space, documents: Uint8Array, {fieldsVersion}: WriteMarks): void {
  if ((fieldsVersion ?? 0) === fieldsVersionOf(space)) return
  if (fieldsVersion === undefined)
    throw paramError('the fields of this space were changed, which this router does not know how to follow; update it')
  const dynamic = space.fields.find((field) => field.dynamic)
  const names = decodeDocuments(documents).flatMap(({fields, vectors}) => {
    const gathered = dynamic && jsonOrNull(String(fields[dynamic.name] ?? null))
    return Object.keys({...fields, ...vectors, ...(isObject(gathered) ? gathered : {})})
  })
  const added = names.find((name) => fieldSince(space, name) > fieldsVersion)
  if (added !== undefined)
    throw paramError(`the router did not know yet that field:[${added}] was added; repeat the write`)
}
