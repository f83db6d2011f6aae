import type {WrittenDocument} from '../../admin/topics/documents/change-documents.js'
import type {ExportRow} from '../../admin/topics/documents/export-file.js'
import type {ImportRow} from '../../admin/topics/documents/import-totals.js'
import type {ExplainedSearch} from '../../admin/topics/documents/read-documents.js'
import type {TextImportRow} from '../../admin/topics/documents/text/text-files.js'
import type {MigrationRow} from '../../admin/topics/migration/space-migration.js'
import {isObject} from '../../entity/json.js'
import {ownValue} from '../flags/expression.js'
import type {OutputFormat} from '../flags/global-flags.js'
import {type Column, fieldColumns, tonedColumn, type View, viewOf} from '../output/view.js'

/** Numbers of a vector that a table shows. */
const elementsShown = 3

/** Has a column for each field of the documents. Vectors are shortened unless the format is for programs. */
export function documentView(documents: readonly unknown[], format: OutputFormat): View<unknown> {
  const isWhole = format !== 'table' && format !== 'wide'
  const names = new Set(documents.flatMap((document) => (isObject(document) ? Object.keys(document) : [])))
  const columns = [...names].map((name): [string, Column<unknown>] => [
    name,
    {get: (row) => (isWhole ? valueIn(row, name) : brief(valueIn(row, name))), narrow: 'cut'},
  ])
  return {name: (row) => String(valueIn(row, '_id')), columns: Object.fromEntries(columns)}
}

const valueIn = (row: unknown, name: string) => ownValue(row, name) ?? null

function brief(value: unknown): unknown {
  if (!Array.isArray(value) || value.length <= elementsShown || typeof value[0] !== 'number') return value
  return `[${value.slice(0, elementsShown).join(', ')}, … ${value.length}]`
}

export const explainedSearchView = viewOf<ExplainedSearch>('partition', {
  ...fieldColumns('partition', 'node', 'field', 'by', 'candidates', 'documents', 'indexed'),
  engine_ms: {get: ({engineMs}) => engineMs},
  ...fieldColumns('ms'),
})

export const importView = viewOf<ImportRow>('file', {
  ...fieldColumns('file', 'rows', 'written'),
  refused: {get: ({refused}) => refused, tone: ({refused}) => (refused > 0 ? 'uncertain' : null)},
  replaced: {get: ({replaced}) => replaced, tone: ({replaced}) => (replaced > 0 ? 'uncertain' : null)},
  ...fieldColumns('seconds'),
  per_second: {get: ({perSecond}) => perSecond},
  refused_file: {get: ({refusedFile}) => refusedFile, wide: true},
})

export const textImportView = viewOf<TextImportRow>(
  'space',
  fieldColumns('space', 'files', 'chunks', 'new', 'removed', 'embedded', 'refused', 'seconds'),
)

export const documentCountView = viewOf<{readonly space: string; readonly documents: number}>(
  'documents',
  fieldColumns('space', 'documents'),
)

export const deletedView = viewOf<{readonly space: string; readonly deleted: number}>(
  'deleted',
  fieldColumns('space', 'deleted'),
)

export const writtenView = viewOf<WrittenDocument>('id', {
  ...fieldColumns('id'),
  error: {get: ({error}) => error, tone: ({error}) => (error === null ? null : 'bad')},
  replaced: {
    get: ({replaced}) => (replaced ? 'by a later one' : null),
    tone: ({replaced}) => (replaced ? 'uncertain' : null),
  },
})

export const exportView = viewOf<ExportRow>('file', fieldColumns('file', 'documents', 'bytes', 'seconds'))

export const migrationView = viewOf<MigrationRow>('space', {
  ...fieldColumns('space', 'documents', 'written', 'deleted', 'missing', 'differing', 'extra'),
  searches: {get: ({searches, sameSearches}) => `${sameSearches}/${searches}`},
  verdict: tonedColumn('verdict', {equal: 'good', behind: 'uncertain', different: 'bad'}),
})
