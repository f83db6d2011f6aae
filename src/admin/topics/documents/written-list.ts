/**
 * Lists and objects in the cells of a table, as programs print them. Pure.
 *
 *     Python      ['a', "it's"]   (0.5, 1.0)   [np.float32(0.5)]   {'page': 1, 'public': True}
 *     NumPy       ['a' 'b']       [0.5 1. ]    array([0.5, 1. ], dtype=float32)
 *     DuckDB      [a, 'b, c']     {'source': a.md, 'page': 1}
 *     PostgreSQL  {a,"b, c"}      {0.5,1}
 */
import {jsonOrNull, parseJson} from '../../../entity/json.js'
import {Decimal} from '../../../formats/decimal.js'

const number = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i

/** The elements of a vector: numbers, and the text of whatever is none. */
export function writtenVector(text: string): readonly unknown[] {
  const json = text.startsWith('[') ? jsonOrNull(text) : null
  if (Array.isArray(json) && typeof json[0] !== 'string') return withNumbers(json)
  const elements = text
    .replace(/^\s*(?:array|tensor)\((\[[^)]*\])[\s\S]*\)\s*$/, '$1')
    .replaceAll(/\b(?:np|numpy)\.\w+\(([^)]*)\)/g, '$1')
    .replace(/^\s*(?:\[\[([\s\S]*)\]\]|\[([\s\S]*)\]|\(([\s\S]*?),?\)|\{([\s\S]*)\})\s*$/, '$1$2$3$4')
    .trim()
  if (elements === '') return []
  // Between semicolons, and in numbers with spaces between them, a comma is the decimal sign.
  const isSpaced = /\d,\d+,?[ \t]+[-+]?\d+,\d/.test(elements) && !/\.|,\d+,\d/.test(elements)
  const commas = elements.includes(';') ? /,/g : isSpaced ? /,(?=\d)/g : null
  const parts = (commas === null ? elements : elements.replace(commas, '.')).split(/\s*[,;\s]\s*/)
  return parts.map((part) => (number.test(part) ? Number(part) : part || null))
}

/** Some programs put quotes around every number. Others write one vector as a matrix with one row. */
export function withNumbers(list: readonly unknown[]): readonly unknown[] {
  if (list.length === 1 && Array.isArray(list[0])) return list[0]
  if (typeof list[0] !== 'string' && !(list[0] instanceof Decimal)) return list
  return list.map((item) =>
    typeof item !== 'boolean' && !Array.isArray(item) && number.test(String(item)) ? Number(String(item)) : item,
  )
}

/** NumPy and PyTorch print only both ends of a long array. */
export function isShortened(text: string): boolean {
  return text.includes('...') && /^\s*(?:\w+\()?\[+[-+\d.e,\s]+\s\.\.\.,?\s+[-+]?\d/.test(text)
}

const postgresItem = String.raw`(?:"(?:[^"\\]|\\.)*"|[^\s"',{}\\][^\s",{}\\]*)`
const postgresList = new RegExp(`^\\{(?:${postgresItem}(?:,${postgresItem})*)?\\}$`, 's')

/** The items of a list, of which those without quotes stay texts. Null if the text is no list. */
export function writtenList(text: string): readonly unknown[] | null {
  if (postgresList.test(text.trim())) {
    return (text.match(new RegExp(postgresItem, 'gs')) ?? []).map((item) =>
      item[0] === '"' ? item.slice(1, -1).replaceAll(/\\(.)/gs, '$1') : item === 'NULL' ? null : item,
    )
  }
  // Round brackets and braces are also around ordinary words.
  if (!/^\s*(?:\[|array\(\[|[({]\s*['"])/.test(text)) return null
  const printed = () => printedValue(text, (word) => (/^(?:None|NULL)$/.test(word) ? null : word))
  const value = jsonOrNull(text) ?? printed()
  if (!Array.isArray(value)) return null
  // JSON turns 3.10 into 3.1.
  const written = value.some((item) => typeof item === 'number') ? printed() : null
  return Array.isArray(written) ? value.map((item, at) => (typeof item === 'number' ? written[at] : item)) : value
}

/** An object or a list, with numbers and truth values where they have no quotes. Null if the text is neither. */
export function writtenStructure(text: string): object | null {
  if (!/^\s*(?:\[|\{\s*['"}]|\(\s*[-\d])/.test(text)) return null
  const value = jsonOrNull(text) ?? printedValue(text, valueOfWord)
  return typeof value === 'object' ? value : null
}

function valueOfWord(word: string): unknown {
  if (/^(?:None|NULL|nan)$/.test(word)) return null
  if (/^(?:[Tt]rue|[Ff]alse)$/.test(word)) return word.toLowerCase() === 'true'
  return /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[-+]\d+)?$/.test(word) ? parseJson(word) : word
}

const depthMax = 100
const quoted = /'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"/sy
const closing: Readonly<Record<string, RegExp>> = {'[': /\]/y, '(': /\)/y, '{': /\}/y}
const escapes: Readonly<Record<string, string>> = {n: '\n', r: '\r', t: '\t'}

/** Null if the text is not one whole value. */
function printedValue(text: string, readWord: (word: string) => unknown): unknown {
  let at = 0
  const take = (pattern: RegExp): string | undefined => {
    while (text.charCodeAt(at) <= 0x20) at++
    pattern.lastIndex = at
    const [found] = pattern.exec(text) ?? []
    at += found?.length ?? 0
    return found
  }
  /** Undefined where the text has no value. */
  const value = (depth: number): unknown => {
    if (depth > depthMax) return undefined
    if (take(/(?:array|np\.\w+)\(/y) !== undefined) {
      const inner = value(depth + 1)
      return take(/(?:,\s*dtype=[^)]*)?\)/y) === undefined ? undefined : inner
    }
    const string = take(quoted)
    if (string !== undefined) return unescaped(string.slice(1, -1))
    const end = closing[take(/[[({]/y) ?? '']
    if (end !== undefined) return members(end, depth + 1)
    const word = take(/[^,'"[\](){}]+/y)
    return word === undefined ? undefined : readWord(word.trimEnd())
  }
  const members = (end: RegExp, depth: number): unknown => {
    const [items, entries]: [unknown[], [string, unknown][]] = [[], []]
    while (take(end) === undefined) {
      const first = value(depth)
      const isName = typeof first === 'string' && take(/:/y) !== undefined
      const item = isName ? value(depth) : first
      if (item === undefined) return undefined
      if (isName) entries.push([first, item])
      else items.push(item)
      // Only NumPy leaves out commas, and it has quotes around every text.
      if (take(/,|(?=[\])}])|(?<=['"\]}]\s+)(?=['"[{])/y) === undefined) return undefined
    }
    return entries.length === 0 ? items : items.length === 0 ? Object.fromEntries(entries) : undefined
  }
  const found = value(0)
  return take(/$/y) === undefined ? null : (found ?? null)
}

function unescaped(text: string): string {
  return text.replaceAll(/\\(x[\da-f]{2}|u[\da-f]{4}|U000[\da-f]{5}|[nrt'"\\])/g, (_, code: string) =>
    code.length > 1 ? String.fromCodePoint(Number.parseInt(code.slice(1), 16)) : (escapes[code] ?? code),
  )
}
