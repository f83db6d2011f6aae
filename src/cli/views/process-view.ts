import type {MasterLine} from '../../admin/topics/masters/master-line.js'
import type {StoreFacts} from '../../admin/topics/masters/store-facts.js'
import type {ForgottenRouter} from '../../admin/topics/nodes/forget-router.js'
import type {ProcessLine} from '../../admin/topics/nodes/process-line.js'
import {fieldColumns, tonedColumn, viewOf} from '../output/view.js'

export const processView = viewOf<ProcessLine>('name', {
  ...fieldColumns('name', 'address'),
  state: tonedColumn('state', {up: 'good', leased: 'good', announced: null}, 'bad'),
  ...fieldColumns('version'),
  'lease-ttl': {get: ({leaseTtl}) => leaseTtl},
})

export const forgottenRouterView = viewOf<ForgottenRouter>('address', fieldColumns('address'))

export const masterDutyView = viewOf<MasterLine>('master', {
  ...fieldColumns('duty', 'master'),
  revision: {get: ({modRevision}) => modRevision},
})

export const storeView = viewOf<StoreFacts>('endpoint', {
  ...fieldColumns('endpoint', 'backend', 'version'),
  bytes: {get: ({dbBytes}) => dbBytes},
  content: {get: ({contentBytes}) => contentBytes},
  ...fieldColumns('revision'),
  errors: {get: ({errors}) => errors, tone: ({errors}) => (errors.length > 0 ? 'bad' : null)},
})
