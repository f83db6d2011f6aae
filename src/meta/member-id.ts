import {createHash} from 'node:crypto'

/** The id in the key of a master's record: 64 bits like etcd's, derived from the name so that it is the same at every start. */
export function memberId(name: string): bigint {
  return createHash('sha256').update(name).digest().readBigUInt64BE()
}
