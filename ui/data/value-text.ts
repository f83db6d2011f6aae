/** A value of a document as text. */
export function valueText(value: unknown): string {
  if (value === undefined || value === null) return ''
  const isFlat = Array.isArray(value) && value.every((element) => typeof element !== 'object')
  return typeof value === 'string' ? value : isFlat ? value.join(', ') : JSON.stringify(value)
}

/** The values in a JSON value by their paths, such as `meta.author`. Any other value has the one path that is given. */
export function valuesByPath(path: string, value: unknown): readonly (readonly [path: string, value: unknown])[] {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return [[path, value]]
  return Object.entries(value).flatMap(([key, inner]) => valuesByPath(`${path}.${key}`, inner))
}
