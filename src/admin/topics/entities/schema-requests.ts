/** The requests that change the fields and indexes of a space, and the list of its indexes. */
import {indexesOf, type SpaceIndex} from '../../../engine/space-indexes.js'
import type {FieldSpec, IndexSpec} from '../../../entity/field.js'
import {type MasterRequest, spacePath} from './master-request.js'
import type {SpaceRow} from './space-row.js'

export interface IndexRow extends Omit<SpaceIndex, 'params'> {
  readonly params: unknown
}

export function indexRows({record}: SpaceRow): IndexRow[] {
  return indexesOf(record).map(({params, ...index}) => ({
    ...index,
    params: Object.keys(params).length > 0 ? params : null,
  }))
}

function pathOf({db, name}: Pick<SpaceRow, 'db' | 'name'>, ...parts: string[]): string {
  return [spacePath(db, name), ...parts.map(encodeURIComponent)].join('/')
}

function addition(space: Pick<SpaceRow, 'db' | 'name'>, list: 'indexes' | 'fields', added: object) {
  return {method: 'POST', path: pathOf(space, list), body: {[list]: [added]}, after: added} as const
}

function removal(space: SpaceRow, list: 'indexes' | 'fields', name: string) {
  return {method: 'DELETE', path: pathOf(space, list, name), isDestructive: true} as const
}

export function addIndex(space: SpaceRow, index: IndexSpec): MasterRequest {
  const step = `add the index ${index.name} to ${space.db}/${space.name}`
  return {action: 'space index add', step, ...addition(space, 'indexes', index)}
}

export function dropIndex(space: SpaceRow, name: string): MasterRequest {
  const step = `drop the index ${name} of ${space.db}/${space.name}; searches and filters that need it will fail`
  const before = indexRows(space).find((index) => index.name === name)
  return {action: 'space index drop', step, ...removal(space, 'indexes', name), before}
}

export function addField(space: Pick<SpaceRow, 'db' | 'name'>, field: Pick<FieldSpec, 'name'>): MasterRequest {
  const step = `add the field ${field.name} to ${space.db}/${space.name}`
  return {action: 'space fields add', step, ...addition(space, 'fields', field), needs: ['changeFields']}
}

export function dropField(space: SpaceRow, name: string): MasterRequest {
  const step = `drop the field ${name} of ${space.db}/${space.name}, with its values and indexes`
  const before = space.record.fields.find((field) => field.name === name)
  return {action: 'space fields drop', step, ...removal(space, 'fields', name), before, needs: ['changeFields']}
}

export function widenField(
  space: Pick<SpaceRow, 'db' | 'name'>,
  name: string,
  type: string,
  before: string | undefined,
): MasterRequest {
  const isDestructive = before === 'long'
  const step = `widen the field ${name} of ${space.db}/${space.name} to ${type}${isDestructive ? ', which rounds numbers beyond 2^53' : ''}`
  const change = {method: 'PUT', path: pathOf(space, 'fields', name), body: {type}, before, after: type} as const
  return {action: 'space fields widen', step, ...change, isDestructive, needs: ['changeFields']}
}
