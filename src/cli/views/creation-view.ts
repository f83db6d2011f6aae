import type {CreationRow} from '../../admin/entities/creation-check.js'
import {type Catalogue, messageText} from '../../admin/messages/message.js'
import {fieldColumns, type Tone, type View} from '../output/view.js'

const tones: Readonly<Record<CreationRow['verdict'], Tone>> = {
  ok: 'good',
  refused: 'bad',
  waits: 'bad',
  out: 'uncertain',
  doubtful: 'uncertain',
}

export function creationView(catalogue: Catalogue): View<CreationRow> {
  return {
    name: ({subject}) => subject,
    columns: {
      ...fieldColumns('check', 'subject'),
      verdict: {get: ({verdict}) => verdict, tone: ({verdict}) => tones[verdict]},
      detail: {get: ({detail}) => messageText(detail, catalogue), narrow: 'below'},
    },
  }
}
