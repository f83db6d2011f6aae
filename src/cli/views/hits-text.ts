/** The hits of a search for words, to be read: where each is from, and the passage with the most of the words. */
import {stripVTControlCharacters} from 'node:util'
import type {DocumentSchema} from '../../admin/topics/documents/document-schema.js'
import type {DocumentRecord} from '../../admin/topics/documents/read-documents.js'
import {isObject} from '../../entity/json.js'
import {cellText, inert} from '../output/render.js'
import {textWidths, wrapped} from '../output/text-width.js'

export interface HitsLayout {
  readonly colors: boolean
  /** Whether long texts are cut down to a passage. */
  readonly truncate: boolean
  /** Of the terminal; null if there is none. */
  readonly width: number | null
}

/** Where a word begins and ends, in code points. */
type Match = readonly [from: number, to: number]

const passageCharacters = 300
/** Before the first match of a passage. */
const leadCharacters = 40
const wordCharactersMax = 20
/** Such a word says too little to choose the passage. */
const shortWord = /^[a-z]{1,3}$/i
const valueCharactersMax = 60
const widthMax = 120
const indent = '    '

export async function hitsText(
  hits: readonly DocumentRecord[],
  {fields}: DocumentSchema,
  layout: HitsLayout,
): Promise<string> {
  const {colors, truncate} = layout
  const embedded = fields.flatMap(({embedding}) => embedding?.fields ?? [])
  const textFields = fields
    .filter(({name, hasTextIndex}) => hasTextIndex || embedded.includes(name))
    .map(({name}) => name)
  const widthOf = await textWidths(hits.flatMap((hit) => Object.values(hit).map((value) => cellText(value, ''))))
  const width = Math.min(widthMax, layout.width ?? widthMax) - indent.length
  const shownWidth = (text: string) => widthOf(stripVTControlCharacters(text))
  const linesOf = (text: string) => wrapped(text, width, shownWidth, {keepsWords: true})
  const styled = (code: number, text: string) => (colors ? `\x1b[${code}m${text}\x1b[0m` : text)
  const blocks = hits.map(({_id: id, _score: score, _matches: matches, ...all}, at) => {
    const {source, line, heading, ...others} = all
    const isChunk = typeof source === 'string' && line !== undefined && String(id).startsWith(`${source}#`)
    const values = Object.entries(isChunk ? others : all).filter(([, value]) => cellText(value, '') !== '')
    const texts = values.filter(([name]) => textFields.includes(name))
    const labelled = values.flatMap(([name, value]) =>
      textFields.includes(name)
        ? []
        : `${inert(name)}: ${passage(cellText(value, ''), [], truncate ? valueCharactersMax : null)}`,
    )
    const paragraphs = texts.map(([name, value]) => {
      const found: Match[] = isObject(matches) && Array.isArray(matches[name]) ? matches[name] : []
      // The title has the headings already.
      const [above = ''] = isChunk && heading ? (/^(?:#+ .*\n+)+/.exec(String(value)) ?? []) : []
      const skipped = [...above].length
      const moved = found.flatMap(([from, to]): Match[] => (from < skipped ? [] : [[from - skipped, to - skipped]]))
      const text = passage(String(value).slice(above.length), moved, truncate ? passageCharacters : null, (word) =>
        styled(33, word),
      )
      return texts.length > 1 ? `${inert(name)}: ${text}` : text
    })
    const title = [
      styled(1, inert(isChunk ? `${source}:${line}` : String(id))),
      isChunk ? cellText(heading, '') : '',
      styled(2, `(${Number(Number(score).toPrecision(3))})`),
    ]
    const lines = [...paragraphs, labelled.join(', ')].flatMap((text) => (text === '' ? [] : linesOf(text)))
    return [
      `${`${at + 1}.`.padEnd(indent.length - 1)} ${title.filter((part) => part !== '').join('  ')}\n`,
      ...lines.map((text) => `${indent}${text}\n`),
    ].join('')
  })
  return blocks.join('\n')
}

/** One line of at most `length` characters, where the most matches are. */
function passage(text: string, matches: readonly Match[], length: number | null, mark = (word: string) => word) {
  const characters = [...text]
  const span = length ?? characters.length
  const telling = matches.filter(([from, to]) => !shortWord.test(characters.slice(from, to).join('')))
  const countFrom = (start: number) => telling.filter(([from, to]) => from >= start && to <= start + span).length
  let start = 0
  for (const [from] of telling) if (countFrom(from - leadCharacters) > countFrom(start)) start = from - leadCharacters
  start = Math.max(0, Math.min(start, characters.length - span))
  let end = Math.min(characters.length, start + span)
  // Words stay whole, in scripts that have spaces.
  const toSpace = (some: string[]) =>
    Math.max(
      0,
      some.findIndex((character) => /\s/.test(character)),
    )
  if (start > 0) start += toSpace(characters.slice(start - 1, start + wordCharactersMax))
  if (end < characters.length) end -= toSpace(characters.slice(end - wordCharactersMax, end + 1).reverse())
  const part = (from: number, to: number) => inert(characters.slice(from, to).join('').replace(/\s+/g, ' '))
  let [shown, done] = [start > 0 ? '… ' : '', start]
  for (const [from, to] of matches) {
    if (from < done || to > end) continue
    shown += `${part(done, from)}${mark(part(from, to))}`
    done = to
  }
  return `${shown}${part(done, end)}${end < characters.length ? ' …' : ''}`
}
