/**
 * The binary format of the commands in a partition's log: u8 version, u8 kind, u16 marks, and a body. The header has four
 * bytes so that the floats of a batch stay aligned and can be read in place. The marks are 0 except for documents: 15 bits for the version of
 * the fields that they were checked against, and the highest bit for an update.
 *
 * The bytes of a command never change their meaning: a new layout gets a new version, and a command that this program
 * does not know stops the replica instead of being skipped. An empty payload is the no-op that a new leader appends.
 */
import type {IndexSpec} from '../../entity/field.js'
import type {PartitionId} from '../../entity/ids.js'
import {encodeJson, parseJson} from '../../entity/json.js'
import {fieldsVersionMax, type Space} from '../../entity/space.js'
import {dataCorrupt} from '../../errors/coded-error.js'
import type {CopyPosition} from '../repartition/transfer-account.js'

export interface WriteMarks {
  /** 0 if absent. */
  readonly fieldsVersion?: number | undefined
  /** Whether only documents that exist are written. */
  readonly isUpdate?: boolean
}

export type Command =
  | {readonly kind: 'noop'}
  /** A batch from `encodeDocuments`, logged exactly as it was received. */
  | ({readonly kind: 'upsert'; readonly documents: Uint8Array} & WriteMarks)
  | {readonly kind: 'delete'; readonly ids: readonly string[]}
  | {readonly kind: 'updateSpace'; readonly space: Space}
  | {
      readonly kind: 'changeIndexes'
      readonly space: Space
      readonly add: readonly IndexSpec[]
      readonly remove: readonly string[]
    }
  /**
   * Complete documents of a partition that this one replaces, read between the indexes `since` and `until` of the source's log, and
   * the ids of documents that were absent there.
   */
  | {
      readonly kind: 'take'
      readonly source: PartitionId
      readonly since: number
      readonly until: number
      readonly documents: Uint8Array
      readonly gone: readonly string[]
      readonly fieldsVersion?: number | undefined
    }
  /** The partitions that replace this one have its documents up to this position. */
  | {readonly kind: 'copied'; readonly id: number; readonly position: CopyPosition}

const version = 1
const headerBytes = 4
/** A new command must raise `entries` in `server/stored-formats.ts`, because a replica of an earlier version stops at it. */
const tags = {upsert: 1, delete: 2, updateSpace: 3, changeIndexes: 4, take: 5, copied: 6} as const

export function encodeCommand(command: Command): Uint8Array {
  switch (command.kind) {
    case 'noop':
      return new Uint8Array(0)
    case 'upsert':
      return framed(tags.upsert, command.documents, command)
    case 'delete':
      return framed(tags.delete, encodeJson(command.ids))
    case 'updateSpace':
      return framed(tags.updateSpace, encodeJson(command.space))
    case 'changeIndexes':
      return framed(tags.changeIndexes, encodeJson({space: command.space, add: command.add, remove: command.remove}))
    case 'take': {
      const {kind: _, fieldsVersion, ...take} = command
      return framed(tags.take, encodeTake(take), {fieldsVersion})
    }
    case 'copied':
      return framed(tags.copied, encodeJson({id: command.id, position: command.position}))
  }
}

/** Throws DATA_CORRUPT if the entry was written by a newer program or is not a command. */
export function decodeCommand(payload: Uint8Array): Command {
  if (payload.length === 0) return {kind: 'noop'}
  const [writtenVersion, tag] = payload
  const body = payload.subarray(headerBytes)
  if (writtenVersion !== version) {
    throw dataCorrupt(
      `a log entry has format version ${writtenVersion}, but this program only supports version ${version}`,
    )
  }
  switch (tag) {
    case tags.upsert:
      return {kind: 'upsert', documents: body, ...marksOf(payload)}
    case tags.delete:
      return {kind: 'delete', ids: parsed<readonly string[]>(body)}
    case tags.updateSpace:
      return {kind: 'updateSpace', space: parsed<Space>(body)}
    case tags.changeIndexes:
      return {kind: 'changeIndexes', ...parsed<IndexChange>(body)}
    case tags.take:
      return {kind: 'take', ...decodeTake(body), ...marksOf(payload)}
    case tags.copied:
      return {kind: 'copied', ...parsed<Omit<Extract<Command, {kind: 'copied'}>, 'kind'>>(body)}
    default:
      throw dataCorrupt(`a log entry has the unknown type ${tag}`)
  }
}

type IndexChange = Omit<Extract<Command, {kind: 'changeIndexes'}>, 'kind'>

type Take = Omit<Extract<Command, {kind: 'take'}>, 'kind'>

/** u32 bytes of the documents, then the documents, which stay aligned, then the rest as JSON. */
function encodeTake({documents, ...others}: Take): Uint8Array {
  const rest = encodeJson(others)
  const body = new Uint8Array(headerBytes + documents.length + rest.length)
  new DataView(body.buffer).setUint32(0, documents.length, true)
  body.set(documents, headerBytes)
  body.set(rest, headerBytes + documents.length)
  return body
}

function decodeTake(body: Uint8Array): Take {
  const end = headerBytes + new DataView(body.buffer, body.byteOffset, headerBytes).getUint32(0, true)
  return {...parsed<Omit<Take, 'documents'>>(body.subarray(end)), documents: body.subarray(headerBytes, end)}
}

const updateMark = fieldsVersionMax + 1

function marksOf([, , low = 0, high = 0]: Uint8Array): WriteMarks {
  const marks = low | (high << 8)
  return marks === 0 ? {} : {fieldsVersion: marks & fieldsVersionMax, isUpdate: marks >= updateMark}
}

function framed(tag: number, body: Uint8Array, {fieldsVersion = 0, isUpdate}: WriteMarks = {}): Uint8Array {
  const payload = new Uint8Array(headerBytes + body.length)
  const marks = fieldsVersion | (isUpdate ? updateMark : 0)
  payload.set([version, tag, marks & 0xff, marks >> 8])
  payload.set(body, headerBytes)
  return payload
}

function parsed<T>(body: Uint8Array): T {
  return parseJson(new TextDecoder().decode(body)) as T
}
