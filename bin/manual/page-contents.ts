/** The contents with which a long page of the manual begins, made from its headings. */
import {withGenerated} from './markdown-rows.js'

/** A page that has no place for its contents stays as it is. */
export function withContents(page: string): string {
  if (!page.includes('<!-- generated: contents -->')) return page
  const headings = [...page.replace(/^```.*?^```$/gms, '').matchAll(/^(#+) (.+)$/gm)]
  const anchors = anchorsOf(headings.map(([, , heading = '']) => heading))
  const chapters: string[][] = []
  for (const [at, [, level, heading]] of headings.entries()) {
    if (level === '##') chapters.push([])
    if (level === '##' || level === '###') chapters.at(-1)?.push(`[${heading}](#${anchors[at]})`)
  }
  const items = chapters.map(([title, ...parts]) =>
    parts.length === 0 ? `- ${title}` : `- ${title}:\n  ${parts.join(' ·\n  ')}`,
  )
  return withGenerated(page, 'contents', items.join('\n'))
}

/** GitHub's: in lower case, without punctuation, a hyphen for each space, a number for each repetition. */
export function anchorsOf(headings: readonly string[]): readonly string[] {
  const taken = new Set<string>()
  return headings.map((heading) => {
    const shown = heading.replace(/!?\[([^\]]*)\]\([^)]*\)/g, '$1').toLowerCase()
    const slug = shown.replace(/[^\p{L}\p{M}\p{N}\p{Pc}\- ]/gu, '').replaceAll(' ', '-')
    let anchor = slug
    for (let repetition = 1; taken.has(anchor); repetition++) anchor = `${slug}-${repetition}`
    taken.add(anchor)
    return anchor
  })
}
