import {isObject, stringifyJson} from '../../../entity/json.js'
import {sentence} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import type {MasterCalls} from '../../session/master-calls.js'
import type {Session} from '../../session/session.js'
import {dbPath, type MasterRequest} from '../entities/master-request.js'
import {createDb, createSpace} from '../entities/requests.js'
import type {SpaceName} from '../entities/space-row.js'
import {documentFields} from './document-schema.js'
import {builderFor, type ImportOptions} from './file-documents.js'
import type {OpenedFile} from './opened-file.js'
import {type ProposedSpace, proposeSpace} from './space-proposal.js'
import {VectorFeed} from './vector-feed.js'

const vectorsSeen = 100

/** The requests that create a space for the file, and its db if it does not exist. Errors: USAGE. */
export async function creationFor(
  session: Session,
  calls: MasterCalls,
  {file, into, options}: {file: OpenedFile; into: SpaceName; options: ImportOptions},
): Promise<{readonly space: ProposedSpace; readonly requests: readonly MasterRequest[]}> {
  const {map, skip, decimal} = options
  const space = proposeSpace({
    ...{space: into.space, path: file.path, columns: file.source.columns, rows: file.head, map, skip, decimal},
    vectors: await firstVectors(session, options),
    servers: await serverCount(calls),
  })
  // A file that leaves something open is refused before there is a space for it.
  builderFor(file, {...into, fields: documentFields(space.fields, []), documents: 0}, options, () => '')
  const isThere = await calls.get(dbPath(into.db)).then(
    () => true,
    (thrown: unknown) => {
      if (thrown instanceof CodedError && thrown.errorName === 'DB_NOT_EXIST') return false
      throw thrown
    },
  )
  const requests = [...(isThere ? [] : [createDb(into.db)]), createSpace(into, stringifyJson(space))]
  return {space, requests}
}

async function firstVectors(
  {env}: Session,
  {vectors}: ImportOptions,
): Promise<{field: string; sample: readonly ArrayLike<unknown>[]} | null> {
  if (vectors === null) return null
  const feed = await VectorFeed.open(env, vectors.path)
  const sample: ArrayLike<unknown>[] = []
  try {
    while (sample.length < vectorsSeen) {
      const vector = await feed.next()
      if (vector === null) break
      sample.push(vector)
    }
  } finally {
    await feed.close()
  }
  if (sample.length === 0) throw new CodedError('USAGE', sentence`${vectors.path} has no rows`)
  return {field: vectors.field ?? 'vector', sample}
}

async function serverCount(calls: MasterCalls): Promise<number> {
  const {data} = await calls.get('/servers')
  return isObject(data) && Array.isArray(data.servers) ? data.servers.length : 1
}
