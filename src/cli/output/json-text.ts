/** Characters that JSON does not escape, but that some terminals execute or some readers take as the end of a line. */
const unsafe = /[\u007F-\u009F\u2028\u2029]/g

/** JSON for other programs. Integers above 2^53 become strings, because most programs would round them. */
export function jsonText(value: unknown, indent?: number): string {
  const text: string | undefined = JSON.stringify(
    value,
    (_, item: unknown) => (typeof item === 'bigint' ? String(item) : item),
    indent,
  )
  return (text ?? 'null').replace(unsafe, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)
}
