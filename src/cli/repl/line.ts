/**
 * Syntax of lines in the REPL and in scripts. Pure.
 *
 *     line     = ["$" name "="] source {"|" stage} | "for" name "in" expression ":" line | "set" ("-e" | "+e" | "-k")
 *     source   = command | "$" name …            an existing value, as an expression
 *     stage    = see `stages.ts`; `> file` needs no bar before it
 *     command  = words as in a shell: '…' is literal, "…" and unquoted text may contain $name, \ escapes one character
 *     comment  = "#" at the start of a line, or as a word of its own, to the end of the line
 *
 * Expressions are those of `flags/expression.ts`. Bars and brackets within quotes, and `||`, do not end an expression.
 */
import {sentence} from '../../entity/sentence.js'
import {misuse} from '../../errors/coded-error.js'

export type ReplLine =
  | {readonly type: 'nothing'}
  /** A quote is open, or the line ends in a bar or a backslash, so the next line belongs to it. */
  | {readonly type: 'incomplete'}
  | {readonly type: 'set'; readonly stopsAtErrors: boolean}
  | {readonly type: 'loop'; readonly name: string; readonly items: string; readonly body: string}
  | {
      readonly type: 'pipeline'
      /** Name of the variable without `$`; null if the result is shown. */
      readonly name: string | null
      readonly source: string
      readonly isValue: boolean
      readonly stages: readonly string[]
    }

/** Matches a comment, or else quoted or escaped text as group 1, so that a `#` within that text begins no comment. */
const comment = /('[^']*'?|"[^"\\]*(?:\\.[^"\\]*)*"?|\\.)|(?<=\s)#+(?!\S)[^\n]*/gs
const assignment = /^\s*\$(\w+)\s*=(?![=~])\s*/

/** The variable that a line sets, even if the rest of the line is invalid. */
export function assignedName(text: string): string | null {
  return assignment.exec(text)?.[1] ?? null
}

export function parseLine(text: string): ReplLine {
  const line = text.replace(comment, '$1').replaceAll('\\\n', ' ').trim()
  if (line === '' || line.startsWith('#')) return {type: 'nothing'}
  const [, option] = /^set\s+(-e|\+e|-k)$/.exec(line) ?? []
  if (option !== undefined) return {type: 'set', stopsAtErrors: option === '-e'}
  const {bare, isOpen} = quotingOf(line)
  if (isOpen) return {type: 'incomplete'}
  if (/^for\s/.test(line)) return parseLoop(line, bare)
  const parts = segments(line, bare).map((part) => part.trim())
  if (parts.length > 1 && parts.at(-1) === '') return {type: 'incomplete'}
  if (parts.includes('')) throw misuse('a command is missing before |')
  const [first = '', ...stages] = parts
  const [name, source] = [assignedName(first), first.replace(assignment, '')]
  if (source === '') throw misuse(`$${name} = needs a value`)
  return {type: 'pipeline', name, source, isValue: source.startsWith('$'), stages}
}

/** Whether the next line belongs to this one. A line with a mistake counts as complete. */
export function isIncomplete(text: string): boolean {
  try {
    return parseLine(text).type === 'incomplete'
  } catch {
    return false
  }
}

/** The part of an unfinished line that is being typed, and whether it can be only a stage or also a command. */
export function lastPart(text: string): {readonly part: string; readonly isStage: boolean} {
  const [, body = text] = /^\s*for\s.+?\s:\s(.*)$/s.exec(text) ?? []
  const parts = segments(body, quotingOf(body).bare)
  const part = parts.at(-1) ?? ''
  const isStage = parts.length > 1
  return {part: (isStage ? part : part.replace(assignment, '')).trimStart(), isStage}
}

/**
 * The finished words of an unfinished command, and the text that is being typed. Within the quotes of a filter, that is the last name
 * there: several fields can be in it.
 */
export function typedWords(part: string): {readonly words: readonly string[]; readonly typed: string} {
  const {bare, isOpen} = quotingOf(part)
  const words = ['']
  for (let at = 0; at < part.length; at++) {
    const character = part[at] ?? ''
    if (bare.has(at) && /\s/.test(character)) words.push('')
    else words.push(`${words.pop()}${character}`)
  }
  const typed = words.pop() ?? ''
  const isFilter = isOpen && words.at(-1) === '--filter'
  return {
    words: words.filter((word) => word !== ''),
    typed: isFilter ? (/[\p{L}\p{N}_-]*$/u.exec(typed)?.[0] ?? '') : typed,
  }
}

