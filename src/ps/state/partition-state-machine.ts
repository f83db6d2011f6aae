/**
 * A partition as a state machine: documents in an engine, which only the commands of the log change.
 *
 * - The state consists of the `StateImage` and the engine's documents; the same commands give the same state on every
 *   replica.
 * - A new document gets the next docid, counted from 0, and docids are never reused. An update keeps the docid; a
 *   delete only frees the document's id.
 * - Consecutive upserts are written to the engine together: at most `writeBatchMax` documents at a time, with one
 *   version of each id. Before a batch, the engine and the disk must have room. After it the event loop gets a turn, so
 *   that heartbeats and reads continue.
 * - An update reads only the parts of the old document that it does not contain itself. A complete document needs no
 *   read.
 */
import {type ReplicaEngine, writeBatchMax} from '../../engine/engine.js'
import type {Document, StoredDocument} from '../../entity/document.js'
import type {PartitionId} from '../../entity/ids.js'
import {fieldsVersionOf, type Space} from '../../entity/space.js'
import {nextTurn} from '../../env/clock.js'
import type {Env} from '../../env/env.js'
import {threadShare} from '../../env/tasks/thread-share.js'
import {Turns} from '../../env/tasks/turns.js'
import {assert} from '../../errors/assert.js'
import {CodedError} from '../../errors/coded-error.js'
import type {LogEntry} from '../../raftstore/log.js'
import type {AppliedState, StateMachine} from '../../raftstore/state-machine.js'
import {isLargeWrite} from '../../rpc/call-cost.js'
import {decodeDocuments} from '../../rpc/document-codec.js'
import type {ItemResult} from '../../rpc/ps-messages.js'
import {type Behind, TransferAccount, type TransferImage} from '../repartition/transfer-account.js'
import {type Command, decodeCommand, encodeCommand, type WriteMarks} from './command.js'
import {DocumentShape, type LoggedDocument, updated} from './document-shape.js'
import {writeParts} from './write-parts.js'

/** The WAL write, the flush and the garbage collection take several times as long as applying, on cores that small requests need. */
const writePauseFactor = 20

export type CommandResult =
  /** One result for each document, in the order of the batch. */
  | {readonly kind: 'upserted'; readonly items: readonly ItemResult[]}
  /** The ids that existed. */
  | {readonly kind: 'deleted'; readonly ids: readonly string[]}
  | {readonly kind: 'done'}
  /** The partition's role in a repartitioning, as a source or a target, does not allow the command. */
  | {readonly kind: 'refused'}

/** The part of the state that is not in the engine. */
export interface StateImage {
  readonly appliedIndex: number
  readonly nextDocid: number
  readonly space: Space
  /** Present while the partitions of the space change. */
  readonly transfer?: TransferImage
  /** Present until the replica has applied a record of the space that is as new as `space`. */
  readonly behind?: Behind
}

/** An image as it is stored, with its position in the group's log and the number of documents in the engine. */
export interface SavedImage extends StateImage, AppliedState {
  /** The number of documents, used to detect engine files that belong to another image. */
  readonly documents: number
}

type Batch = readonly LoggedDocument[]
type OtherCommand = Exclude<Command, {kind: 'upsert'}>

/** Vearch's result for a document that lacks a vector or does not fit its space. */
const unfit = {code: 404, msg: 'internal_error:add doc failed, err code -3'}

export class PartitionStateMachine implements StateMachine<CommandResult> {
  readonly #turns = new Turns()
  /** Batches that were decoded before they were proposed, by the payload of their entry. */
  readonly #decoded = new WeakMap<Uint8Array, Batch>()
  #image: Omit<StateImage, 'nextDocid'>
  #nextDocid: number
  #shape: DocumentShape
  readonly transfer: TransferAccount
  #changedIndex: number
  #changedAtMs: number
  #visibleIndex: number
  #appliedBytes = 0
  #appliedDocuments = 0
  /**
   * Whether the entries that are being applied have a large batch that this replica proposed. Only such writes count as
   * large work, because a leader can delay its next large upsert, while a follower cannot delay what its leader sends.
   */
  #isOwnLargeWrite = false
  #failure: Error | null = null

