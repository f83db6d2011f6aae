/**
 * Variables for later lines: `$_` and `$1` are the last result, `$2` to `$9` older ones; others are named by the user.
 *
 * In the words of a command, a result stands for the names of its rows (`partitions show $_`). With a path, it stands for the
 * values of that field (`$_.leader`, `$_[0].replicas`). A field of a list is the list of that field of its items.
 */

import {nearestName} from '../../config/nearest.js'
import {sentence} from '../../entity/sentence.js'
import {CodedError, misuse} from '../../errors/coded-error.js'
import {evaluate, parseExpression} from '../flags/expression.js'
import type {ShownResult} from './repl-host.js'
import {resultOf, valueText} from './rows-view.js'

const lastMax = 9

export class Variables {
  readonly #named = new Map<string, ShownResult>()
  #last: readonly ShownResult[] = []

  get names(): readonly string[] {
    return [
      ...(this.#last.length > 0 ? ['_'] : []),
      ...this.#last.map((_, index) => String(index + 1)),
      ...this.#named.keys(),
    ]
  }

  get last(): ShownResult | null {
    return this.#last[0] ?? null
  }

  remember(shown: ShownResult): void {
    this.#last = [shown, ...this.#last].slice(0, lastMax)
  }

  /** Errors: USAGE for a name that is reserved for results. */
  set(name: string, shown: ShownResult): void {
    if (/^(?:_|\d+)$/.test(name)) throw misuse(`$${name} is reserved for recent results`)
    this.#named.set(name, shown)
  }

  /** Removes the recent results, and this variable. */
  forget(name: string | null): void {
    this.#last = []
    if (name !== null) this.#named.delete(name)
  }

  /** Errors: NOT_FOUND. */
  get(name: string): ShownResult {
    const at = name === '_' ? 0 : /^[1-9]$/.test(name) ? Number(name) - 1 : null
    const found = at === null ? this.#named.get(name) : this.#last[at]
    if (found !== undefined) return found
    const nearest = nearestName(name, this.names)
    const hint =
      nearest === null
        ? sentence`available: ${this.names.map((each) => `$${each}`).join(' ')}`
        : sentence`did you mean ${`$${nearest}`}?`
    throw new CodedError('NOT_FOUND', sentence`${`$${name}`} does not exist`, this.names.length === 0 ? {} : {hint})
  }

  /**
   * Evaluates an expression as a result. `like` are the display options if the text is not a single variable. Errors: USAGE,
   * NOT_FOUND.
   */
  value(text: string, like: ShownResult['options']): ShownResult {
    if (/^\$\w+$/.test(text)) return this.get(text.slice(1))
    const value = this.evaluate(text)
    return {result: resultOf(Array.isArray(value) ? value : [value]), options: like}
  }

  evaluate(text: string): unknown {
    const expression = parseExpression(text)
    const rows = (name: string) => {
      if (!name.startsWith('$'))
        throw misuse(`${name} is not a value`, sentence`write "${name}" for a text, or ${`$${name}`} for a variable`)
      return this.get(name.slice(1)).result.rows
    }
    if (expression.type !== 'path') return evaluate(expression, rows)
    const [root = '', ...steps] = expression.steps
    return steps.reduce(step, rows(String(root)))
  }

  /** Returns one text for each value of `$name.field`. */
  readonly expand = (reference: string): readonly string[] => {
    if (/^\$\w+$/.test(reference)) {
      const {rows, view} = this.get(reference.slice(1)).result
      return rows.map((row) => view.name(row))
    }
    const value = this.evaluate(reference)
    return (Array.isArray(value) ? value : [value]).map(valueText)
  }
}

function step(value: unknown, by: string | number): unknown {
  if (Array.isArray(value) && typeof by === 'string' && by !== 'length')
    return value.flatMap((item) => step(item, by) ?? [])
  return evaluate({type: 'path', steps: ['it', by]}, () => value)
}
