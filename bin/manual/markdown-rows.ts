/** A table of Markdown. Cells are not padded, so a change of one row changes one line. */
export function markdownRows(header: readonly string[], rows: readonly (readonly string[])[]): string {
  return [header, header.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n')
}

/** The page with this text in its generated part of that name. Throws if it has no such part. */
export function withGenerated(page: string, name: string, text: string): string {
  const [begin, end] = [`<!-- generated: ${name} -->`, '<!-- end -->']
  const [before, rest] = page.split(begin)
  const [, ...after] = rest?.split(end) ?? []
  if (before === undefined || after.length === 0) throw new Error(`the page has no ${begin} with an ${end} after it`)
  return `${before}${begin}\n\n${text}\n\n${end}${after.join(end)}`
}
