/** Checks that need only the request, before anything is read. */
import {EtcdFault} from './faults.js'
import {contains, type KeyRange} from './key-range.js'
import type {EtcdOperation, PutRequest, TxnRequest} from './requests.js'

/** LMDB's limit is 1978 bytes, of which the index of a lease's keys needs eight. */
const keyBytesMax = 1_900
const operationsMax = 128

export function checkRange({range}: {readonly range: KeyRange}): void {
  checkKey(range.key)
  // LMDB would throw in the middle of a transaction. The key with which a page begins has one byte more than the last one.
  if (Math.max(range.key.length, range.end.length) > keyBytesMax + 1) throw new EtcdFault('keyTooLong')
}

export function checkPut(request: PutRequest): void {
  checkKey(request.key)
  if (request.key.length > keyBytesMax) throw new EtcdFault('keyTooLong')
  if (request.ignoreValue && request.value.length > 0) throw new EtcdFault('valueProvided')
  if (request.ignoreLease && request.lease !== 0n) throw new EtcdFault('leaseProvided')
}

export function checkTxn(request: TxnRequest): void {
  checkOperations(request, operationsMax)
  writesOf(request.success)
  writesOf(request.failure)
}

/** Counts only what a request carries, not the few bytes around it. */
export function checkSize(request: PutRequest | TxnRequest, bytesMax: number): void {
  if (bytesOf(request) > bytesMax) throw new EtcdFault('requestTooLarge')
}

function bytesOf(operation: EtcdOperation): number {
  switch (operation.type) {
    case 'put':
      return operation.key.length + operation.value.length
    case 'txn': {
      const compared = operation.compare.map(({target, operand}) => (target === 'value' ? operand.length : 0))
      const operations = [...operation.success, ...operation.failure].map(bytesOf)
      return [...compared, ...operations].reduce((sum, bytes) => sum + bytes, 0)
    }
    default:
      return 0
  }
}

function checkKey(key: Buffer): void {
  if (key.length === 0) throw new EtcdFault('emptyKey')
}

/** Nested transactions count towards the limit of their parents. */
function checkOperations({compare, success, failure}: TxnRequest, countMax: number): void {
  const count = Math.max(compare.length, success.length, failure.length)
  if (count > countMax) throw new EtcdFault('tooManyOperations')
  for (const condition of compare) checkRange(condition)
  for (const operation of [...success, ...failure]) checkOperation(operation, countMax - count)
}

function checkOperation(operation: EtcdOperation, nestedCountMax: number): void {
  if (operation.type === 'empty') throw new EtcdFault('keyNotFound')
  if (operation.type === 'txn') checkOperations(operation, nestedCountMax)
  else if (operation.type === 'put') checkPut(operation)
  else checkRange(operation)
}

interface Writes {
  readonly puts: ReadonlySet<string>
  readonly deletes: readonly KeyRange[]
}

/**
 * Returns what a branch may write. Throws `duplicateKey` if one request could write a key twice. etcd 3.4 checks a
 * delete "from the key on" hardly at all here, and its process can crash as a result. This store checks it like any
 * other delete.
 */
function writesOf(branch: readonly EtcdOperation[]): Writes {
  const deletes = branch.flatMap((operation) => (operation.type === 'delete' ? [operation.range] : []))
  const puts = new Set<string>()
  const add = (names: Iterable<string>, exclusive: ReadonlySet<string>) => {
    for (const name of names) {
      if (puts.has(name) && !exclusive.has(name)) throw new EtcdFault('duplicateKey')
      const key = Buffer.from(name, 'latin1')
      if (deletes.some((range) => contains(range, key))) throw new EtcdFault('duplicateKey')
      puts.add(name)
    }
  }
  const none: ReadonlySet<string> = new Set()
  for (const operation of branch) {
    if (operation.type !== 'txn') continue
    const success = writesOf(operation.success)
    const failure = writesOf(operation.failure)
    add(success.puts, none)
    // Only one of the two branches runs, so both may write the same key.
    add(failure.puts, success.puts)
    deletes.push(...success.deletes, ...failure.deletes)
  }
  for (const operation of branch) if (operation.type === 'put') add([operation.key.toString('latin1')], none)
  return {puts, deletes}
}
