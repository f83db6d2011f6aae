/**
 * The limits of requests. What checks a limit, its error, the table in `docs/rest.md` and the tests take it from
 * here.
 */

export interface Limit {
  /** What is counted, as the manual names it. */
  readonly what: string
  readonly max: number
  readonly unit?: 'bytes'
  /** What the manual adds. */
  readonly note?: string
}

const kib = 1024
const mib = 1024 * kib

/** For a field that defines its own index for filters. If the index is only in the list of the space, `limits.string` applies, as in Vearch. */
export const indexedStringBytesMax = 1_024

export const limits = {
  dimension: {what: 'dimensions of a vector', max: 20_000},
  indexedFields: {what: 'fields with an index for filters, in a space', max: 128},
  partitions: {what: 'partitions of a space', max: 1_024, note: '16,384 with a rule by date'},
  string: {
    what: 'a string',
    max: 65_535,
    unit: 'bytes',
    note: '1,024 if its index stands in the field and not in `indexes`',
  },
  json: {what: 'a value of type `json`', max: mib, unit: 'bytes'},
  id: {what: '`_id`', max: 65_535, unit: 'bytes'},
  /** The engine writes the lists of a document in one step, during which it answers nobody. */
  elements: {what: 'strings in the arrays of a document that is written', max: 65_536},
  ids: {what: 'ids in one query or delete', max: 499},
  conditions: {what: 'conditions in a filter', max: 1_000},
  values: {what: 'values in the lists of a filter', max: 20_000},
  filterDepth: {what: 'filters inside each other', max: 10},
  queries: {what: 'vectors to look for in one search', max: 10_000},
  parts: {what: 'elements of `vectors` and of `texts` in a search', max: 100},
  searchedText: {what: 'characters of a text to look for', max: 10_000},
  groups: {what: 'groups of a search, and candidates of `mmr`', max: 1_000},
  facets: {what: 'facets of a count, and keys of `sort`', max: 32},
  facetLimit: {what: '`limit` of a facet', max: 1_000},
  facetValues: {what: 'different values of a facet in one partition', max: 1_000_000},
  hits: {what: 'hits of a search: its vectors × (`offset` + `limit`)', max: 1_000_000},
  /** While it is made, an answer takes several times its size in memory. */
  result: {
    what: 'the answer to a query, a delete or a search with one vector',
    max: 64 * mib,
    unit: 'bytes',
    note: 'a single document may be larger',
  },
  answer: {what: 'the answer to a search with several vectors', max: 256 * mib, unit: 'bytes'},
  page: {what: 'documents in a page of a scroll or of a sorted query', max: 10_000},
  /** A page ends there, and its cursor leads to the other documents. */
  pageBytes: {what: 'a page of a scroll', max: 8 * mib, unit: 'bytes', note: 'a single document may be larger'},
  depth: {what: 'lists and objects within each other in a request', max: 100},
  document: {what: 'a document', max: 16 * mib, unit: 'bytes'},
  containers: {what: 'lists and objects in a request without documents', max: 100_000},
  keys: {what: 'keys of an object in a request', max: 20_000},
  readBody: {what: 'a request to a router without documents', max: 32 * mib, unit: 'bytes'},
  routerBody: {what: 'an upsert', max: 256 * mib, unit: 'bytes'},
  masterBody: {what: 'a request to a master', max: 16 * mib, unit: 'bytes'},
} as const satisfies Readonly<Record<string, Limit>>
