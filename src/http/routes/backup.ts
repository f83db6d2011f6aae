/**
 * The routes for backups and restores, as Vearch has them. In addition the storage can be a directory (`directory`), a
 * restore can have another source and another number of replicas, and the progress says why a task failed.
 */

import {isAbsolute} from 'node:path'
import {isAllowed, isPlainPath, parseEndpoint, regionOf, storageAddress} from '../../backup/storage-address.js'
import type {BackupStorage} from '../../entity/backup.js'
import {type BackupSchedule, everySpace, scheduleDefaults} from '../../entity/backup-schedule.js'
import {withoutUndefined} from '../../entity/json.js'
import type {RequestContext} from '../../entity/request.js'
import {allows, builtInRoles, rootRoleName} from '../../entity/role.js'
import {type CodedError, paramError} from '../../errors/coded-error.js'
import type {BackupRequest} from '../../master/backup/backups.js'
import type {RestoreRequest} from '../../master/backup/restores.js'
import type {Master} from '../../master/master.js'
import {bindFault, denied, statusByCode} from '../envelope.js'
import {JsonReader, readWhole} from '../json-reader.js'
import type {Needed} from '../privilege.js'
import type {Handler, RouteSpec} from '../route.js'

type Wanted =
  | {readonly command: 'backup'; readonly request: BackupRequest}
  | {readonly command: 'restore'; readonly request: RestoreRequest}

export function backupRoutes(master: Master): RouteSpec[] {
  const {backups, restores, backupScheduler} = master
  const space = '/backup/dbs/:db_name/spaces/:space_name'
  const version = `${space}/versions/:version_id`
  const errorStatus = (error: CodedError) => (statusByCode(error) === 400 ? 400 : 500)
  const route = (method: RouteSpec['method'], path: string, handler: Handler): RouteSpec => {
    const body = method === 'GET' ? ({body: 'raw'} as const) : ({body: 'required', destination: destinationIn} as const)
    return {method, path, auth: 'user', errorStatus, handler, ...body}
  }
  const begin: Handler = async ({params: {db_name: db = '', space_name: name}, body}, context) => {
    const {command, request} = wantedTask(body)
    await assertAllowed(master, request.storage, context, command)
    if (command === 'backup')
      return name === undefined ? backups.beginAll(db, request, context) : backups.begin(db, name, request, context)
    return name === undefined ? restores.beginAll(db, request, context) : restores.begin(db, name, request, context)
  }
  const remove =
    ({mustExist}: {readonly mustExist: boolean}): Handler =>
    async ({params, body}, context) => {
      const {db_name: db = '', space_name = '', version_id = ''} = params
      const storage = readWhole(body, 'BackupSpaceRequest', storageIn, ['command', 'backup_id', 'version_id'])
      await assertAllowed(master, storage, context, 'deletion')
      const deleted_count = await backups.remove({db, space: space_name, version: version_id}, storage, context)
      if (deleted_count === 0 && mustExist)
        throw paramError(`${storageAddress(storage)} has no backup ${version_id} of db:[${db}] space:[${space_name}]`)
      return {message: 'backup version deleted', db_name: db, space_name, version_id, deleted_count}
    }
  return [
    route('POST', space, begin),
    route('POST', '/backup/dbs/:db_name', begin),
    route('GET', `${version}/progress`, ({params: {db_name = '', space_name = '', version_id = ''}}, context) =>
      backups.tasks.progress('backup', {db: db_name, space: space_name, version: version_id}, context),
    ),
    route('GET', '/restore/dbs/:db_name/spaces/:space_name/progress', ({params}, context) =>
      backups.tasks.progress('restore', {db: params.db_name ?? '', space: params.space_name ?? ''}, context),
    ),
    route('DELETE', version, remove({mustExist: true})),
    route('DELETE', `${version}/direct`, remove({mustExist: false})),
    ...['/backup/dbs/:db_name/schedule', `${space}/schedule`].flatMap((path) => [
      route('PUT', path, async ({params: {db_name = '', space_name = everySpace}, body}, context) => {
        const schedule = {db_name, space_name, ...wantedSchedule(body)}
        await assertRoot(master, context)
        await assertAllowed(master, schedule.storage, context, 'backup')
        await backupScheduler.set(schedule, context)
        return schedule
      }),
      {
        ...route('DELETE', path, async ({params: {db_name = '', space_name = everySpace}}, context) => {
          await assertRoot(master, context)
          await backupScheduler.remove(db_name, space_name, context)
          return {db_name, space_name}
        }),
        body: 'raw' as const,
      },
    ]),
  ]
}

