/** The filter of an API key: it is added to each read, and gives its values to each document that is written. */

import {parseFilter} from '../engine/filter/parse.js'
import {both, type Document, type Filter} from '../entity/document.js'
import {FieldType} from '../entity/field.js'
import {stringifyJson} from '../entity/json.js'
import {oncePer} from '../entity/maps.js'
import type {RequestContext} from '../entity/request.js'
import type {Space} from '../entity/space.js'
import type {KeyFilter} from '../entity/user.js'
import {CodedError, toCodedError} from '../errors/coded-error.js'
import type {DocumentParser} from './document-parser.js'
import {Refusal} from './refusal.js'

const types: readonly (FieldType | undefined)[] = [FieldType.string, FieldType.int, FieldType.long]
/** A router keeps the records of spaces and keys until they change. */
const parsedFilters = oncePer((space: Space) => oncePer((filter: KeyFilter) => parseKeyFilter(filter, space)))

/** Null if the account has none. Throws a Refusal if the space cannot be filtered by it. */
export function keyFilterOf(space: Space, {account}: RequestContext): Filter | null {
  return account?.filter ? parsedFilters(space)(account.filter) : null
}

function parseKeyFilter(values: KeyFilter, space: Space): Filter | null {
  const conditions = Object.entries(values).map(([field, value]) => ({field, operator: '=', value}))
  try {
    const unfit = conditions.find(({field}) => !types.includes(space.space_properties[field]?.field_type))
    if (unfit !== undefined) throw new Error(`it has no field:[${unfit.field}] of type string, integer or long`)
    const isText = (field: string) => space.space_properties[field]?.field_type === FieldType.string
    const other = conditions.find(({field, value}) => isText(field) && typeof value !== 'string')
    if (other !== undefined) throw new Error(`field:[${other.field}] is a string, but the key has a number for it`)
    return parseFilter({operator: 'AND', conditions}, space)
  } catch (thrown) {
    throw refusal(`space:[${space.name}]: ${toCodedError(thrown).detail}`)
  }
}

/** Selects what the filter of the request and that of its key both do. */
export function withKeyFilter<F extends Filter | null>(filter: F, space: Space, context: RequestContext): F | Filter {
  const own = keyFilterOf(space, context)
  return own === null ? filter : both(filter, own)
}

/** Selects the documents of the key among those with these ids. Null if the account has no filter. */
export function idsWithinKeyFilter(ids: readonly string[], space: Space, context: RequestContext): Filter | null {
  const own = keyFilterOf(space, context)
  return own && both(own, {field: '_id', operator: 'IN', value: ids})
}

/** Returns the documents with the values of the key. Throws a Refusal if one has another value. */
export function withKeyValues(
  documents: Document[],
  {space, parser}: {readonly space: Space; readonly parser: DocumentParser},
  context: RequestContext,
): Document[] {
  if (keyFilterOf(space, context) === null) return documents
  const filter = context.account?.filter ?? {}
  const own = parser.parse({...filter, _id: 'any'}).fields
  return documents.map(({id, vectors, fields}) => {
    const other = Object.keys(own).find((name) => Object.hasOwn(fields, name) && fields[name] !== own[name])
    if (other !== undefined) throw refusal(`a document whose field:[${other}] is not ${stringifyJson(filter[other])}`)
    return {id, vectors, fields: {...fields, ...own}}
  })
}

/** For an option that would reach past the filter. Throws a Refusal if the account has one. */
export function refuseWithKeyFilter(option: string, {account}: RequestContext): void {
  if (account?.filter) throw refusal(option)
}

function refusal(what: string): Refusal {
  return new Refusal(
    'denied',
    new CodedError('AUTHENTICATION_FAILED', `the filter of the key gives no privilege for ${what}`),
  )
}