  constructor(
    readonly engine: ReplicaEngine,
    image: StateImage,
    /** Writes a changed space durably to its human-readable file. */
    private readonly saveSpace: (space: Space) => Promise<void>,
    private readonly env: Pick<Env, 'clock' | 'failpoints'>,
    /** Resolves when the disk has room, and `prepare` has succeeded. */
    private readonly whenRoom: (prepare: () => Promise<void>) => Promise<void>,
    /** Without an id, the partition takes no part in repartitioning. */
    id: PartitionId | null = null,
  ) {
    const {transfer, behind, nextDocid, ...rest} = image
    this.#image = rest
    this.#nextDocid = nextDocid
    this.transfer = new TransferAccount(
      id,
      image.space,
      transfer,
      behind ?? (image.appliedIndex === 0 ? {version: 0, taken: []} : null),
    )
    this.#changedIndex = image.appliedIndex
    this.#changedAtMs = env.clock.nowMs()
    this.#visibleIndex = image.appliedIndex
    this.#shape = new DocumentShape(image.space)
  }

  get appliedIndex(): number {
    return this.#image.appliedIndex
  }

  /** The last entry whose effects a read may see. While a batch is being applied, a read may see all of it. */
  get visibleIndex(): number {
    return this.#visibleIndex
  }

  /** Index of the last entry that was a command, or the applied index at which this object began. */
  get changedIndex(): number {
    return this.#changedIndex
  }

  /** The time at which the last command was applied, or at which this object was created. */
  get changedAtMs(): number {
    return this.#changedAtMs
  }

  get nextDocid(): number {
    return this.#nextDocid
  }

  get space(): Space {
    return this.#image.space
  }

  /** Whether clients may change documents here. */
  get takesWrites(): boolean {
    return this.transfer.role === 'serving' || this.transfer.role === 'copied'
  }

  get shape(): DocumentShape {
    return this.#shape
  }

  /** Size of all commands that were applied since this object was created. */
  get appliedBytes(): number {
    return this.#appliedBytes
  }

  /** The number of documents that those commands have written or deleted. */
  get appliedDocuments(): number {
    return this.#appliedDocuments
  }

  /**
   * The exception that interrupted an apply, or what is wrong with the engine or its files. The state must then be
   * restored from a checkpoint and the log.
   */
  get failure(): Error | null {
    return this.engine.failure ?? this.#failure
  }

  /** Marks the state as failed, because the engine's files cannot be trusted. */
  fail(failure: Error): void {
    this.#failure ??= failure
  }

  /**
   * Returns the command for these documents. Throws if they cannot be decoded, because everything in the log must stay
   * readable.
   */
  upsertCommand(documents: Uint8Array, marks: WriteMarks = {}): Uint8Array {
    const read = decodeDocuments(documents)
    const payload = encodeCommand({kind: 'upsert', documents, ...marks})
    this.#decoded.set(payload, read)
    return payload
  }

