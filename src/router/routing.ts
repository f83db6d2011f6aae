/**
 * Decides which partitions a document or a request goes to. Pure, and the same in every router.
 *
 * Without a partition rule, the slot of a document's id decides. With a range rule, the document's date chooses a range,
 * and the slot chooses one of the range's partitions. An id alone then has one candidate in each range.
 */

import {parseTimestamp, renderDate} from '../entity/date.js'
import type {Document} from '../entity/document.js'
import type {PartitionId} from '../entity/ids.js'
import {oncePer} from '../entity/maps.js'
import {ownerOf, slotOf} from '../entity/slot.js'
import type {Space} from '../entity/space.js'
import {assert} from '../errors/assert.js'
import {CodedError, paramError} from '../errors/coded-error.js'
import {withPlace} from './document-refusal.js'

/** The documents of a batch that go to one partition, with their positions in the batch. */
export interface PartitionGroup {
  readonly documents: Document[]
  readonly positions: number[]
}

interface Range {
  readonly name: string
  /** In nanoseconds. A document with an earlier date belongs here, unless it belongs to an earlier range. */
  readonly upperBound: bigint
  readonly partitions: readonly PartitionId[]
}

type Layout = Pick<Space, 'name' | 'partitions' | 'partition_rule'>

export class Routing {
  readonly all: readonly PartitionId[]
  readonly #slotBounds: readonly number[]
  /** Null if the space has no rule. */
  readonly #ranges: readonly Range[] | null
  readonly #ruleField: string

  constructor(private readonly space: Layout) {
    this.all = space.partitions.map(({id}) => id)
    this.#slotBounds = space.partitions.map(({partition_slot}) => partition_slot)
    this.#ruleField = space.partition_rule?.field ?? ''
    this.#ranges =
      space.partition_rule?.ranges.map(({name, value}) => ({
        name,
        upperBound: parseTimestamp(value) ?? 0n,
        partitions: space.partitions.filter((partition) => partition.name === name).map(({id}) => id),
      })) ?? null
  }

  has(id: number): id is PartitionId {
    return this.all.some((own) => own === id)
  }

  /** Where a document with this id is, if it was written by the current rules of the space. */
  candidatesOf(documentId: string): readonly PartitionId[] {
    const slot = slotOf(documentId)
    if (this.#ranges === null) return [this.#owner(slot)]
    return this.#ranges.flatMap(({partitions}) => nth(partitions, slot) ?? [])
  }

  /** The partitions of the named ranges. Throws PARAM_ERROR. */
  named(names: readonly string[]): readonly PartitionId[] {
    if (names.length === 0) return this.all
    const ranges = this.#ranges
    if (ranges === null) throw paramError('space partition rule is nil')
    for (const name of names) {
      if (!ranges.some((range) => range.name === name))
        throw paramError(`partition name [${name}] not in space partition rule`)
    }
    return ranges.filter(({name}) => names.includes(name)).flatMap(({partitions}) => partitions)
  }

  /** The partitions that the client asks for. Throws PARAM_ERROR if the space does not have one of them. */
  checkOverride(partitions: readonly number[]): readonly PartitionId[] {
    return partitions.map((wanted) => {
      if (this.has(wanted)) return wanted
      throw paramError(`partition id ${wanted} not belong to space[${this.space.name}]`)
    })
  }

  /**
   * Splits a batch by partition. Within each partition, the documents keep their order. `override` replaces the choice
   * by slot if the space has no rule, and `first` is the number of the first document in its request. Throws PARAM_ERROR
   * for the whole batch if the rule has no partition for a document.
   */
  group(
    documents: readonly Document[],
    override: readonly PartitionId[] = [],
    first = 0,
  ): Map<PartitionId, PartitionGroup> {
    const groups = new Map<PartitionId, PartitionGroup>()
    for (const [position, document] of documents.entries()) {
      const id = this.#placeOf(first + position, document, override)
      const group = groups.getOrInsertComputed(id, () => ({documents: [], positions: []}))
      group.documents.push(document)
      group.positions.push(position)
    }
    return groups
  }

  #placeOf(position: number, document: Document, override: readonly PartitionId[]): PartitionId {
    try {
      return this.#partitionOf(document, override)
    } catch (thrown) {
      throw withPlace(thrown, position, document.id)
    }
  }

  #partitionOf(document: Document, override: readonly PartitionId[]): PartitionId {
    const slot = slotOf(document.id)
    if (this.#ranges === null) return nth(override, slot) ?? this.#owner(slot)
    const date = document.fields[this.#ruleField]
    if (typeof date !== 'bigint')
      throw paramError(`document must have partition rule field; ${this.#ruleField} decides where it is stored`)
    const range = this.#ranges.find(({upperBound}) => date < upperBound)
    const owner = range === undefined ? undefined : nth(range.partitions, slot)
    if (owner !== undefined) return owner
    const bounds = this.space.partition_rule?.ranges.map(({name, value}) => `${name}:${value}`).join(' ')
    throw paramError(
      `can't set partition for field value ${date}, space ranges [${bounds}]; ` +
        `its ${this.#ruleField} is ${renderDate(date)}, which is past the last range`,
    )
  }

  #owner(slot: number): PartitionId {
    const owner = this.all[ownerOf(slot, this.#slotBounds)]
    // This is not expected: a space is stored with its partitions and has at least one.
    if (owner === undefined) throw new CodedError('PARTITION_NOT_EXIST', `space ${this.space.name} has no partitions`)
    return owner
  }
}

function nth(partitions: readonly PartitionId[], slot: number): PartitionId | undefined {
  assert(slot >= 0, 'a slot is unsigned')
  return partitions[slot % partitions.length]
}

/** As for `documentParsers`, there is one routing for each state of a space. */
export const routingOf = oncePer((space: Layout) => new Routing(space))
