const lengthMax = 120

/** A value of a document in one line. */
export function valueText(value: unknown): string {
  if (value === undefined || value === null) return ''
  const isFlat = Array.isArray(value) && value.every((element) => typeof element !== 'object')
  const text = typeof value === 'string' ? value : isFlat ? value.join(', ') : JSON.stringify(value)
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text
}
