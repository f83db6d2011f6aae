import type {ListedRequest} from '../../admin/topics/requests/list-requests.js'
import {fieldColumns, type View, viewOf, wideColumns} from '../output/view.js'

/** For example `queue 0.1, work 812`. */
function phasesText({phases}: ListedRequest): string {
  return Object.entries(phases)
    .map(([name, ms]) => `${name} ${ms}`)
    .join(', ')
}

const later: View<ListedRequest>['columns'] = {
  ...wideColumns('partition', 'user'),
  'part-of': {get: ({partOf}) => partOf, wide: true},
  'request-id': {get: ({requestId}) => requestId, wide: true},
}

const first: View<ListedRequest>['columns'] = {
  ...fieldColumns('id', 'since', 'ms', 'route', 'space', 'client'),
  node: {get: ({role, node}) => `${role} ${node}`},
}

export const runningView = viewOf<ListedRequest>('id', {...first, phases: {get: phasesText, wide: true}, ...later})

export const slowView = viewOf<ListedRequest>('id', {
  ...first,
  phases: {get: phasesText},
  error: {get: ({error}) => error, narrow: 'below', tone: () => 'bad'},
  ...later,
})
