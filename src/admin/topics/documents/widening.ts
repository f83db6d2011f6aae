/** Offers wider types for the fields that would refuse numbers in the first rows of a file. */
import {FieldType} from '../../../entity/field.js'
import {isObject} from '../../../entity/json.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {CodedError, isError} from '../../../errors/coded-error.js'
import type {MasterCalls} from '../../session/master-calls.js'
import type {MasterRequest} from '../entities/master-request.js'
import {widenField} from '../entities/schema-requests.js'
import {builderFor} from './document-builder.js'
import type {FileImport} from './import-file.js'

type FileForSpace = Pick<FileImport, 'file' | 'schema' | 'options'>
type WideningJob = FileForSpace & {readonly calls: MasterCalls; onNote(note: Text): void}

const declined = ['UNCONFIRMED', 'GUARD_FAILED', 'AUTHENTICATION_FAILED'] as const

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
  job: WideningJob,
  carryOut: (requests: readonly MasterRequest[]) => Promise<unknown>,
): Promise<boolean> {
  const types: [field: string, type: string][] = []
  for (const [field, type] of neededTypes(job)) {
    if (type !== 'double' || (await fitsDouble(job, field))) types.push([field, type])
  }
  if (types.length === 0) return false
  try {
    const {db, space, fields} = job.schema
    const typeOf = (field: string) =>
      fields.find(({name}) => name === field)?.type === FieldType.long ? 'long' : 'integer'
    await carryOut(types.map(([field, type]) => widenField({db, name: space}, field, type, typeOf(field))))
    return true
  } catch (thrown) {
    if (isError(thrown, ...declined)) return false
    throw thrown
  }
}

/** Whether every stored value of the field is known to keep its digits as a double. */
async function fitsDouble({calls, schema: {db, space}, onNote}: WideningJob, field: string): Promise<boolean> {
  const body = {db_name: db, space_name: space, facets: [{field, limit: 0}], load_balance: 'leader'}
  const {data} = await calls.call('POST', '/document/count', body).catch((thrown: unknown) => {
    if (!(thrown instanceof CodedError)) throw thrown
    onNote(sentence`${field} is not widened, because its stored numbers could not be checked: ${thrown.message}`)
    return {data: null}
  })
  const [facet] = isObject(data) && Array.isArray(data.facets) ? data.facets : []
  return isObject(facet) && [facet.min, facet.max].every((bound) => bound === null || Number.isSafeInteger(bound))
}
