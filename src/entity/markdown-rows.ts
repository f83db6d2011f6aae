/** A table of Markdown with columns that line up, as the formatter has them. */
export function markdownRows(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = header.map((name, column) => Math.max(name.length, ...rows.map((row) => row[column]?.length ?? 0)))
  const line = (cells: readonly string[]) => `| ${cells.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(' | ')} |`
  return [line(header), line(widths.map((width) => '-'.repeat(width))), ...rows.map(line)].join('\n')
}

/** The page with this text in its generated part of that name. Throws if it has no such part. */
export function withGenerated(page: string, name: string, text: string): string {
  const [begin, end] = [`<!-- generated: ${name} -->`, '<!-- end -->']
  const [before, rest] = page.split(begin)
  const [, ...after] = rest?.split(end) ?? []
  if (before === undefined || after.length === 0) throw new Error(`the page has no ${begin} with an ${end} after it`)
  return `${before}${begin}\n\n${text}\n\n${end}${after.join(end)}`
}
