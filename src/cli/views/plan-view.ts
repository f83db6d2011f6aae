import type {ProposedStep} from '../../admin/changes/proposal.js'
import type {View} from '../output/view.js'

export const planView: View<ProposedStep> = {
  name: ({subject}) => subject,
  columns: {
    step: {get: ({step}) => step},
    subject: {get: ({subject}) => subject, wide: true},
    before: {get: ({before, isInWords}) => (isInWords ? null : before)},
    after: {get: ({after, isInWords}) => (isInWords ? null : after)},
  },
}
