/** Filters as rows of a form. A row without a value has no effect yet. One with a wrong value has none either, and says so. */
import {useRef} from 'preact/hooks'
import type {SpaceInfo} from '../../src/entity/report.js'
import {setParameters} from '../address.js'
import {exactNumber} from '../api.js'
import {t} from '../words.js'
import {canFilter, type FilterField, type ValueKind} from './fields.js'
import type {Settings} from './settings.js'

/** As the router takes it. */
export interface Filter {
  readonly operator: 'AND' | 'OR'
  readonly conditions: readonly (Condition | Filter)[]
}

export interface Condition {
  readonly field: string
  readonly operator: string
  readonly value: unknown
}

export function allOf(parts: readonly (Condition | Filter | undefined)[]): Filter | undefined {
  const conditions = parts.flatMap((part) =>
    part === undefined ? [] : part.operator === 'AND' && 'conditions' in part ? part.conditions : [part],
  )
  return conditions.length === 0 ? undefined : {operator: 'AND', conditions}
}

interface FilterRow {
  readonly field: string
  readonly kind: ValueKind
  readonly operator: string
  readonly value: string
}

export interface FilterState {
  readonly operator: 'AND' | 'OR'
  readonly rows: readonly FilterRow[]
}

const operators: Readonly<Record<ValueKind, readonly string[]>> = {
  number: ['=', '!=', '<', '<=', '>', '>='],
  date: ['=', '!=', '<', '<=', '>', '>='],
  texts: ['IN', 'NOT IN', '=', '!='],
  bool: ['='],
}

/** The address has `filter=[["year","number",">","2012"]]`, and `match=any` if one row is enough. */
export function filterIn(settings: Settings, space: SpaceInfo): FilterState {
  const rows = settings
    .conditions('filter', isStoredRow, ([field, kind]) => canFilter(space, field, kind))
    .map(([field, kind, operator, value]) => ({field, kind, operator, value}))
  return {operator: settings.read('match', (text) => (text === 'any' ? 'OR' : undefined)) ?? 'AND', rows}
}

function isStoredRow(row: unknown): row is readonly [string, ValueKind, string, string] {
  if (!Array.isArray(row) || row.length !== 4 || row.some((part) => typeof part !== 'string')) return false
  return Object.entries(operators).some(([kind, allowed]) => kind === row[1] && allowed.includes(row[2]))
}

function setFilter({operator, rows}: FilterState): void {
  const stored = rows.map(({field, kind, operator, value}) => [field, kind, operator, value])
  setParameters({filter: rows.length === 0 ? '' : JSON.stringify(stored), match: operator === 'OR' ? 'any' : ''})
}

/** Undefined if no row is complete. */
export function filterOf({operator, rows}: FilterState): Filter | undefined {
  const conditions = rows.flatMap((row) => {
    const value = writtenValue(row)
    return value === null ? [] : [{field: row.field, operator: row.operator, value}]
  })
  return conditions.length === 0 ? undefined : {operator, conditions}
}

function takesList({operator}: FilterRow): boolean {
  return operator.endsWith('IN')
}

function writtenValue(row: FilterRow): unknown {
  const {kind} = row
  const text = row.value.trim()
  if (text === '') return null
  if (kind === 'bool') return /^(true|false)$/.test(text) ? text === 'true' : null
  if (kind === 'number') return Number.isFinite(Number(text)) ? exactNumber(text) : null
  // Seconds since 1970. A year alone goes as a text, which the router refuses.
  if (kind === 'date' && /^-?\d{5,}$/.test(text)) return exactNumber(text)
  if (!takesList(row)) return text
  return text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '')
}

const placeholders = {number: '', texts: '', date: '2026-01-31', bool: 'true, false'}

interface Props {
  readonly fields: readonly FilterField[]
  readonly state: FilterState
}

export function FilterEditor({fields, state}: Props) {
  const adding = useRef<HTMLButtonElement>(null)
  const [first] = fields
  const {rows, operator} = state
  if (first === undefined && rows.length === 0)
    return <p class="fine">{t('This space has no indexed fields to filter by.')}</p>
  const setRow = (at: number, row: FilterRow) => setFilter({...state, rows: rows.with(at, row)})
  return (
    <fieldset class="filters">
      <legend>{t('Filters')}</legend>
      {rows.length > 1 && (
        <select
          aria-label={t('Combine')}
          value={operator}
          onChange={({currentTarget: {value}}) => setFilter({...state, operator: value === 'OR' ? 'OR' : 'AND'})}
        >
          <option value="AND">{t('all of them')}</option>
          <option value="OR">{t('any of them')}</option>
        </select>
      )}
      {rows.map((row, at) => (
        <div class="filter" key={at}>
          <Row row={row} fields={fields} onChange={(changed) => setRow(at, changed)} />
          <button
            type="button"
            class="quiet"
            aria-label={t('Remove this filter')}
            onClick={() => {
              setFilter({...state, rows: rows.toSpliced(at, 1)})
              adding.current?.focus()
            }}
          >
            ×
          </button>
        </div>
      ))}
      {first !== undefined && (
        <button
          ref={adding}
          type="button"
          class="quiet"
          onClick={() => setFilter({...state, rows: [...rows, emptyRow(first)]})}
        >
          + {t('Add a filter')}
        </button>
      )}
    </fieldset>
  )
}

function emptyRow({name, kind}: FilterField): FilterRow {
  return {field: name, kind, operator: operators[kind][0] ?? '=', value: ''}
}

interface RowProps {
  readonly row: FilterRow
  readonly fields: readonly FilterField[]
  readonly onChange: (row: FilterRow) => void
}

function Row({row, fields, onChange}: RowProps) {
  const {kind} = row
  const names = new Set([...fields.map(({name}) => name), row.field])
  const isWrong = row.value.trim() !== '' && writtenValue(row) === null
  const choose = (name: string) => {
    const field = fields.find((each) => each.name === name)
    if (field !== undefined) onChange(field.kind === kind ? {...row, field: name} : emptyRow(field))
  }
  return (
    <>
      <select aria-label={t('Field')} value={row.field} onChange={({currentTarget: {value}}) => choose(value)}>
        {[...names].map((name) => (
          <option key={name} value={name}>
            {name}
          </option>
        ))}
      </select>
      <select
        aria-label={t('Operator')}
        value={row.operator}
        onChange={({currentTarget: {value}}) => onChange({...row, operator: value})}
      >
        {operators[kind].map((operator) => (
          <option key={operator}>{operator}</option>
        ))}
      </select>
      <input
        aria-label={t('Value')}
        inputMode={kind === 'number' ? 'decimal' : 'text'}
        placeholder={takesList(row) ? t('one or more, with commas') : placeholders[kind]}
        aria-invalid={isWrong}
        value={row.value}
        onInput={({currentTarget: {value}}) => onChange({...row, value})}
      />
      {isWrong && (
        <p class="failure" role="alert">
          {t(
            kind === 'bool'
              ? 'This filter is not applied: type true or false.'
              : 'This filter is not applied: type a number, such as 1200 or -0.5.',
          )}
        </p>
      )}
    </>
  )
}
