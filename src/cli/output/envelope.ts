/** The JSON object that every command prints with `--json`. New versions only add fields. */

import type {MadeChange} from '../../admin/session/changes/guarded-writer.js'
import type {Listing} from '../../admin/session/listing.js'
import type {Text} from '../../entity/sentence.js'

const apiVersion = 'vearchctl/v1'

export interface Failure {
  /** The name of the error in `errors/codes.ts`. */
  readonly code: string
  readonly message: Text
  readonly hint: Text | null
  /** `unknown`: a requested change may have happened. */
  readonly outcome: 'rejected' | 'unknown'
  readonly exit: number
  /** What the command had changed when it failed. Absent if it had changed nothing. */
  readonly changes?: readonly MadeChange[]
}

export function successEnvelope<Row>({rows, source, warnings}: Listing<Row>) {
  return {apiVersion, ok: true, data: rows, warnings: warnings.map(String), source}
}

export function failureEnvelope(error: Failure) {
  return {apiVersion, ok: false, error}
}
