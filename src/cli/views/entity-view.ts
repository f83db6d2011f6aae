import {type Catalogue, messageText} from '../../admin/messages/message.js'
import type {AliasRow, RoleRow, UserRow} from '../../admin/topics/entities/account-row.js'
import type {CreationRow} from '../../admin/topics/entities/creation-check.js'
import type {DbRow} from '../../admin/topics/entities/db-row.js'
import type {DeletedRow} from '../../admin/topics/entities/deleted-spaces.js'
import type {IndexRow} from '../../admin/topics/entities/schema-requests.js'
import type {SpaceHealthRow} from '../../admin/topics/entities/space-health.js'
import type {FieldRow, LimitRow, SpaceRow} from '../../admin/topics/entities/space-row.js'
import {fieldColumns, tonedColumn, type View, viewOf, wideColumns} from '../output/view.js'

const revision = {get: ({modRevision}: {readonly modRevision: number | null}) => modRevision, wide: true}

export const dbView = viewOf<DbRow>('name', {
  ...fieldColumns('id', 'name', 'spaces', 'partitions'),
  ...wideColumns('servers'),
  revision,
})

export const spaceView = viewOf<SpaceRow>(({db, name}) => `${db}/${name}`, {
  ...fieldColumns('id', 'db', 'name'),
  enabled: {get: ({enabled}) => enabled, tone: ({enabled}) => (enabled === true ? 'good' : 'uncertain')},
  ...fieldColumns('partitions', 'replicas', 'nodes'),
  fields: {get: ({fields}) => fields, narrow: 'hide'},
  version: {get: ({version}) => version, narrow: 'hide'},
  revision,
})

export const deletedSpaceView = viewOf<DeletedRow>(
  ({db, name}) => `${db}/${name}`,
  fieldColumns('id', 'db', 'name', 'range', 'partitions', 'deleted', 'until'),
)

export const fieldView = viewOf<FieldRow>('field', fieldColumns('field', 'type', 'dimension', 'index', 'params'))

export const indexView = viewOf<IndexRow>('name', fieldColumns('name', 'type', 'fields', 'params'))

export const limitView = viewOf<LimitRow>('limit', fieldColumns('limit', 'value', 'origin'))

export const spaceHealthView = viewOf<SpaceHealthRow>('status', {
  ...fieldColumns('db', 'space'),
  status: tonedColumn('status', {green: 'good', yellow: 'uncertain'}, 'bad'),
  ...fieldColumns('docs', 'partitions', 'errors'),
})

export const settingView = viewOf<{readonly key: string; readonly value: unknown}>('key', fieldColumns('key', 'value'))

export const aliasView = viewOf<AliasRow>('name', {...fieldColumns('name', 'db', 'space'), revision})

export const userView = viewOf<UserRow>('name', {
  ...fieldColumns('name', 'role'),
  password: tonedColumn('password', {hashed: 'good', key: 'good'}, 'bad'),
  ...fieldColumns('expires', 'lastUsed', 'filter'),
  revision,
})

export const roleView = viewOf<RoleRow>('name', {
  ...fieldColumns('name', 'origin', 'privileges', 'users', 'confinedTo', 'limits'),
  revision,
})

export function creationView(catalogue: Catalogue): View<CreationRow> {
  return viewOf('subject', {
    ...fieldColumns('check', 'subject'),
    verdict: tonedColumn('verdict', {
      ok: 'good',
      out: 'uncertain',
      doubtful: 'uncertain',
      refused: 'bad',
      waits: 'bad',
    }),
    detail: {get: ({detail}) => messageText(detail, catalogue), narrow: 'below'},
  })
}
