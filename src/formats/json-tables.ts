/**
 * Tables that programs write as one JSON object. Pure.
 *
 *     pandas     {"text": {"0": "a"}}   {"0": {"text": "a"}}   {"columns": […], "data": [[…]]}   {"schema": …, "data": [{…}]}
 *     columns    {"id": ["a"], "text": ["b"]}
 *     Chroma     {"ids": […], "embeddings": […], "documents": […], "metadatas": […]}
 *     an answer  {"data": [{…}], "total": 1}
 */
import {floatsOfBase64} from '../entity/base64-vector.js'
import {isObject, type JsonObject, ownField} from '../entity/json.js'
import {sentence} from '../entity/sentence.js'
import {misuse} from '../errors/coded-error.js'
import {indexName} from './table-header.js'

const chromaColumns = {ids: 'id', embeddings: 'embedding', documents: 'document', metadatas: 'metadata', uris: 'uri'}
const listName = /^(?:data|items|rows|records|documents|docs|results|vectors|points|embeddings|objects)$/

/** The rows, if the only object of a file is a table; null if it is a row itself. Errors: USAGE. */
export function tableRows(whole: JsonObject, path: string): readonly unknown[] | null {
  const {columns, index, data, schema, ids} = whole
  const members = Object.entries(whole)
  const values = Object.values(whole)
  if (Array.isArray(columns) && Array.isArray(data) && data.every(Array.isArray)) {
    const rows = data.map((cells) => Object.fromEntries(cells.map((cell, at) => [columns[at] ?? at, cell])))
    return Array.isArray(index) ? withIndex(rows, index) : rows
  }
  if (isObject(schema) && String(schema.primaryKey) === 'index' && Array.isArray(data) && data.every(isObject)) {
    return withIndex(
      data.map(({index: _, ...row}) => row),
      data.map((row) => row.index),
    )
  }
  if (Array.isArray(ids) && ('metadatas' in whole || 'documents' in whole || 'embeddings' in whole)) {
    const others = members.filter(
      ([name, list]) =>
        name !== 'included' && Array.isArray(list) && !(name === 'uris' && list.every((uri) => uri === null)),
    )
    return byColumns(
      others.map(([name, list]) => [String(ownField(chromaColumns, name) ?? name), list as unknown[]]),
      path,
    )
  }
  if (values.length > 0 && values.every(isObject)) return byLabels(whole as Record<string, JsonObject>, path)
  const lists = members.filter((member): member is [string, unknown[]] => Array.isArray(member[1]))
  const hasVector = lists.some(([, list]) => list.length > 0 && list.every((item) => typeof item === 'number'))
  const hasId = members.some(([name]) => /^_?id$/i.test(name))
  if (lists.length > 1 && lists.length === members.length) {
    if (hasId || !hasVector || lists.some(([, list]) => Array.isArray(list[0]))) return byColumns(lists, path)
  }
  const [[name, list] = ['', []], other] = lists.filter(([, items]) => items.some((item) => typeof item === 'object'))
  // Texts beside a list of another name may be a document, such as a title beside its authors.
  const isEnvelope = listName.test(name) || !values.some((value) => typeof value === 'string')
  return list.length > 0 && other === undefined && isEnvelope && !hasVector && (!hasId || name === 'embeddings')
    ? list
    : null
}

/** The rows of an answer of OpenAI's embeddings API, or of a line in the output of its batches; null for any other object. */
export function embeddingRows(answer: JsonObject): JsonObject[] | null {
  const {custom_id: id, response} = answer
  const {object, data} = id !== undefined && isObject(response) && isObject(response.body) ? response.body : answer
  if (object !== 'list' || !Array.isArray(data) || data.length === 0) return null
  if (!data.every((item) => isObject(item) && 'embedding' in item)) return null
  return (data as JsonObject[])
    .toSorted((a, b) => Number(a.index) - Number(b.index))
    .map(({embedding}, at) => ({
      ...(id === undefined ? {} : {id: data.length === 1 ? id : `${id}-${at}`}),
      embedding: typeof embedding === 'string' ? (floatsOfBase64(embedding) ?? embedding) : embedding,
    }))
}

/** Whether it is a line in the output of a batch that has no answer. */
export function isFailedRequest(line: unknown): boolean {
  if (!isObject(line) || !('custom_id' in line && 'error' in line && 'response' in line)) return false
  return line.response === null || (isObject(line.response) && Number(line.response.status_code) >= 400)
}

function byColumns(columns: readonly (readonly [string, readonly unknown[]])[], path: string): JsonObject[] {
  const lengths = new Set(columns.map(([, {length}]) => length))
  if (lengths.size > 1) {
    const each = columns.map(([name, {length}]) => `${name} ${length}`).join(', ')
    throw misuse(sentence`the columns of ${path} have different lengths: ${each}`)
  }
  return (columns[0]?.[1] ?? []).map((_, at) => Object.fromEntries(columns.map(([name, cells]) => [name, cells[at]])))
}

/** The outer names are those of the columns or of the rows. Rows are numbered, or the values of a column have one type. */
function byLabels(table: Readonly<Record<string, JsonObject>>, path: string): JsonObject[] {
  const [outer, parts] = [Object.keys(table), Object.values(table)]
  const inner = [...new Set(parts.flatMap(Object.keys))]
  const across = (key: string) => parts.map((part) => ownField(part, key))
  const areNumbers = (names: readonly string[]) => names.every((name) => /^\d+$/.test(name))
  const haveOneType = (cells: readonly unknown[]) =>
    new Set(
      cells
        .filter((cell) => cell !== null && cell !== undefined)
        .map((cell) => (typeof cell === 'bigint' ? 'number' : typeof cell)),
    ).size <= 1
  const proofs = [
    [areNumbers(inner), areNumbers(outer)],
    [parts.every((part) => haveOneType(Object.values(part))), inner.every((key) => haveOneType(across(key)))],
    [false, parts.some((part) => Object.keys(part).length < inner.length)],
  ]
  const [hasColumnsOutside] = proofs.find(([a, b]) => a !== b) ?? []
  if (hasColumnsOutside === undefined) {
    const detail = sentence`${path} does not tell whether ${outer.slice(0, 3).join(', ')} are its rows or its columns`
    const hint = sentence`write it in pandas with reset_index().to_json(orient='records')`
    throw misuse(detail, hint)
  }
  if (!hasColumnsOutside) return withIndex(parts, outer)
  const rowOf = (key: string) =>
    Object.fromEntries(Object.entries(table).map(([name, part]) => [name, ownField(part, key)]))
  return withIndex(inner.map(rowOf), inner)
}

function withIndex(rows: JsonObject[], labels: readonly unknown[]): JsonObject[] {
  const columns = Object.keys(rows[0] ?? {})
  const name = indexName(columns, labels)
  const free = columns.includes(name) ? `${name} (2)` : name
  return name === '' ? rows : rows.map((row, at) => ({[free]: labels[at], ...row}))
}
