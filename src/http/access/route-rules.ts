/** Access rules of routes beyond the privilege of their path: for confined roles, keys with a filter and storage limits. `test/e2e/teams.deep.test.ts` tries all routes. */
import type {Account, Scope} from '../../entity/account.js'
import type {Db} from '../../entity/db.js'
import type {RequestTarget} from '../exchange.js'
import {JsonReader} from '../json-reader.js'
import type {RoutePrivilege} from '../privilege.js'

export interface RuleRequest extends Pick<RequestTarget, 'params' | 'query'> {
  readonly body: unknown
}

/** Without a space, the whole database. */
type Place = readonly [db: string | undefined, space?: string | undefined]

export interface RouteRule {
  /** Opens the route to confined roles, which must have all of these places. */
  readonly places?: (request: RuleRequest) => readonly Place[]
  /** A confined role must have the database of the path, or a space of it. */
  readonly sees?: true
  /** The answer is a list, of which a confined role gets these items. */
  readonly shows?: (item: never, scope: Scope) => boolean
  /** Opens the route to keys with a filter. */
  readonly keepsFilter?: true
  /** Whether the request is refused when the role has used up its storage. */
  readonly grows?: (request: RuleRequest) => boolean
  /** Other privileges that also allow the route. */
  readonly alsoFor?: readonly RoutePrivilege[]
  /** Whether the request needs no privilege. */
  readonly isForAnyone?: (request: RuleRequest, account: Account) => boolean
}

/** Reads a key as the handler will, whatever its letter case. */
function textIn(body: unknown, key: string, struct = 'Space'): string | undefined {
  return new JsonReader(body, struct).string(key)
}

/** The places that a backup or a restore reads and writes. A restore may take the backup of another one. */
function backupPlaces({params: {db_name: db, space_name: space}, body}: RuleRequest): Place[] {
  const source = (key: string) => textIn(body, key, 'BackupSpaceRequest')
  return [
    [db, space],
    [source('source_db_name') ?? db, space === undefined ? undefined : (source('source_space_name') ?? space)],
  ]
}

const always = () => true
/** `SpaceLookup`, `Aliases` and the page's overview find nothing outside the scope, and `/document/index` goes on to a master. */
const byService: RouteRule = {places: () => []}
const inDb: RouteRule = {places: () => [], sees: true}
const ofPath: RouteRule = {places: ({params}) => [[params.db_name, params.space_name]]}
const documents: RouteRule = {...byService, keepsFilter: true}
const backup: RouteRule = {
  places: backupPlaces,
  grows: ({body}) => textIn(body, 'command', 'BackupSpaceRequest') === 'restore',
}
const progress: RouteRule = {...ofPath, alsoFor: [{resource: 'ResourceSpace', needed: 'WriteOnly'}]}

const db = '/dbs/:db_name'
const space = `${db}/spaces/:space_name`
const alias = '/alias/:alias_name'
const version = `/backup${space}/versions/:version_id`

export const routeRules: Readonly<Record<string, RouteRule>> = {
  'POST /document/upsert': {...documents, grows: always},
  'POST /document/update': {...documents, grows: always},
  'POST /document/delete': documents,
  'POST /document/count': documents,
  'POST /document/query': documents,
  'POST /document/scroll': documents,
  'POST /document/search': documents,
  'POST /document/index': byService,
  'POST /index/flush': byService,
  'POST /index/forcemerge': byService,
  'POST /index/rebuild': byService,
  // Commands need the fields of a space to read and write its documents.
  'GET /cache/dbs/:db/spaces/:space': {
    ...documents,
    alsoFor: (['ReadOnly', 'WriteOnly'] as const).map((needed) => ({resource: 'ResourceDocument', needed})),
  },
  'GET /ui/cluster': byService,
  'GET /dbs': {...byService, shows: ({name}: Db, scope) => scope.sees(name)},
  [`GET ${db}`]: inDb,
  [`POST ${db}`]: ofPath,
  [`DELETE ${db}`]: ofPath,
  [`GET ${db}/spaces`]: {
    ...inDb,
    shows: ({db_name, space_name}: {db_name: string; space_name: string}, scope) => scope.has(db_name, space_name),
  },
  [`POST ${db}/spaces`]: {places: ({params, body}) => [[params.db_name, textIn(body, 'name')]]},
  [`GET ${space}`]: ofPath,
  [`PUT ${space}`]: {
    places: ({params: {db_name, space_name}, body}) => [
      [db_name, space_name],
      [db_name, textIn(body, 'name') || space_name],
    ],
  },
  [`DELETE ${space}`]: ofPath,
  [`POST ${space}/undelete`]: {
    places: ({params: {db_name, space_name}, query}) => [
      [db_name, space_name],
      [db_name, query.name ?? space_name],
    ],
    grows: always,
  },
  [`DELETE ${space}/deleted`]: ofPath,
  [`DELETE ${space}/partition_change`]: ofPath,
  [`GET ${space}/indexes`]: ofPath,
  [`POST ${space}/indexes`]: ofPath,
  [`DELETE ${space}/indexes/:index_name`]: ofPath,
  [`POST ${space}/fields`]: ofPath,
  [`PUT ${space}/fields/:field_name`]: ofPath,
  [`DELETE ${space}/fields/:field_name`]: ofPath,
  'GET /config/:db_name/:space_name': ofPath,
  'GET /alias': byService,
  [`GET ${alias}`]: byService,
  [`DELETE ${alias}`]: byService,
  [`POST ${alias}${space}`]: ofPath,
  [`PUT ${alias}${space}`]: ofPath,
  [`POST /backup${db}`]: backup,
  [`POST /backup${space}`]: backup,
  [`DELETE ${version}`]: ofPath,
  [`DELETE ${version}/direct`]: ofPath,
  [`GET ${version}/progress`]: progress,
  [`GET /restore${space}/progress`]: progress,
  'PUT /users': {
    isForAnyone: ({body}, {name}) => textIn(body, 'name', 'User') === name && !textIn(body, 'role_name', 'User'),
  },
}
