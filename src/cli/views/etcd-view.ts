import type {MemberRow} from '../../admin/topics/masters/etcd-members.js'
import type {Defragmented} from '../../admin/topics/masters/etcd-space.js'
import type {EtcdLine} from '../../admin/topics/masters/etcd-status.js'
import type {EtcdAlarm, EtcdMember} from '../../meta/etcd-store-maintenance.js'
import type {MigratedMetadata} from '../../node/etcd-migration.js'
import {fieldColumns, type View} from '../output/view.js'

export const etcdView: View<EtcdLine> = {
  name: ({endpoint}) => endpoint,
  columns: {
    ...fieldColumns('endpoint', 'name'),
    role: {
      get: ({role, silence}) => (silence === null ? role : '(no response)'),
      tone: ({role}) => (role === null || role === 'leaderless' ? 'bad' : null),
    },
    version: {get: ({version}) => version},
    bytes: {get: ({dbBytes}) => dbBytes},
    used: {get: ({usedBytes}) => usedBytes, narrow: 'hide'},
    revision: {get: ({revision}) => revision, narrow: 'hide'},
    alarms: {get: ({alarms}) => alarms, tone: ({alarms}) => (alarms.length > 0 ? 'bad' : null)},
    term: {get: ({term}) => term, wide: true},
    member: {get: ({member}) => member, wide: true},
    silence: {get: ({silence}) => silence, wide: true},
  },
}

export const defragmentedView: View<Defragmented> = {
  name: ({endpoint}) => endpoint,
  columns: {
    endpoint: {get: ({endpoint}) => endpoint},
    before: {get: ({beforeBytes}) => beforeBytes},
    after: {get: ({afterBytes}) => afterBytes},
  },
}

export const migratedView: View<MigratedMetadata> = {
  name: ({master}) => master,
  columns: fieldColumns('master', 'records', 'etcd', 'before'),
}

export const compactedView: View<{readonly revision: number}> = {
  name: ({revision}) => String(revision),
  columns: {revision: {get: ({revision}) => revision}},
}

export const alarmView: View<EtcdAlarm> = {
  name: ({member}) => member,
  columns: {
    member: {get: ({member}) => member},
    alarm: {get: ({alarm}) => alarm, tone: () => 'bad'},
  },
}

export const memberView: View<EtcdMember & Partial<MemberRow>> = {
  name: ({id}) => id,
  columns: {
    ...fieldColumns('id', 'name'),
    peers: {get: ({peerUrls}) => peerUrls},
    'initial-cluster': {get: ({initialCluster}) => initialCluster ?? null},
  },
}
