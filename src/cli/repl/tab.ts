/**
 * What a press of Tab does: it inserts what all candidates have in common. If there is nothing more in common, it lists the
 * candidates with their descriptions. Further presses then insert one after the other.
 */
import type {LineCompletion} from './complete-line.js'

export type TabAction =
  | {readonly type: 'nothing'}
  /** Deletes `erase` characters and inserts `insert`. */
  | {readonly type: 'edit'; readonly erase: number; readonly insert: string}
  | {readonly type: 'list'; readonly lines: readonly string[]}

/** Maximum length of the list; further candidates are only counted. */
const linesMax = 40

export function tabAction({candidates, typed}: LineCompletion, width: number): TabAction {
  const [first, ...more] = candidates.map(({value}) => value)
  if (first === undefined) return {type: 'nothing'}
  if (more.length === 0) return edit(typed, `${first}${first.endsWith('/') ? '' : ' '}`)
  const shared = more.reduce(sharedBeginning, first)
  if (shared.length > typed.length && shared.startsWith(typed)) return edit(typed, shared)
  return {type: 'list', lines: listed(candidates, width)}
}

/** The candidates that were listed, and which of them is in the line. */
export class TabCycle {
  #at = -1

  constructor(private readonly completion: LineCompletion) {}

  next(): TabAction {
    const {candidates, typed} = this.completion
    const present = candidates[this.#at]?.value ?? typed
    this.#at = (this.#at + 1) % candidates.length
    return edit(present, candidates[this.#at]?.value ?? present)
  }
}

function edit(typed: string, wanted: string): TabAction {
  if (wanted.startsWith(typed)) return {type: 'edit', erase: 0, insert: wanted.slice(typed.length)}
  return {type: 'edit', erase: typed.length, insert: wanted}
}

function sharedBeginning(a: string, b: string): string {
  let length = 0
  while (length < a.length && a[length] === b[length]) length++
  return a.slice(0, length)
}

function listed(candidates: LineCompletion['candidates'], width: number): string[] {
  const shown = candidates.slice(0, linesMax)
  const column = Math.max(...shown.map(({value}) => value.length))
  const lines = shown.map(({value, description}) => `${value.padEnd(column)}  ${description}`.trimEnd().slice(0, width))
  return candidates.length > linesMax ? [...lines, `… ${candidates.length - linesMax}`] : lines
}
