/** Formats a help page: sections with headers, and lists of names with their meanings, wrapped to the width of the terminal. */
import {textWidths, type WidthOf, wrapped} from '../output/text-width.js'

/** A name and its meaning. */
export interface HelpEntry {
  readonly name: string
  /** Placeholder for the value of a flag, as in `--target=NODE`. */
  readonly value?: string
  readonly meaning: string
}

export interface Section {
  readonly header?: string
  /** Prose is wrapped. Lines are never wrapped, because the user may copy them. */
  readonly body:
    | {readonly prose: string}
    | {readonly lines: readonly string[]}
    | {readonly entries: readonly HelpEntry[]}
}

export interface PageFormat {
  /** Width of the terminal. */
  readonly width: number
  readonly colors: boolean
}

const indent = '  '
/** Space between a name and its meaning. */
const gap = '  '
/** If there is less room than this beside the names of a list, the meanings are placed below the names. */
const besideMin = 24

export async function pageText(sections: readonly Section[], format: PageFormat): Promise<string> {
  const widthOf = await textWidths(sections.flatMap(({header = '', body}) => [header, ...textsOf(body)]))
  return `${sections.map((section) => sectionText(section, format, widthOf)).join('\n\n')}\n`
}

function textsOf(body: Section['body']): readonly string[] {
  if ('prose' in body) return [body.prose.replaceAll('\n', ' ')]
  return 'lines' in body ? body.lines : body.entries.flatMap(({name, meaning}) => [name, meaning.replaceAll('\n', ' ')])
}

function sectionText({header, body}: Section, format: PageFormat, widthOf: WidthOf): string {
  if (header === undefined) return bodyLines(body, format, widthOf).join('\n')
  const inner = {...format, width: format.width - indent.length}
  const lines = bodyLines(body, inner, widthOf).map((line) => (line === '' ? '' : indent + line))
  return [format.colors ? `\u001B[1m${header}\u001B[22m` : header, ...lines].join('\n')
}

function bodyLines(body: Section['body'], format: PageFormat, widthOf: WidthOf): readonly string[] {
  if ('lines' in body) return body.lines
  return 'prose' in body ? wrapped(body.prose, format.width, widthOf) : entryLines(body.entries, format, widthOf)
}

function entryLines(entries: readonly HelpEntry[], format: PageFormat, widthOf: WidthOf): string[] {
  const nameWidths = entries.map((entry) => widthOf(label(entry, {...format, colors: false})))
  const nameWidth = Math.max(...nameWidths)
  const room = format.width - nameWidth - gap.length
  if (room < besideMin) return stackedLines(entries, format, widthOf)
  return entries.flatMap((entry, at) => {
    const [first = '', ...more] = wrapped(entry.meaning, room, widthOf)
    const padding = ' '.repeat(nameWidth - (nameWidths[at] ?? 0)) + gap
    return [label(entry, format) + padding + first, ...more.map((line) => ' '.repeat(nameWidth) + gap + line)]
  })
}

/** Each meaning is below its name, with an empty line between entries. */
function stackedLines(entries: readonly HelpEntry[], format: PageFormat, widthOf: WidthOf): string[] {
  return entries.flatMap((entry, at) => {
    const lines = wrapped(entry.meaning, format.width - indent.length, widthOf).map((line) => indent + line)
    return [...(at === 0 ? [] : ['']), label(entry, format).trimStart(), ...lines]
  })
}

function label({name, value}: HelpEntry, {colors}: PageFormat): string {
  if (value === undefined) return name
  return `${name}=${colors ? `\u001B[4m${value}\u001B[24m` : value}`
}
