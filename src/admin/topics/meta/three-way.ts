/**
 * Merges two independent changes of a text. A field that only one side changed takes that side's value. If both sides
 * changed a field, both values are kept between git's conflict markers, and the operator chooses.
 */
import {isObject, ownField, stringifyJson} from '../../../entity/json.js'
import {objectOrNull} from '../../session/loose-json.js'

export interface ThreeTexts {
  readonly base: string
  readonly mine: string
  readonly theirs: string
}

interface Conflict {
  readonly mine: unknown
  readonly theirs: unknown
}

const indent = 2

export function mergedText(texts: ThreeTexts): string {
  const [base, mine, theirs] = [texts.base, texts.mine, texts.theirs].map(objectOrNull)
  if (base == null || mine == null || theirs == null) return marked([texts.mine], [texts.theirs])
  const conflicts: Conflict[] = []
  const merged = merge(base, mine, theirs, conflicts)
  const lines = stringifyJson(merged, indent).split('\n')
  return `${lines.map((line) => withConflict(line, conflicts)).join('\n')}\n`
}

/** Whether the text still contains conflict markers. */
export function hasMarks(text: string): boolean {
  return /^(<{7} |={7}$|>{7} )/m.test(text)
}

function merge(base: unknown, mine: unknown, theirs: unknown, conflicts: Conflict[]): unknown {
  if (isSame(mine, theirs) || isSame(theirs, base)) return mine
  if (isSame(mine, base)) return theirs
  if (isObject(mine) && isObject(theirs) && isObject(base)) {
    const names = new Set([base, mine, theirs].flatMap(Object.keys))
    const fields = [...names].map((name) => {
      return [name, merge(ownField(base, name), ownField(mine, name), ownField(theirs, name), conflicts)] as const
    })
    return Object.fromEntries(fields.filter(([, value]) => value !== undefined))
  }
  conflicts.push({mine, theirs})
  return placeholder(conflicts.length - 1)
}

/** Represents a conflict until the text is formatted. No record contains such a text. */
function placeholder(at: number): string {
  return `\u{fffc}clash ${at}\u{fffc}`
}

function withConflict(line: string, conflicts: readonly Conflict[]): string {
  const [, before = '', at, comma = ''] = /^(.*)"\u{fffc}clash (\d+)\u{fffc}"(,?)$/u.exec(line) ?? []
  const conflict = conflicts[Number(at)]
  if (at === undefined || conflict === undefined) return line
  const margin = /^ */.exec(before)?.[0] ?? ''
  const side = (value: unknown) =>
    value === undefined ? [] : [`${before}${stringifyJson(value, indent).replaceAll('\n', `\n${margin}`)}${comma}`]
  return marked(side(conflict.mine), side(conflict.theirs))
}

function marked(mine: readonly string[], theirs: readonly string[]): string {
  const side = (lines: readonly string[]) => lines.map((line) => line.replace(/\n$/, ''))
  return ['<<<<<<< yours', ...side(mine), '=======', ...side(theirs), '>>>>>>> stored'].join('\n')
}

function isSame(one: unknown, other: unknown): boolean {
  if (one === undefined || other === undefined) return one === other
  return stringifyJson(one) === stringifyJson(other)
}
