/** Translates between etcd's messages and the terms of the store. Only this file knows the names of their fields. */
import {
  CompareResult,
  CompareTarget,
  type ICompare,
  type IKeyValue,
  type IRequestOp,
  type IResponseOp,
  type ITxnRequest,
  type ITxnResponse,
  type IWatchResponse,
} from 'etcd3'
import {keysWithPrefix} from './embedded/key-range.js'
import {
  type Compare,
  type KeyValue,
  leaseId,
  type Operation,
  type OperationResult,
  type Transaction,
  type TransactionResult,
  type WatchEvent,
} from './store.js'

const utf8 = new TextDecoder('utf-8', {ignoreBOM: true})

export function wireBytes(text: string | Uint8Array): Buffer {
  return typeof text === 'string' ? Buffer.from(text) : Buffer.from(text.buffer, text.byteOffset, text.byteLength)
}

/**
 * The range of all keys that begin with `prefix`. For the empty prefix it is every key, which etcd writes as two zero
 * bytes.
 */
export function prefixRange(prefix: string): {readonly key: Buffer; readonly range_end: Buffer} {
  const {key, end} = keysWithPrefix(prefix)
  return {key, range_end: end}
}

export function keyValueOf(kv: IKeyValue): KeyValue {
  return {
    key: utf8.decode(kv.key),
    value: kv.value,
    createRevision: Number(kv.create_revision),
    modRevision: Number(kv.mod_revision),
    version: Number(kv.version),
    lease: kv.lease === '0' ? null : leaseId(kv.lease),
  }
}

export function transactionRequest({compare = [], then, otherwise = []}: Transaction): ITxnRequest {
  return {compare: compare.map(compareRequest), success: then.map(requestOf), failure: otherwise.map(requestOf)}
}

function compareRequest(compare: Compare): ICompare {
  const equal = {key: wireBytes(compare.key), result: CompareResult.Equal}
  switch (compare.target) {
    case 'modRevision':
      return {...equal, target: CompareTarget.Mod, mod_revision: compare.equals}
    case 'createRevision':
      return {...equal, target: CompareTarget.Create, create_revision: compare.equals}
    case 'version':
      return {...equal, target: CompareTarget.Version, version: compare.equals}
    case 'value':
      return {...equal, target: CompareTarget.Value, value: wireBytes(compare.equals)}
  }
}

/**
 * For a single key, the field `range_end` must be absent, because etcd reads an empty one as "every key from here on".
 */
function requestOf(operation: Operation): IRequestOp {
  switch (operation.type) {
    case 'put': {
      const {key, value, lease} = operation
      return {request_put: {key: wireBytes(key), value: wireBytes(value), ...(lease === undefined ? {} : {lease})}}
    }
    case 'delete':
      return {request_delete_range: {key: wireBytes(operation.key)}}
    case 'deletePrefix':
      return {request_delete_range: prefixRange(operation.prefix)}
    case 'get':
      return {request_range: {key: wireBytes(operation.key)}}
  }
}

export function transactionResult(transaction: Transaction, response: ITxnResponse): TransactionResult {
  const branch = (response.succeeded ? transaction.then : transaction.otherwise) ?? []
  return {
    succeeded: response.succeeded,
    revision: Number(response.header.revision),
    results: response.responses.map((reply, at) => operationResult(branch[at]?.type ?? 'put', reply)),
  }
}

function operationResult(type: Operation['type'], reply: IResponseOp): OperationResult {
  switch (type) {
    case 'put':
      return {type: 'put'}
    case 'delete':
    case 'deletePrefix':
      return {type: 'delete', deleted: Number(reply.response_delete_range.deleted)}
    case 'get': {
      const [kv] = reply.response_range.kvs
      return {type: 'get', kv: kv === undefined ? null : keyValueOf(kv)}
    }
  }
}

export function watchEventsOf(events: IWatchResponse['events']): WatchEvent[] {
  return events.map(({type, kv}) => {
    // The declared type spells it `Delete`, the wire `DELETE`.
    if (type.toUpperCase() !== 'DELETE') return {type: 'put', kv: keyValueOf(kv)}
    return {type: 'delete', key: utf8.decode(kv.key), modRevision: Number(kv.mod_revision)}
  })
}
