import type {Explanation} from '../../admin/topics/explain.js'
import {fieldColumns, viewOf} from '../output/view.js'

export const explanationView = viewOf<Explanation>('word', {
  ...fieldColumns('word', 'of'),
  means: {get: ({means}) => means, narrow: 'below'},
  more: {get: ({more}) => more, wide: true, narrow: 'below'},
  next: {get: ({next}) => next, wide: true, narrow: 'below'},
})

/** One paragraph for each explanation. */
export function explanationText(explanations: readonly Explanation[]): string {
  const paragraph = ({word, of, means, more, next}: Explanation) => {
    const lines = [means, more, next].flatMap((line) => (line === null ? [] : `  ${line}\n`))
    return `${word} (${of})\n${lines.join('')}`
  }
  return explanations.map(paragraph).join('\n')
}
