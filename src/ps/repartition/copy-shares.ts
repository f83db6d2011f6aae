/** Routes the documents of a partition to the partitions that replace it. Pure. */
import {parseTimestamp} from '../../entity/date.js'
import type {Document} from '../../entity/document.js'
import type {PartitionId} from '../../entity/ids.js'
import type {Partition} from '../../entity/partition.js'
import {ownerByHash, partitionChangeUnderWay} from '../../entity/partition-change.js'
import {rangeParts} from '../../entity/partition-rule.js'
import type {Space} from '../../entity/space.js'
import {CodedError, refused} from '../../errors/coded-error.js'

export interface CopyShare {
  readonly documents: readonly Document[]
  /** The ids of documents that the target partition must delete. */
  readonly gone: readonly string[]
}

/**
 * If the source's range is split, a document goes to the part that covers its date. It is deleted from the other parts, because it
 * may have been copied before with another date.
 *
 * Errors: GUARD_FAILED for a document that does not belong in the source; PARTITION_NO_LEADER if the change has ended.
 */
export function copyShares(space: Space, source: PartitionId, copied: CopyShare): ReadonlyMap<PartitionId, CopyShare> {
  const {partitions, partition_rule: rule} = space
  const change = partitionChangeUnderWay(space)
  const ownerAmong = (all: readonly Partition[], range: string) =>
    ownerByHash(
      all.filter(({name}) => rule === undefined || name === range),
      {hasRanges: rule !== undefined},
    )
  const name = partitions.find(({id}) => id === source)?.name ?? ''
  const ownerBefore = ownerAmong(partitions, name)
  const ranges = rule === undefined ? [{name, value: ''}] : rangeParts(name, rule, change?.partition_rule ?? rule)
  const parts = ranges.map(({name, value}) => ({
    end: parseTimestamp(value) ?? 0n,
    ownerOf: ownerAmong(change?.partitions ?? [], name),
  }))
  const shares = new Map<PartitionId, {documents: Document[]; gone: string[]}>()
  const place = (id: string, document: Document | null) => {
    const date = document?.fields[rule?.field ?? '']
    const own = parts.find(({end}) => typeof date === 'bigint' && date < end) ?? parts.at(-1)
    for (const part of parts) {
      const owner = part.ownerOf(id)
      if (owner === undefined) throw new CodedError('PARTITION_NO_LEADER', `partition:[${source}]`, {retryable: true})
      const share = shares.getOrInsertComputed(owner, () => ({documents: [], gone: []}))
      if (document !== null && part === own) share.documents.push(document)
      else share.gone.push(id)
    }
    if (ownerBefore(id) !== source) throw misplaced(id, source)
  }
  for (const document of copied.documents) place(document.id, document)
  for (const id of copied.gone) place(id, null)
  return shares
}

function misplaced(documentId: string, source: PartitionId): CodedError {
  return refused(
    `document [${documentId}] is in partition ${source}, where an upsert with "partitions" has put it; another partition may have a document with the same id`,
    'delete such documents, and upsert them without "partitions"',
  )
}