function parseLoop(line: string, bare: ReadonlySet<number>): ReplLine {
  const [head = '', name = '', items = line] = /^for\s+\$?(\w+)\s+in\s+(.*)$/s.exec(line) ?? []
  const from = line.length - items.length
  const colon = [...bare].find((at) => at > from && /^\s:\s+\S/.test(line.slice(at - 1)))
  if (head === '' || colon === undefined)
    throw misuse('invalid loop', sentence`example: for p in $_ : partitions show $p`)
  return {type: 'loop', name, items: line.slice(from, colon).trim(), body: line.slice(colon + 1).trim()}
}

function segments(line: string, bare: ReadonlySet<number>): string[] {
  const found: string[] = []
  let part = ''
  for (let at = 0; at < line.length; at++) {
    const isBar = bare.has(at) && line[at] === '|' && line[at - 1] !== '|' && line[at + 1] !== '|'
    // in a `where` stage, > is a comparison
    const isFile = bare.has(at) && /^\s>\s/.test(line.slice(at - 1, at + 2)) && !/^\s*where\s/.test(part)
    if (isBar || (isFile && part.trim() !== '')) {
      found.push(part)
      part = ''
    }
    if (!isBar) part += line[at]
  }
  return [...found, part]
}

/** Positions that are neither quoted nor escaped, and whether the text is incomplete. */
function quotingOf(text: string): {bare: ReadonlySet<number>; isOpen: boolean} {
  const bare = new Set<number>()
  let quote = ''
  for (let at = 0; at < text.length; at++) {
    const character = text[at] ?? ''
    if (character === '\\' && quote !== "'") {
      at++
      if (at === text.length) return {bare, isOpen: true}
    } else if (character === quote) quote = ''
    else if (quote === '') {
      bare.add(at)
      if (character === '"' || character === "'") quote = character
    }
  }
  return {bare, isOpen: quote !== ''}
}

/** Returns one text for each value of `$name.field`. */
export type Expand = (reference: string) => readonly string[]

const reference = /\$\w+(?:\.\w[\w-]*|\[\d+\])*/y

/** Errors: USAGE if a reference within a word has several values, or a value would be taken for a flag. */
export function splitWords(text: string, expand: Expand): string[] {
  const words: string[] = []
  let at = 0
  while (at < text.length) {
    if (/\s/.test(text[at] ?? '')) {
      at++
      continue
    }
    const alone = referenceAt(text, at)
    const isAlone = alone !== null && /^(?:\s|$)/.test(text.slice(at + alone.length))
    const {found, end} = isAlone ? {found: expand(alone), end: at + alone.length} : wordAt(text, at, expand)
    const flag = /^"?\$/.test(text.slice(at)) ? found.find((word) => /^-\D/.test(word)) : undefined
    if (flag !== undefined && !words.includes('--'))
      throw misuse(sentence`the value ${flag} would be taken for a flag; write -- before the variable`)
    words.push(...found)
    at = end
  }
  return words
}

function wordAt(text: string, from: number, expand: Expand): {found: string[]; end: number} {
  let word = ''
  let quote = ''
  let at = from
  for (; at < text.length; at++) {
    const character = text[at] ?? ''
    if (quote === '' && /\s/.test(character)) break
    const named = quote === "'" ? null : referenceAt(text, at)
    if (named !== null) {
      word += onlyValue(named, expand)
      at += named.length - 1
    } else if (character === '\\' && quote !== "'") word += text[++at] ?? ''
    else if (character === quote) quote = ''
    else if (quote === '' && (character === '"' || character === "'")) quote = character
    else word += character
  }
  return {found: [word], end: at}
}

function referenceAt(text: string, at: number): string | null {
  reference.lastIndex = at
  return reference.exec(text)?.[0] ?? null
}

function onlyValue(named: string, expand: Expand): string {
  const [value, ...more] = expand(named)
  if (value !== undefined && more.length === 0) return value
  const reason = `${named} has ${value === undefined ? 'no' : 'several'} values, but exactly one is needed inside a word`
  throw misuse(reason, `use a loop: for v in ${named} : …`)
}
