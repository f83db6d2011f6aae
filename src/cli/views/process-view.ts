import type {MasterLine} from '../../admin/topics/masters/master-line.js'
import type {StoreFacts} from '../../admin/topics/masters/store-facts.js'
import type {ForgottenRouter} from '../../admin/topics/nodes/forget-router.js'
import type {ProcessLine} from '../../admin/topics/nodes/process-line.js'
import {fieldColumns, type View} from '../output/view.js'

export const processView: View<ProcessLine> = {
  name: ({name}) => name,
  columns: {
    ...fieldColumns('name', 'address'),
    state: {
      get: ({state}) => state,
      tone: ({state}) => (state === 'up' || state === 'leased' ? 'good' : state === 'announced' ? null : 'bad'),
    },
    version: {get: ({version}) => version},
    'lease-ttl': {get: ({leaseTtl}) => leaseTtl},
  },
}

export const forgottenRouterView: View<ForgottenRouter> = {
  name: ({address}) => address,
  columns: {address: {get: ({address}) => address}},
}

export const masterDutyView: View<MasterLine> = {
  name: ({master}) => master,
  columns: {
    ...fieldColumns('duty', 'master'),
    revision: {get: ({modRevision}) => modRevision},
  },
}

export const storeView: View<StoreFacts> = {
  name: ({endpoint}) => endpoint,
  columns: {
    ...fieldColumns('endpoint', 'backend', 'version'),
    bytes: {get: ({dbBytes}) => dbBytes},
    content: {get: ({contentBytes}) => contentBytes},
    revision: {get: ({revision}) => revision},
    errors: {get: ({errors}) => errors, tone: ({errors}) => (errors.length > 0 ? 'bad' : null)},
  },
}
