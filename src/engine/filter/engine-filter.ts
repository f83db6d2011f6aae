/** A filter in zvec's language: conditions that a row has to meet together. */

interface ColumnCondition {
  readonly column: string
  /** One comparison, or several joined by AND. */
  readonly text: string
}

/** Empty if every document matches. */
export type EngineFilter = readonly ColumnCondition[]

export const everything: EngineFilter = []

/** Returns a filter for the documents that meet both. */
export function both(left: EngineFilter, right: EngineFilter): EngineFilter {
  if (left.length === 0) return right
  return right.length === 0 ? left : [...left, ...right]
}

/**
 * A query without a vector must return these columns: otherwise zvec fails ("mismatching schema size") when it uses the
 * index of one segment and the rows of another.
 */
export function filteredColumns(filter: EngineFilter): string[] {
  return filter.map(({column}) => column)
}

/**
 * The conditions on indexed columns come first, in one pair of brackets. zvec 0.7.0 uses indexes for one branch of the
 * expression only, and compares rows for the rest. There it misreads the numbers in a list for an indexed column: `IN`
 * finds nothing, and `NOT IN` excludes nothing.
 */
export function filterText(filter: EngineFilter, isIndexed: (column: string) => boolean): string {
  const indexed: string[] = []
  const others: string[] = []
  for (const {column, text} of filter) (isIndexed(column) ? indexed : others).push(text)
  const first = indexed.join(' AND ')
  return others.length === 0 ? first : [...(first === '' ? [] : [`(${first})`]), ...others].join(' AND ')
}
