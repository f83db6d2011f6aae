/** Turns what was typed and chosen into the words and the vector of a search. */
import type {SpaceInfo} from '../../src/entity/report.js'
import {ask, setLastingRouterUrl} from '../api.js'
import {spaceIn} from '../data/documents.js'
import {textFieldsOf, type VectorField} from '../data/fields.js'
import type {Search} from './search.js'

export const sides = ['both', 'words', 'meaning'] as const
export type Side = (typeof sides)[number]

export interface Question {
  readonly typed: string
  /** The document whose neighbours are looked for. */
  readonly id: string
  readonly side: Side
  readonly field: VectorField | undefined
  /** Whether a text can be turned into a vector of that field. */
  readonly hasMeaning: boolean
}

export type Query = Pick<Search, 'text' | 'textFields' | 'near'>

/** Routers call no model. `vearchctl documents search DB/SPACE --page` serves this page with a route that does, for one space. */
export async function canEmbed(space: SpaceInfo, signal: AbortSignal): Promise<boolean> {
  const served = await ask<Readonly<Record<string, string>>>('ui/embed', {signal}).catch(() => null)
  if (served?.router !== undefined) setLastingRouterUrl(served.router)
  return served?.db_name === space.db_name && served.space_name === spaceIn(space).space_name
}

/** Null if there is nothing to look for. */
export async function queryOf(space: SpaceInfo, question: Question, signal: AbortSignal): Promise<Query | null> {
  const {typed: text, id, side, field, hasMeaning} = question
  const feature = vectorIn(text, hasMeaning || textFieldsOf(space).length > 0)
  if (field !== undefined && feature !== null) return {text: '', textFields: [], near: {field, feature}}
  const textFields = text === '' ? [] : textFieldsOf(space)
  if (field !== undefined && id !== '') return {text: textFields.length > 0 ? text : '', textFields, near: {field, id}}
  if (field === undefined || text === '' || !hasMeaning || (side === 'words' && textFields.length > 0))
    return textFields.length === 0 ? null : {text, textFields, near: null}
  const body = {...spaceIn(space), field: field.name, text}
  const meaning = await ask<{readonly feature: readonly number[]}>('ui/embed', {body, signal})
  return {text, textFields: side === 'meaning' ? [] : textFields, near: {field, feature: meaning.feature}}
}

/** Reads `[0.1, 0.2]`. Null for any other text, and for one number, such as `[2024]`, where that can be a word. */
export function vectorIn(text: string, takesText: boolean): readonly number[] | null {
  const numbers = /^\[(.*\d.*)\]$/s
    .exec(text)?.[1]
    ?.match(/[^\s,]+/g)
    ?.map(Number)
  if (takesText && numbers?.length === 1) return null
  return numbers?.every(Number.isFinite) ? numbers : null
}
