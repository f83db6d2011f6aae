/**
 * A range of keys in etcd's form: without an end it is the single key, and an end of one zero byte means every key from
 * `key` on.
 */
export interface KeyRange {
  readonly key: Buffer
  /** Exclusive. */
  readonly end: Buffer
}

const unbounded = Buffer.from([0])

export function isSingleKey(range: KeyRange): boolean {
  return range.end.length === 0
}

export function contains(range: KeyRange, key: Buffer): boolean {
  if (isSingleKey(range)) return key.equals(range.key)
  return range.key.compare(key) <= 0 && (isUnbounded(range) || key.compare(range.end) < 0)
}

export function isUnbounded(range: KeyRange): boolean {
  return range.end.equals(unbounded)
}

/** The bounds for LMDB's cursors. LMDB has no empty key, and no key sorts before a single zero byte. */
export function bounds(range: KeyRange): {readonly start: Buffer; readonly end?: Buffer} {
  const start = range.key.length === 0 ? unbounded : range.key
  return isUnbounded(range) ? {start} : {start, end: range.end}
}

/** The first possible key after `key`, with which the next page begins. */
export function successor(key: Uint8Array): Buffer {
  return Buffer.concat([key, Buffer.alloc(1)])
}

export function singleKey(key: Buffer | string): KeyRange {
  return {key: Buffer.from(key), end: Buffer.alloc(0)}
}

/**
 * Every key that begins with `prefix`, or every key if it is empty. UTF-8 never ends in 0xff, so the last byte can be
 * raised.
 */
export function keysWithPrefix(prefix: string): KeyRange {
  if (prefix === '') return {key: unbounded, end: unbounded}
  const end = Buffer.from(prefix)
  end.writeUInt8(end.readUInt8(end.length - 1) + 1, end.length - 1)
  return {key: Buffer.from(prefix), end}
}
