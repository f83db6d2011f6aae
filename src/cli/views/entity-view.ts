import {type Catalogue, messageText} from '../../admin/messages/message.js'
import type {AliasRow, RoleRow, UserRow} from '../../admin/topics/entities/account-row.js'
import type {CreationRow} from '../../admin/topics/entities/creation-check.js'
import type {DbRow} from '../../admin/topics/entities/db-row.js'
import type {SpaceHealthRow} from '../../admin/topics/entities/space-health.js'
import type {LimitRow} from '../../admin/topics/entities/space-limits.js'
import type {FieldRow, SpaceRow} from '../../admin/topics/entities/space-row.js'
import {fieldColumns, type Tone, type View} from '../output/view.js'

const revision = {get: ({modRevision}: {readonly modRevision: number | null}) => modRevision, wide: true}

export const dbView: View<DbRow> = {
  name: ({name}) => name,
  columns: {
    ...fieldColumns('id', 'name', 'spaces', 'partitions'),
    servers: {get: ({servers}) => servers, wide: true},
    revision,
  },
}

export const spaceView: View<SpaceRow> = {
  name: ({db, name}) => `${db}/${name}`,
  columns: {
    ...fieldColumns('id', 'db', 'name'),
    enabled: {get: ({enabled}) => enabled, tone: ({enabled}) => (enabled === true ? 'good' : 'uncertain')},
    ...fieldColumns('partitions', 'replicas', 'nodes'),
    fields: {get: ({fields}) => fields, narrow: 'hide'},
    version: {get: ({version}) => version, narrow: 'hide'},
    revision,
  },
}

export const fieldView: View<FieldRow> = {
  name: ({field}) => field,
  columns: fieldColumns('field', 'type', 'dimension', 'index', 'params'),
}

export const limitView: View<LimitRow> = {
  name: ({limit}) => limit,
  columns: fieldColumns('limit', 'value', 'origin'),
}

export const spaceHealthView: View<SpaceHealthRow> = {
  name: ({status}) => status,
  columns: {
    ...fieldColumns('db', 'space'),
    status: {
      get: ({status}) => status,
      tone: ({status}) => (status === 'green' ? 'good' : status === 'yellow' ? 'uncertain' : 'bad'),
    },
    ...fieldColumns('docs', 'partitions', 'errors'),
  },
}

export const settingView: View<{readonly key: string; readonly value: unknown}> = {
  name: ({key}) => key,
  columns: fieldColumns('key', 'value'),
}

export const aliasView: View<AliasRow> = {
  name: ({name}) => name,
  columns: {
    ...fieldColumns('name', 'db', 'space'),
    revision,
  },
}

export const userView: View<UserRow> = {
  name: ({name}) => name,
  columns: {
    ...fieldColumns('name', 'role'),
    password: {
      get: ({password}) => password,
      tone: ({password}) => (password === 'hashed' ? 'good' : 'bad'),
    },
    revision,
  },
}

export const roleView: View<RoleRow> = {
  name: ({name}) => name,
  columns: {
    ...fieldColumns('name', 'origin', 'privileges', 'users'),
    revision,
  },
}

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