/** Who names the storage can read it and fill it, so a backup hands out documents and a restore takes them in. */
const documentRights = {
  backup: {needed: 'ReadOnly', verb: 'read'},
  restore: {needed: 'WriteOnly', verb: 'write'},
  deletion: null,
} as const satisfies Record<string, {needed: Needed; verb: string} | null>

/** Every request that makes a server contact a storage passes here first. */
async function assertAllowed(
  {accounts, options}: Master,
  storage: BackupStorage,
  {user}: RequestContext,
  task: keyof typeof documentRights,
): Promise<void> {
  if (user !== null) {
    const name = (await accounts.user(user))?.role_name ?? ''
    const role = builtInRoles.get(name) ?? (await accounts.role(name))
    const right = documentRights[task]
    if (right !== null && (role === null || !allows(role, 'ResourceDocument', right.needed))) {
      throw denied(
        `role:${name} don't have privilege for resource: ResourceDocument; a ${task} needs the right to ${right.verb} documents`,
      )
    }
    // A directory is on the machines of the servers, where a user with a limited role has no rights.
    if (storage.kind === 'directory' && name !== rootRoleName)
      throw denied(`only a user with role ${rootRoleName} can name a directory`)
    // The servers' own credentials may open more than this user should reach, and their token goes to the endpoint.
    const isListed = (options.config.global.backup_endpoints ?? []).length > 0
    if (storage.kind === 's3' && storage.accessKey === '' && name !== rootRoleName && !isListed)
      throw denied(`only a user with role ${rootRoleName} can leave out the keys, unless backup_endpoints is set`)
  }
  if (!isAllowed(storage, options.config.global.backup_endpoints ?? [])) {
    throw paramError(
      `the storage ${storageAddress(storage)} is not allowed: name one of those in backup_endpoints in [global] of the masters' configuration, or add it there`,
    )
  }
}

/** A schedule uses the servers' own credentials, and deletes backups. */
async function assertRoot({accounts}: Master, {user}: RequestContext): Promise<void> {
  if (user === null || (await accounts.user(user))?.role_name === rootRoleName) return
  throw denied(`only a user with role ${rootRoleName} can change a schedule of backups`)
}

/** A body that names no valid storage is refused before any is contacted. */
function destinationIn(body: unknown): string | null {
  try {
    return storageAddress(storageIn(new JsonReader(body, 'BackupSpaceRequest')))
  } catch {
    return null
  }
}

function wantedTask(body: unknown): Wanted {
  return readWhole(body, 'BackupSpaceRequest', (reader) => {
    const command = reader.string('command') ?? ''
    if (command !== 'backup' && command !== 'restore')
      throw bindFault(`unknown command:[${command.slice(0, 100)}], it should be backup or restore`)
    const type = reader.string('backup_type') ?? ''
    if (!['', 'full', 'incremental'].includes(type))
      throw bindFault(`backup_type:[${type.slice(0, 100)}] should be full or incremental`)
    if (reader.integer('part', 'uint32')) throw bindFault('part: a single partition can not be backed up or restored')
    const [storage, backupId] = [storageIn(reader), reader.integer('backup_id')]
    const version = reader.string('version_id') || undefined
    const cluster = reader.string('source_cluster_name') || undefined
    const [db, space] = [reader.string('source_db_name'), reader.string('source_space_name')]
    const replicaNum = reader.integer('replica_num', 'uint8') || undefined
    const bytesPerSecond = reader.integer('bytes_per_second')
    if (bytesPerSecond !== undefined && bytesPerSecond < 1) throw bindFault('bytes_per_second should be at least 1')
    const at = reader.integer('at', 'uint32')
    if (at !== undefined && (at === 0 || command === 'backup'))
      throw bindFault('at: only a restore has a time, in seconds since 1970')
    if (command === 'backup') {
      const more = withoutUndefined({backupId, version, bytesPerSecond})
      return {command, request: {storage, isFull: type === 'full', ...more}}
    }
    if (bytesPerSecond !== undefined) throw bindFault('bytes_per_second: only a backup can be limited')
    // Vearch names a version of another cluster by its backup id.
    const named = version ?? (cluster === undefined || backupId === undefined ? undefined : String(backupId))
    const source = withoutUndefined({cluster, db, space})
    return {command, request: {storage, source, ...withoutUndefined({version: named, replicaNum, at})}}
  })
}

