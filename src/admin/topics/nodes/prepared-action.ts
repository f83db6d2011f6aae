import type {KeyValue} from '../../../meta/store.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {type Proposal, proposal} from '../../session/changes/proposal.js'
import type {Listing} from '../../session/listing.js'

/** A proposal, and the function that carries it out once it is approved. */
export interface PreparedAction<Row> {
  readonly plan: Proposal
  apply(writer: GuardedWriter): Promise<Listing<Row>>
}

/** The change of one record about a node. It needs no approval, because the command line asks for exactly this. */
export function recordChange<Row>(
  {action, step, row}: {readonly action: string; readonly step: string; readonly row: Row},
  change: {readonly key: string; readonly before: KeyValue | null; readonly after: string | null},
): PreparedAction<Row> {
  const before = change.before === null ? null : new TextDecoder().decode(change.before.value)
  return {
    plan: proposal(action, [{step, subject: change.key, before, after: change.after}], {needsApproval: false}),
    apply: async (writer) => {
      await writer.apply(action, [change])
      return {rows: [row], source: null, warnings: []}
    },
  }
}
