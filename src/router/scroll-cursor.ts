/**
 * The cursor of a scroll: a position in one partition, and what it is valid for. It is text without characters that a
 * URL or a shell changes, with a checksum, and no router keeps anything about it.
 *
 *   1.SPACE.PARTITIONS.FILTER.PARTITION.FROM.TO.SHOWN.CHECKSUM
 *
 * SPACE, PARTITIONS and FILTER are digests of what the request must have in common with the first one.
 */
import {crc32} from 'node:zlib'
import {stringifyJson} from '../entity/json.js'
import {fieldSince, type Space} from '../entity/space.js'
import {paramError} from '../errors/coded-error.js'

export interface ScrollPosition {
  readonly partition: number
  /** The docid from which to go on. */
  readonly from: number
  /** The end of the docids in this partition; null if nothing has been read there. */
  readonly to: number | null
  /** Replicas that have applied the log less far do not have all documents before `to`. */
  readonly shown: number
}

/** What a scroll goes through. */
export interface ScrollScope {
  readonly cluster: string
  readonly space: Space
  /** The filter and the choice of partitions, in any form of JSON. */
  readonly selection: unknown
}

const version = '1'
const parts = 9
const unread = '-'

export function writeCursor({partition, from, to, shown}: ScrollPosition, scope: ScrollScope): string {
  const {space, partitions, selection} = digestsOf(scope)
  const text = [version, space, partitions, selection, partition, from, to ?? unread, shown].join('.')
  return `${text}.${digest(text)}`
}

/** Throws PARAM_ERROR, which says why the cursor cannot be used. */
export function readCursor(cursor: string, scope: ScrollScope): ScrollPosition {
  const text = cursor.slice(0, cursor.lastIndexOf('.'))
  const [written, ofSpace, ofPartitions, ofSelection, ...position] = text.split('.')
  const isWhole = cursor === `${text}.${digest(text)}`
  if (isWhole && written !== version) {
    throw paramError(
      'a later version of the program has written the cursor: send the request to a router of that version',
    )
  }
  if (!isWhole || position.length !== parts - 5)
    throw paramError('the cursor is not as a scroll has returned it: send the whole text, unchanged')
  const {space, partitions, selection} = digestsOf(scope)
  if (ofSpace !== space) {
    throw paramError(
      'the cursor belongs to another space, or to a deleted one of the same name, or a field was dropped or widened: begin without a cursor',
    )
  }
  if (ofSelection !== selection) {
    throw paramError(
      'the cursor belongs to a scroll with other filters or partitions: repeat those of the first request, or begin without a cursor',
    )
  }
  if (ofPartitions !== partitions) {
    throw paramError(
      'the documents of the space have moved to other partitions since the scroll began: begin without a cursor',
    )
  }
  const [partition, from, to, shown] = position
  return {partition: Number(partition), from: Number(from), to: to === unread ? null : Number(to), shown: Number(shown)}
}

function digestsOf({cluster, space, selection}: ScrollScope) {
  const fields = Object.entries(space.space_properties)
    .filter(([name]) => fieldSince(space, name) === 0)
    .map(([name, {field_type}]) => [name, field_type])
  // Ranges can come and go without a document changing its partition, unless they are divided or get more partitions.
  const {divisions} = space.partition_rule ?? {}
  const slots =
    space.partition_rule === undefined
      ? space.partitions.map(({id, partition_slot}) => [id, partition_slot])
      : [space.partition_num, ...(divisions === undefined ? [] : [divisions])]
  return {
    space: digest(stringifyJson([cluster, space.id, fields])),
    partitions: digest(stringifyJson(slots)),
    selection: digest(stringifyJson(selection)),
  }
}

function digest(text: string): string {
  return crc32(text).toString(36)
}