function wantedSchedule(body: unknown): Omit<BackupSchedule, 'db_name' | 'space_name'> {
  return readWhole(body, 'BackupSchedule', (reader) => {
    const storage = storageIn(reader)
    if (storage.kind === 's3' && (storage.accessKey || storage.secretKey || storage.sessionToken))
      throw bindFault('a schedule stores no keys: leave them out, and give each master and partition server its own')
    const seconds = (key: string, {fallback, min, max}: {fallback: number; min: number; max: number}) => {
      const value = reader.integer(key) ?? fallback
      if (value < min || value > max) throw bindFault(`${key} should be from ${min} to ${max}`)
      return value
    }
    const rate = reader.integer('bytes_per_second')
    if (rate !== undefined && rate < 1) throw bindFault('bytes_per_second should be at least 1')
    return {
      storage,
      every_seconds: seconds('every_seconds', {fallback: scheduleDefaults.every_seconds, min: 1, max: 2 ** 31}),
      keep_seconds: seconds('keep_seconds', {fallback: scheduleDefaults.keep_seconds, min: 1, max: 2 ** 31}),
      log_seconds: seconds('log_seconds', {fallback: scheduleDefaults.log_seconds, min: 0, max: 600}),
      ...withoutUndefined({bytes_per_second: rate}),
    }
  })
}

function storageIn(reader: JsonReader): BackupStorage {
  const directory = reader.string('directory')
  const s3 = reader.any('s3_param')
  if (directory !== undefined && s3 !== undefined) throw bindFault('give either s3_param or directory')
  if (directory !== undefined) {
    if (!isAbsolute(directory)) throw bindFault(`directory:[${directory}] should be an absolute path`)
    return {kind: 'directory', path: directory}
  }
  if (s3 === undefined) throw bindFault('s3_param can not be empty')
  return readWhole(s3, 'S3Param', (param) => {
    const required = (key: string) => {
      const value = param.string(key) ?? ''
      if (value === '') throw bindFault(`s3_param.${key} can not be empty`)
      return value
    }
    const endpoint = parseEndpoint(required('endpoint'))
    if (endpoint === null) throw bindFault('s3_param.endpoint should be host:port')
    const path = {
      bucket: required('bucket_name'),
      prefix: (param.string('prefix') ?? '').replace(/^\/+|(?<!\/)\/+$/g, ''),
    }
    if (!isPlainPath(path))
      throw bindFault('s3_param.bucket_name should be a name, and s3_param.prefix a path without . and .. as parts')
    const sessionToken = param.string('session_token') || undefined
    const hasKeys = Boolean(param.string('access_key') || param.string('secret_key') || sessionToken)
    return {
      kind: 's3',
      endpoint: endpoint.host,
      // Vearch's clients leave out a use_ssl that is false, and always send keys.
      isSecure: param.boolean('use_ssl') ?? (endpoint.scheme ?? (hasKeys ? 'http' : 'https')) === 'https',
      region: param.string('region') || regionOf(endpoint.host),
      ...path,
      ...withoutUndefined({sessionToken, isVirtualHosted: param.boolean('virtual_hosted')}),
      accessKey: hasKeys ? required('access_key') : '',
      secretKey: hasKeys ? required('secret_key') : '',
    }
  })
}
