import {type SequenceName, sequences} from '../../meta/keys.js'
import type {StoredRecord} from '../session/records/metadata.js'
import type {ClusterSnapshot} from './cluster-snapshot.js'
import {holdersOf} from './replica-facts.js'

export interface SequenceUse {
  readonly sequence: SequenceName
  readonly key: string
  readonly record: StoredRecord<string> | null
  /** The last id that was allocated, or 0 if none was; null if the key does not hold a number. */
  readonly last: number | null
  /** The highest id that any record or replica carries. */
  readonly highest: number
}

export function idsInUse({metadata, partitions}: Pick<ClusterSnapshot, 'metadata' | 'partitions'>): SequenceUse[] {
  const {servers, failServers, startedServers, spaces, dbs, dbNames, keys} = metadata
  const holders = new Set<number>()
  for (const observed of partitions.values()) {
    const members = observed.raft?.members ?? []
    const held = new Set(holdersOf(observed).map(({node}) => node))
    // A node that only a record names, and that the raft group does not have, is an error in that record.
    for (const node of observed.replicas.keys())
      if (members.length === 0 || members.includes(node) || held.has(node)) holders.add(node)
  }
  const inUse: Readonly<Record<SequenceName, readonly number[]>> = {
    node: [...servers.keys(), ...failServers.keys(), ...startedServers.keys(), ...holders],
    space: [...spaces.keys()],
    db: [...dbs.keys(), ...dbNames.keys()],
    partition: [...partitions.keys()],
  }
  return sequences.map((sequence) => {
    const record = metadata.sequences.get(sequence) ?? null
    const last = record === null ? 0 : Number(record.value)
    const isNumber = record === null || (/^\d+$/.test(record.value) && Number.isSafeInteger(last))
    const highest = inUse[sequence].reduce((most, id) => Math.max(most, id), 0)
    return {sequence, key: keys.sequence(sequence), record, last: isNumber ? last : null, highest}
  })
}
