/** The id sequences: the next id of each, and whether it is free. */
import {misuse, refused} from '../../../errors/coded-error.js'
import {type HighestIds, highestIdsIn} from '../../../meta/highest-ids.js'
import {type Keys, type SequenceName, sequences} from '../../../meta/keys.js'
import {type MetaReading, sourceOf} from '../../../meta/reading.js'
import {lastIdIn} from '../../../meta/sequence.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {type Proposal, proposal} from '../../session/changes/proposal.js'
import type {Listing} from '../../session/listing.js'
import {type PreparedChange, preparedChange} from './record-change.js'

export interface SequenceRow {
  readonly sequence: SequenceName
  readonly key: string
  /** The last allocated id; 0 if there was none. */
  readonly last: number | null
  readonly next: number | null
  readonly maxInUse: number
  /** `behind`: the next id is already in use. `broken`: the key does not hold a number. */
  readonly status: 'ok' | 'behind' | 'broken'
  /** The number of ids that remain; null if the key does not hold a number. */
  readonly headroom: number | null
  readonly modRevision: number | null
}

/** Vearch stores partition ids in 32 bits. The others have 64 signed bits, of which JSON numbers represent 53. */
const idMax = (sequence: SequenceName) => (sequence === 'partition' ? 4_294_967_295 : Number.MAX_SAFE_INTEGER)

/** Reads the sequences without allocating ids. */
export async function peekSequences(meta: MetaReading, names: readonly SequenceName[]): Promise<Listing<SequenceRow>> {
  const rows: SequenceRow[] = []
  const warnings: string[] = []
  const inUse = await highestInUse(meta)
  for (const sequence of names) {
    const key = meta.keys.sequence(sequence)
    const kv = await meta.get(key)
    const last = lastIdIn(kv)
    const maxInUse = inUse[sequence]
    const found = {sequence, key, maxInUse, modRevision: kv?.modRevision ?? null}
    if (last === null) {
      warnings.push(`the value of ${key} is not a number`)
      rows.push({...found, last: null, next: null, status: 'broken', headroom: null})
    } else {
      const status = last < maxInUse ? 'behind' : 'ok'
      rows.push({...found, last, next: last + 1, status, headroom: idMax(sequence) - last})
    }
  }
  return {rows, source: sourceOf(meta), warnings}
}

export interface AllocatedId {
  readonly sequence: SequenceName
  readonly id: number
}

export function allocationPlan(keys: Keys, sequence: SequenceName, count: number): Proposal {
  const ids = count === 1 ? 'an id' : `${count} ids`
  const step = {step: `reserve ${ids} of sequence ${sequence}`, subject: keys.sequence(sequence)}
  return proposal('ids next', [step], {needsApproval: false})
}

/** Allocates `count` ids permanently, above all that records mention and above `held`, the highest one on servers. */
export async function allocateIds(
  writer: GuardedWriter,
  sequence: SequenceName,
  count: number,
  held = 0,
): Promise<Listing<AllocatedId>> {
  const {value: first} = await writer.allocate('ids next', sequence, count, held)
  const rows = Array.from({length: count}, (_, index) => ({sequence, id: first + index}))
  return {rows, source: null, warnings: []}
}

/** Checks all sequences. The exit status is `critical` if a next id is already in use or unknown. */
export async function checkSequences(meta: MetaReading): Promise<Listing<SequenceRow>> {
  const listing = await peekSequences(meta, sequences)
  return {...listing, exit: listing.rows.every(({status}) => status === 'ok') ? 'ok' : 'critical'}
}

/** Raises a sequence. It is never lowered, because an id must not be allocated twice. Errors: GUARD_FAILED, USAGE. */
export async function prepareBump(meta: MetaReading, sequence: SequenceName, to: number): Promise<PreparedChange> {
  const key = meta.keys.sequence(sequence)
  if (to > idMax(sequence)) throw misuse(`${to} is too large for sequence ${sequence}`)
  const before = await meta.get(key)
  const floor = Math.max(lastIdIn(before) ?? 0, (await highestInUse(meta))[sequence])
  if (to < floor) {
    const detail = `sequence ${sequence} is already at ${floor}; lowering it to ${to} would assign ids twice`
    throw refused(detail, `vearchctl ids bump ${sequence} --to ${floor}`)
  }
  return preparedChange('ids bump', meta, [{key, before, after: String(to)}])
}

function highestInUse(meta: MetaReading): Promise<HighestIds> {
  return highestIdsIn(meta.keys, meta.scan(meta.keys.all))
}
