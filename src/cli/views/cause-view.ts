import {evidenceText} from '../../admin/diagnosis/doctor/sarif.js'
import type {Cause} from '../../admin/diagnosis/finding.js'
import {type Catalogue, messageText} from '../../admin/messages/message.js'
import {fieldColumns, type Result, shownRows, viewOf} from '../output/view.js'

/** Shows the causes as an indented tree; JSON output has the full structure. The exit code tells if there is no such object. */
export function causeResult(cause: Cause, catalogue: Catalogue, source: string | null): Result<Cause> {
  const view = viewOf<Cause>(({message}) => message.id, {
    cause: {get: ({message}) => messageText(message, catalogue)},
    evidence: {get: ({evidence}) => evidence.map(evidenceText)},
    ...fieldColumns('next'),
  })
  const text = `${linesOf(cause, catalogue, '').join('\n')}\n`
  const exit = cause.message.id.endsWith('.nowhere') ? 'notFound' : 'ok'
  return {...shownRows([cause], view, source), text, exit}
}

function linesOf({message, evidence, because, next}: Cause, catalogue: Catalogue, indent: string): string[] {
  const below = `${indent}  `
  return [
    `${indent === '' ? '' : `${indent.slice(2)}← `}${messageText(message, catalogue)}`,
    ...evidence.map((one) => `${below}  ${evidenceText(one)}`),
    ...because.flatMap((one) => linesOf(one, catalogue, below)),
    ...(next === null || because.some((one) => one.next === next) ? [] : [`${below}→ ${next}`]),
  ]
}
