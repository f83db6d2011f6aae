/** Offers wider types for the fields that would refuse numbers in the first rows of a file. */
import {isObject} from '../../../entity/json.js'
import {CodedError} from '../../../errors/coded-error.js'
import type {MasterCalls} from '../../session/master-calls.js'
import type {Session} from '../../session/session.js'
import type {MasterRequest} from '../entities/master-request.js'
import {widenField} from '../entities/schema-requests.js'
import {showSpace} from '../entities/space-row.js'
import {builderFor} from './document-builder.js'
import type {FileImport} from './import-file.js'

type FileForSpace = Pick<FileImport, 'file' | 'schema' | 'options'>

/** The types by field. A column with long integers gets none: its fraction is a mistake, and a double would round the others. */
export function neededTypes({file, schema, options}: FileForSpace): ReadonlyMap<string, string> {
  const build = builderFor(file, schema, options)
  const rows = file.head.slice(0, options.rowsMax ?? undefined)
  const types = new Map<string, string>()
  for (const row of rows) {
    const built = build(row, '', null)
    if (!('reason' in built) || built.widening === undefined) continue
    const {field, type} = built.widening
    const at = file.source.columns.indexOf(built.field ?? '')
    const wouldRound = type === 'double' && rows.some(({cells}) => /^\D*\d{16}/.test(String(cells[at])))
    if (!wouldRound && types.get(field) !== 'double') types.set(field, type)
  }
  return types
}

/** `carryOut` asks, and sends the requests. Returns whether the space was changed; if not, such rows are refused one by one. */
export async function offerWidening(
  session: Session,
  job: FileForSpace & {readonly calls: MasterCalls},
  carryOut: (requests: readonly MasterRequest[]) => Promise<unknown>,
): Promise<boolean> {
  const types: [field: string, type: string][] = []
  for (const [field, type] of neededTypes(job)) {
    if (type !== 'double' || (await fitsDouble(job.calls, job.schema, field))) types.push([field, type])
  }
  if (types.length === 0) return false
  try {
    const {rows} = await showSpace(await session.reading(), `${job.schema.db}/${job.schema.space}`)
    await carryOut(rows.flatMap((row) => types.map(([field, type]) => widenField(row, field, type))))
    return true
  } catch (thrown) {
    if (
      thrown instanceof CodedError &&
      ['UNCONFIRMED', 'GUARD_FAILED', 'AUTHENTICATION_FAILED'].includes(thrown.errorName)
    )
      return false
    throw thrown
  }
}

/** Whether every stored value of the field is known to keep its digits as a double. */
async function fitsDouble(calls: MasterCalls, {db, space}: FileImport['schema'], field: string): Promise<boolean> {
  const body = {db_name: db, space_name: space, facets: [{field, limit: 0}], load_balance: 'leader'}
  const data = (await calls.call('POST', '/document/count', body).catch(() => null))?.data
  const [facet] = isObject(data) && Array.isArray(data.facets) ? data.facets : []
  return isObject(facet) && [facet.min, facet.max].every((bound) => bound === null || Number.isSafeInteger(bound))
}