  apply(entries: readonly LogEntry[]): Promise<readonly CommandResult[]> {
    return this.#turns.run(async () => {
      try {
        return await this.#applyAll(entries)
      } catch (thrown) {
        this.fail(thrown instanceof Error ? thrown : new Error(String(thrown)))
        throw thrown
      }
    })
  }

  async #applyAll(entries: readonly LogEntry[]): Promise<readonly CommandResult[]> {
    if (this.failure !== null) throw this.failure
    await this.env.failpoints.hit('apply.before')
    let appliedIndex = this.appliedIndex
    this.#visibleIndex = appliedIndex + entries.length
    this.#isOwnLargeWrite = entries.some(({payload}) => isLargeWrite(this.#decoded.get(payload)?.length ?? 0))
    for (const entry of entries) {
      assert(entry.index === appliedIndex + 1, `entry ${entry.index} follows ${appliedIndex}`)
      this.#appliedBytes += entry.payload.length
      appliedIndex = entry.index
      if (entry.payload.length > 0) this.#changedIndex = appliedIndex
    }
    const results: CommandResult[] = []
    for (const step of this.#stepsOf(entries)) {
      if (Array.isArray(step)) results.push(...(await this.#upsert(step)))
      else results.push(await this.#run(step))
    }
    if (this.#changedIndex > this.appliedIndex) this.#changedAtMs = this.env.clock.nowMs()
    this.#image = {...this.#image, appliedIndex}
    await this.env.failpoints.hit('apply.after')
    return results
  }

  /**
   * Runs `task` while no entry is being applied, so that the image and the engine match. A stored image also needs
   * `transfer.stored`. Errors: PARTITION_IS_INVALID if the state has failed.
   */
  whilePaused<T>(task: (image: StateImage) => Promise<T>): Promise<T> {
    return this.#turns.run(async () => {
      if (this.failure !== null) throw new CodedError('PARTITION_IS_INVALID', this.failure.message, {retryable: true})
      return task({...this.#image, nextDocid: this.#nextDocid})
    })
  }

  /** Yields the commands in order. Consecutive small upserts are batched, so that they share one turn of the event loop. */
  *#stepsOf(entries: readonly LogEntry[]): Generator<OtherCommand | Batch[]> {
    let batches: Batch[] = []
    let documents = 0
    for (const {payload} of entries) {
      const command = decodeCommand(payload)
      if (command.kind !== 'upsert' || documents >= writeBatchMax) {
        if (batches.length > 0) yield batches
        ;[batches, documents] = [[], 0]
      }
      if (command.kind === 'upsert') {
        const batch = this.#decoded.get(payload) ?? decodeDocuments(command.documents)
        // The log keeps the payload for long, and the garbage collector would copy its documents meanwhile.
        this.#decoded.delete(payload)
        batches.push(this.#shape.current(batch, command))
        documents += batch.length
      } else yield command
    }
    if (batches.length > 0) yield batches
  }

  #run(command: OtherCommand): Promise<CommandResult> {
    switch (command.kind) {
      case 'noop':
        return Promise.resolve({kind: 'done'})
      case 'delete':
        return this.#delete([...new Set(command.ids)])
      case 'updateSpace':
        return this.#install(command.space)
      case 'changeIndexes':
        return this.#changeIndexes(command)
      case 'take':
        return this.#take(command)
      case 'copied':
        this.transfer.forget(command.id, command.position)
        return Promise.resolve({kind: 'done'})
    }
  }

  /** Returns one result for each batch. */
  async #upsert(batches: readonly Batch[]): Promise<CommandResult[]> {
    if (!this.takesWrites) return batches.map(() => ({kind: 'refused'}))
    const documents = batches.flat()
    this.transfer.note(documents.map(({id}) => id))
    const items: ItemResult[] = []
    for (let from = 0; from < documents.length; from += writeBatchMax) {
      await this.#write(() => {
        const {results, written} = this.#merge(documents.slice(from, from + writeBatchMax))
        items.push(...results)
        return written
      })
    }
    return batches.map(({length}) => ({kind: 'upserted', items: items.splice(0, length)}))
  }

  /** Returns the result of each document, and the complete merged document for each id. */
  #merge(documents: Batch): {results: ItemResult[]; written: Iterable<StoredDocument>} {
    const docids = this.engine.docids(documents.map(({id}) => id))
    const before = this.#fetchLacking(documents.filter(({id}) => docids.has(id)))
    const written = new Map<string, StoredDocument>()
    const results = documents.map((document) => {
      const {id} = document
      if (!this.#shape.fits(document)) return {id, ...unfit}
      const present = written.get(id) ?? before.get(id)
      if (present !== undefined) {
        written.set(id, updated(present, document))
        return {id, code: 0}
      }
      const docid = docids.get(id)
      if (docid === undefined && document.isUpdate) return {id, code: unfit.code, msg: 'document_not_exist'}
      const missing = docid === undefined ? this.#shape.neededVectors(document) : []
      if (missing.length > 0) return {id, ...unfit, msg: `${unfit.msg}: a new document needs ${missing.join(', ')}`}
      written.set(id, this.#shape.complete(document, docid ?? this.#nextDocid++))
      return {id, code: 0}
    })
    return {results, written: written.values()}
  }

  /** Returns the stored versions of the documents that are incomplete. */
  #fetchLacking(documents: readonly Document[]): ReadonlyMap<string, StoredDocument> {
    const withVectors: string[] = []
    const withoutVectors: string[] = []
    const vectors = new Set<string>()
    for (const document of documents) {
      const missing = this.#shape.missingVectors(document)
      for (const name of missing) vectors.add(name)
      if (missing.length > 0) withVectors.push(document.id)
      else if (!this.#shape.hasEveryScalar(document)) withoutVectors.push(document.id)
    }
    return new Map([
      ...(withoutVectors.length > 0 ? this.engine.fetch(withoutVectors, {fields: 'all', vectors: []}) : []),
      ...(withVectors.length > 0 ? this.engine.fetch(withVectors, {fields: 'all', vectors: [...vectors]}) : []),
    ])
  }

  async #delete(ids: readonly string[]): Promise<CommandResult> {
    if (!this.takesWrites) return {kind: 'refused'}
    this.transfer.note(ids)
    return {kind: 'deleted', ids: await this.#deleteExisting(ids)}
  }

  /** Stores documents copied from a partition that this one replaces. They are complete, so they overwrite older versions. */
  async #take({
    source,
    since,
    until,
    documents,
    gone,
    fieldsVersion,
  }: Extract<Command, {kind: 'take'}>): Promise<CommandResult> {
    if (!this.transfer.take(source, since, until)) return {kind: 'refused'}
    await this.#deleteExisting(gone)
    const taken = this.#shape.current(decodeDocuments(documents), {fieldsVersion})
    for (let from = 0; from < taken.length; from += writeBatchMax) {
      const some = new Map(taken.slice(from, from + writeBatchMax).map((document) => [document.id, document]))
      await this.#write(() => {
        const docids = this.engine.docids([...some.keys()])
        return [...some].map(([id, document]) => this.#shape.complete(document, docids.get(id) ?? this.#nextDocid++))
      })
    }
    return {kind: 'done'}
  }

  async #deleteExisting(ids: readonly string[]): Promise<readonly string[]> {
    this.#appliedDocuments += ids.length
    const deleted: string[] = []
    for (let from = 0; from < ids.length; from += writeBatchMax) {
      if (from > 0) await nextTurn(this.env.clock)
      const existing = [...this.engine.docids(ids.slice(from, from + writeBatchMax)).keys()]
      const count = this.engine.delete(existing)
      assert(count === existing.length, 'an engine deletes what it said it has')
      deleted.push(...existing)
    }
    return deleted
  }

  async #changeIndexes(change: Extract<Command, {kind: 'changeIndexes'}>): Promise<CommandResult> {
    if (fieldsVersionOf(change.space) !== fieldsVersionOf(this.space)) return this.#install(change.space)
    this.engine.changeIndexes(change.space)
    const {version, partitions, partition_change} = this.space
    if (change.space.version >= version) return this.#install(change.space)
    // A change that failed is rolled back with an older record, and only its indexes and fields count.
    const {partition_change: _, ...taken} = change.space
    return this.#install({...taken, version, partitions, ...(partition_change === undefined ? {} : {partition_change})})
  }

  /** Ignores an older record of the space: it may arrive late, from a master that has lost the leader-elected task. Fields never go back. */
  async #install(space: Space): Promise<CommandResult> {
    this.transfer.catchUp(space, this.space)
    const newerFields = fieldsVersionOf(space) - fieldsVersionOf(this.space)
    if ((newerFields || space.version - this.space.version) < 0) return {kind: 'done'}
    await this.env.failpoints.hit('apply.space.before')
    await this.saveSpace(space)
    await this.env.failpoints.hit('apply.space.after')
    if (newerFields > 0) this.engine.changeIndexes(space)
    this.#image = {...this.#image, space}
    this.#shape = new DocumentShape(space)
    this.transfer.follow(space)
    return {kind: 'done'}
  }

  /** Writes the documents that `make` returns, at most `writeBatchMax`. */
  async #write(make: () => Iterable<StoredDocument>): Promise<void> {
    const {clock, failpoints} = this.env
    for (const documents of this.#charged(() => writeParts(make()))) {
      await failpoints.hit('apply.write.before')
      await this.whenRoom(() => this.engine.prepareWrite())
      this.#charged(() => this.engine.upsert(documents))
      this.#appliedDocuments += documents.length
      await failpoints.hit('apply.write.after')
      await nextTurn(clock)
    }
  }

  #charged<T>(work: () => T): T {
    if (!this.#isOwnLargeWrite) return work()
    const {clock} = this.env
    const startedAtMs = clock.nowMs()
    const result = work()
    threadShare(clock).charge(clock.nowMs() - startedAtMs, writePauseFactor)
    return result
  }
}
