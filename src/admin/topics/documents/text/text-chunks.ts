/** Cuts Markdown or plain text into chunks: at headings, and in a long section at the largest break that is near. Pure. */
import {Buffer} from 'node:buffer'

export interface TextChunk {
  readonly text: string
  /** The headings above the chunk, from the first level down: `Operations > Backups`. */
  readonly heading: string
  /** Where the chunk begins, from 1. */
  readonly line: number
}

/** About 250 tokens of English or 350 of Chinese, which small models read whole. */
const chunkBytesMax = 1_000
/** Less than this, such as a heading, stays with what follows. */
const chunkBytesMin = 200
const headingCharactersMax = 200
/** After paragraphs, lines, sentences and words. */
const breaks = [/(?<=\n\n)/, /(?<=\n)/, /(?<=[.!?] |[。！？；])/, /(?<= )/]
/** A character has at most four bytes. */
const characters = /.{1,250}/gsu

export function textChunks(content: string, isMarkdown: boolean): TextChunk[] {
  const lines = content.split(/\r\n?|\n/).map((line) => line.trimEnd())
  const sections = isMarkdown ? sectionsOf(lines) : [{heading: '', line: 1, text: lines.join('\n')}]
  return sections.flatMap(({heading, line: first, text: section}) => {
    let next = first
    return packed(piecesOf(section, 0)).flatMap((text) => {
      const line = next + text.search(/[^\n]/)
      next += text.split('\n').length - 1
      return text.trim() === '' ? [] : [{text: text.replace(/^\n+/, '').trimEnd(), heading, line}]
    })
  })
}

/** A heading without a text of its own begins the section of the heading below it. */
function sectionsOf(lines: readonly string[]): TextChunk[] {
  let section = {heading: '', line: 1, text: ''}
  const sections = [section]
  let above: Heading[] = []
  let hasBody = false
  let fence: string | null = null
  const frontMatterEnd = lines[0] === '---' ? lines.indexOf('---', 1) : -1
  for (const [at, line] of lines.entries()) {
    const isProse = fence === null && at > frontMatterEnd
    const found = isProse ? headingAt(lines, at) : null
    if (found !== null) {
      if (hasBody || found.level <= (above.at(-1)?.level ?? 0)) {
        section = {heading: '', line: at + 1, text: ''}
        sections.push(section)
      }
      above = [...above.filter(({level}) => level < found.level), found]
      section.heading = above.map(({title}) => [...title].slice(0, headingCharactersMax).join('')).join(' > ')
      hasBody = false
    } else hasBody ||= at > frontMatterEnd && /[^-=]/.test(line)
    const [, mark, info] = /^\s*(`{3,}(?!.*`)|~{3,})(.*)$/.exec(line) ?? []
    if (fence === null) fence = mark ?? null
    else if (mark?.startsWith(fence) && info === '') fence = null
    // The padding of a table says nothing, and would fill the chunk.
    section.text += `${isProse && line.startsWith('|') ? line.replace(/ {2,}/g, ' ').replace(/-{4,}/g, '---') : line}\n`
  }
  return sections
}

interface Heading {
  readonly level: number
  readonly title: string
}

/** `## Title`, or a line of its own that is underlined. */
function headingAt(lines: readonly string[], at: number): Heading | null {
  const [before = '', line = '', after = ''] = [lines[at - 1], lines[at], lines[at + 1]]
  const [, marks, title = ''] = /^ {0,3}(#{1,6})[ \t](.+)$/.exec(line) ?? []
  if (marks !== undefined) return {level: marks.length, title: title.replace(/ #+$/, '').trim()}
  const isUnderlined = before === '' && /^ {0,3}[\p{L}\p{N}]/u.test(line) && /^ {0,3}(?:=+|-{2,})$/.test(after)
  return isUnderlined ? {level: after.includes('=') ? 1 : 2, title: line.trim()} : null
}

/** Together, the pieces are the text. */
function piecesOf(text: string, level: number): string[] {
  if (Buffer.byteLength(text) <= chunkBytesMax) return [text]
  const at = breaks[level]
  return at === undefined ? (text.match(characters) ?? []) : text.split(at).flatMap((part) => piecesOf(part, level + 1))
}

function packed(pieces: readonly string[]): string[] {
  const chunks = ['']
  let bytes = 0
  for (const piece of pieces) {
    const more = Buffer.byteLength(piece)
    if (bytes >= chunkBytesMin && bytes + more > chunkBytesMax) {
      chunks.push('')
      bytes = 0
    }
    chunks[chunks.length - 1] += piece
    bytes += more
  }
  return chunks
}
