/** Checks `partition_rule` of a space (`docs/spaces.md`). */
import {parseTimestamp} from './date.js'
import {type FieldSpec, FieldType, fieldTypeOf} from './field.js'
import {asText, isObject, type JsonObject} from './json.js'
import type {PartitionRange, PartitionRule} from './space.js'

const rangesMax = 1_024
export const partitionsTotalMax = 16_384

/**
 * Returns why the rule does not fit the fields, which are already checked, or null, which means that it is a
 * `PartitionRule`.
 */
export function partitionRuleFault(rule: unknown, fields: readonly FieldSpec[], partitionNum: number): string | null {
  if (!isObject(rule)) return 'partition_rule should be an object'
  if (rule.type !== 'RANGE') return 'now only support partition type of RANGE'
  const field = fields.find(({name}) => name === rule.field)
  if (field === undefined) return `partition field [${asText(rule.field ?? '')}] not in space fields`
  if (fieldTypeOf(field) !== FieldType.date) {
    return 'currently only partition field with DATE data type are supported'
  }
  return rangesFault(rule.ranges) ?? totalFault((rule.ranges as readonly unknown[]).length * partitionNum)
}

/** Returns why these ranges cannot join the rule, or null, which means that they are a list of `PartitionRange`. */
export function newRangesFault(
  rule: PartitionRule,
  ranges: readonly PartitionRange[],
  partitionNum: number,
): string | null {
  if (ranges.length === 0) return 'partition_rule ranges can not be empty'
  const known = new Set(rule.ranges.map(({name}) => name))
  const taken = ranges.find((range) => isObject(range) && known.has(asText(range.name)))
  if (taken !== undefined) return `range partition name [${taken.name}] already exists`
  const all = [...rule.ranges, ...ranges]
  return rangesFault(ranges) ?? rangesFault(inOrder(all)) ?? totalFault(all.length * partitionNum)
}

function totalFault(total: number): string | null {
  return total > partitionsTotalMax ? `partitions:[${total}] should not exceed ${partitionsTotalMax}` : null
}

/**
 * The ranges of a later rule among which the dates of the named range are divided: the new ones that directly precede
 * it, and last the range itself.
 */
export function rangeParts(name: string, before: PartitionRule, {ranges}: PartitionRule): readonly PartitionRange[] {
  const previous = before.ranges[before.ranges.findIndex((range) => range.name === name) - 1]
  const after = (named: string | undefined) => ranges.findIndex((range) => range.name === named) + 1
  return ranges.slice(after(previous?.name), after(name))
}

/** Ranges by the time of their end, as far as they have one. They are not checked yet. */
export function inOrder(ranges: unknown): readonly PartitionRange[] {
  if (!Array.isArray(ranges)) return []
  const endOf = (range: unknown) => (isObject(range) ? parseTimestamp(asText(range.value)) : null) ?? 0n
  return (ranges as readonly PartitionRange[]).toSorted((a, b) => (endOf(a) < endOf(b) ? -1 : 1))
}

function rangesFault(ranges: unknown): string | null {
  if (!Array.isArray(ranges) || ranges.length === 0) return 'partition_rule ranges can not be empty'
  if (ranges.length > rangesMax) return `partition_rule ranges:[${ranges.length}] should not exceed ${rangesMax}`
  const names = new Set<string>()
  let before: {readonly text: string; readonly bound: bigint} | null = null
  for (const [position, range] of ranges.entries()) {
    const {name, value}: JsonObject = isObject(range) ? range : {}
    if (typeof name !== 'string' || name === '') return `ranges[${position}] name can not be empty`
    if (typeof value !== 'string' || value === '') return `ranges[${position}] value can not be empty`
    if (names.has(name)) return `range partition name [${name}] can not be duplicate`
    names.add(name)
    const bound = parseTimestamp(value)
    if (bound === null) return `range partition value [${value}] can not be parsed as date`
    if (before !== null && bound <= before.bound) {
      return `range partition value needs to be increasing, but ${value} follows ${before.text}`
    }
    before = {text: value, bound}
  }
  return null
}
