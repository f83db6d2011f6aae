/**
 * Copies the documents of a partition to those that replace it, a part at each call. Only the leader does this.
 *
 * Documents that have changed since they were copied come first, then those that were never copied, in docid order. A part consists
 * of a few reads. Each read sees the state at one applied index, because no entry is applied meanwhile, and the part carries the
 * first and the last of these indexes (`transfer-account.ts`). The position that the new partitions have acknowledged is written to
 * the log at the end of the call. After a failure, some documents are copied again, which is idempotent.
 */

import type {Document} from '../../entity/document.js'
import type {PartitionId} from '../../entity/ids.js'
import {identityOf} from '../../entity/space.js'
import type {Clock} from '../../env/clock.js'
import {Turns} from '../../env/tasks/turns.js'
import {CodedError, refused} from '../../errors/coded-error.js'
import {encodeDocuments} from '../../rpc/document-codec.js'
import type {PsCaller, PsRequest, PsResponse} from '../../rpc/ps-api.js'
import {DocumentSizes} from '../calls/document-sizes.js'
import {declinedIfDamaged} from '../calls/read-errors.js'
import {encodeCommand} from '../state/command.js'
import type {PartitionStateMachine} from '../state/partition-state-machine.js'
import {type CopyShare, copyShares} from './copy-shares.js'
import type {CopyPosition} from './transfer-account.js'

/** Limit on the documents of one read, which blocks writes. */
const readMax = 64
/**
 * A part ends after this many reads, or bytes as `DocumentSizes` measures them. Its documents are not counted, because a few that
 * change all the time would never fill it.
 */
const partReadsMax = 8
const partBytesMax = 8 * 1024 * 1024
const takeTimeoutMs = 10_000

export interface CopyingParts {
  readonly id: PartitionId
  readonly state: PartitionStateMachine
  readonly clock: Clock
  readonly rpc: PsCaller
  readonly propose: (command: Uint8Array) => Promise<unknown>
}

interface Part extends CopyShare {
  /** The applied indexes of its first and its last read. */
  readonly since: number
  readonly until: number
  /** The position once it is copied. */
  readonly position: CopyPosition
  readonly bytes: number
}

type Request = PsRequest<'copyDocuments'>

export class DocumentCopying {
  readonly #turns = new Turns()
  readonly #sizes = new DocumentSizes(() => this.parts.state.space)

  constructor(private readonly parts: CopyingParts) {}

  /**
   * Copies for `budgetMs`, or until everything is copied. Errors: GUARD_FAILED, which is retryable unless the partition
   * can never be copied; those of the new partitions.
   */
  copy(request: Request, signal: AbortSignal): Promise<PsResponse<'copyDocuments'>> {
    return this.#turns.run(async () => {
      const {state, clock} = this.parts
      const {transfer} = state
      this.#assertCopied(request)
      const endsAtMs = clock.nowMs() + request.budgetMs
      let read = transfer.copied
      let copied = read
      let sending = Promise.resolve()
      try {
        while (clock.nowMs() < endsAtMs && !signal.aborted) {
          // The next part is read while the last one is in flight. At most one is in flight.
          const part = await this.#nextPart(read)
          await sending
          if (part === null) break
          read = part.position
          sending = this.#send(part, request, signal).then(() => {
            copied = part.position
          })
          sending.catch(() => {})
        }
        await sending
      } catch (thrown) {
        throw declinedIfDamaged(thrown)
      } finally {
        if (copied !== transfer.copied) {
          await this.parts.propose(encodeCommand({kind: 'copied', id: request.change, position: copied}))
        }
      }
      this.#assertCopied(request)
      const {copied: position, waiting, role} = transfer
      return {docid: position.docid, nextDocid: state.nextDocid, waiting, isSealed: role === 'sealed'}
    })
  }

  #assertCopied({change}: Request): void {
    const {transfer} = this.parts.state
    if (transfer.isOverfull) throw refused(`partition ${this.parts.id} has changed faster than it could be copied`)
    if (transfer.id === change && (transfer.role === 'copied' || transfer.role === 'sealed')) return
    throw new CodedError('GUARD_FAILED', `partition ${this.parts.id} does not know that it is to be replaced`, {
      retryable: true,
    })
  }

  /** Null if nothing follows the position. */
  async #nextPart(position: CopyPosition): Promise<Part | null> {
    let part = await this.#read(position)
    for (let reads = 1; part !== null && reads < partReadsMax && part.bytes < partBytesMax; reads++) {
      const more = await this.#read(part.position)
      if (more === null) break
      // If a document is in both reads, the later version wins.
      const again = new Set([...more.documents.map(({id}) => id), ...more.gone])
      part = {
        ...more,
        since: part.since,
        bytes: part.bytes + more.bytes,
        documents: [...part.documents.filter(({id}) => !again.has(id)), ...more.documents],
        gone: [...part.gone.filter((id) => !again.has(id)), ...more.gone],
      }
    }
    return part
  }

  /** Reads what follows the position; null if there is nothing. */
  #read({docid, change}: CopyPosition): Promise<Part | null> {
    const {state} = this.parts
    const projection = {fields: 'all', vectors: state.shape.vectors} as const
    // There must be room for one that has changed and one that was never copied.
    const countNow = () => Math.max(2, this.#sizes.countAtOnce(projection, readMax))
    const read = async (index: number, nextDocid: number): Promise<Part | null> => {
      const count = countNow()
      // Frequently changing documents must not starve those that were never copied.
      const changes = state.transfer.changesAfter(change, docid < nextDocid ? Math.floor(count / 2) : count)
      const changed = changes.map(([id]) => id)
      const documents: Document[] = [...state.engine.fetch(changed, projection).values()]
      const present = new Set(documents.map(({id}) => id))
      const room = count - documents.length
      const some = docid < nextDocid ? await state.engine.scan(docid, nextDocid, room, projection) : []
      documents.push(...some.filter(({id}) => !present.has(id)))
      const bytes = this.#sizes.measure(projection, documents).reduce((sum, size) => sum + size, 0)
      // Documents that are much larger than those before them might not fit in a call.
      if (countNow() < count / 2) return read(index, nextDocid)
      const next = some.length < room ? nextDocid : (some.at(-1)?.docid ?? docid) + 1
      if (changes.length === 0 && next === docid) return null
      const gone = changed.filter((id) => !present.has(id))
      return {
        since: index,
        until: index,
        documents,
        gone,
        bytes,
        position: {docid: next, change: changes.at(-1)?.[1] ?? change},
      }
    }
    return state.whilePaused(({appliedIndex, nextDocid}) => read(appliedIndex, nextDocid))
  }

  async #send({since, until, documents, gone}: Part, {targets}: Request, signal: AbortSignal): Promise<void> {
    const {id: source, rpc, state} = this.parts
    const parts = copyShares(state.space, source, {documents, gone})
    await Promise.all(
      [...parts].map(async ([partitionId, part]) => {
        const target = targets.find(({partition}) => partition === partitionId)
        if (target === undefined)
          throw new CodedError('PARTITION_NO_LEADER', `partition:[${partitionId}]`, {retryable: true})
        const taken = {documents: encodeDocuments(part.documents), gone: part.gone}
        const request = {partitionId, owner: identityOf(state.space), source, since, until, ...taken}
        await rpc.call(target, 'takeDocuments', request, {timeoutMs: takeTimeoutMs, signal})
      }),
    )
  }
}
