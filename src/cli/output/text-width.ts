/**
 * Width of a text in terminal columns. ASCII characters take one column and Chinese characters two. A library is loaded only for
 * other texts.
 */
export type WidthOf = (text: string) => number

/** Characters of one column: ASCII, the marks for missing and shortened values, and punctuation. */
const narrow = ' -~–…‘’“”'
const wide = '\u3001-\u3011\u3400-\u4DBF\u4E00-\u9FFF\uFF01-\uFF60'
const plain = new RegExp(`^[${narrow}${wide}]*$`)
const twoColumns = new RegExp(`[${wide}]`, 'g')

export async function textWidths(texts: Iterable<string>): Promise<WidthOf> {
  for (const text of texts) {
    if (plain.test(text)) continue
    const {default: measure} = await import('string-width')
    return (each) => (plain.test(each) ? plainWidth(each) : measure(each))
  }
  return plainWidth
}

function plainWidth(text: string): number {
  return text.length + (text.match(twoColumns)?.length ?? 0)
}

/** Shortens a text to `width` columns and marks the cut. */
export function fitted(text: string, width: number, widthOf: WidthOf): string {
  if (widthOf(text) <= width) return text
  let kept = ''
  let used = 0
  for (const {segment} of new Intl.Segmenter().segment(text)) {
    const more = widthOf(segment)
    if (used + more > width - 1) break
    kept += segment
    used += more
  }
  return `${kept}…`
}

/**
 * A word with the spaces before it. Lines may break between alternatives (`a|b`), and between any two Chinese characters except
 * before closing and after opening punctuation.
 */
const word = / *[（“《]*(?:\p{Script=Han}|[^\s|\p{Script=Han}（“《]+\|?|[^ ])[，。：；、）”》？！]*/gu

/** Breaks a text into lines of at most `width` columns. A longer word continues on the next line, unless `keepsWords`. */
export function wrapped(text: string, width: number, widthOf: WidthOf, {keepsWords = false} = {}): string[] {
  const parts = (each: string) => (keepsWords || widthOf(each.trim()) <= width ? [each] : [...each])
  return text.split('\n').flatMap((paragraph) => {
    const lines: string[] = []
    for (const each of paragraph.match(word)?.flatMap(parts) ?? []) {
      const line = lines.pop()
      if (line === undefined) lines.push(each.trimStart())
      else if (widthOf(line + each) <= width) lines.push(line + each)
      else lines.push(line, each.trimStart())
    }
    return lines.length === 0 ? [''] : lines
  })
}
