import type {Explanation} from '../../admin/topics/explain.js'
import {fieldColumns, type View} from '../output/view.js'

export const explanationView: View<Explanation> = {
  name: ({word}) => word,
  columns: {
    ...fieldColumns('word', 'of'),
    means: {get: ({means}) => means, narrow: 'below'},
    more: {get: ({more}) => more, wide: true, narrow: 'below'},
    next: {get: ({next}) => next, wide: true, narrow: 'below'},
  },
}

/** One paragraph for each explanation. */
export function explanationText(explanations: readonly Explanation[]): string {
  return explanations
    .map(({word, of, means, more, next}) =>
      [`${word} (${of})`, ...[means, more, next].flatMap((line) => (line === null ? [] : [`  ${line}`])), ''].join(
        '\n',
      ),
    )
    .join('\n')
}
