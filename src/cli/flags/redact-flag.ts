import {type Redaction, StrictRedaction, secretsHidden} from '../../admin/snapshot/bundle/redaction.js'
import {string} from '../parameters/flags.js'

export const redactFlag = string({
  description: 'also replace addresses and user-defined names by placeholders',
  options: ['strict'],
  helpValue: 'strict',
})

export function redactionOf(strictness: string | undefined): Redaction {
  return strictness === 'strict' ? new StrictRedaction() : secretsHidden
}
