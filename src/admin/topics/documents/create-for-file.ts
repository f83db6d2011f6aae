import {isObject, stringifyJson} from '../../../entity/json.js'
import {sentence} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import {objectsAmong} from '../../session/loose-json.js'
import type {MasterCalls} from '../../session/master-calls.js'
import {productOfBuild} from '../../session/product/product.js'
import type {Session} from '../../session/session.js'
import {dbPath, type MasterRequest} from '../entities/master-request.js'
import {createDb, createSpace} from '../entities/requests.js'
import type {SpaceName} from '../entities/space-row.js'
import {builderFor} from './document-builder.js'
import {documentFields} from './document-schema.js'
import type {ImportOptions} from './import-options.js'
import type {OpenedFile} from './opened-file.js'
import {type ProposalInput, type ProposedSpace, proposeSpace} from './space-proposal.js'
import {firstVectors} from './vector-feed.js'

const sampledVectors = 100

/** The requests that create a space for the file, and its db if it does not exist. Errors: USAGE. */
export async function creationFor(
  session: Session,
  calls: MasterCalls,
  {file, into, options}: {file: OpenedFile; into: SpaceName; options: ImportOptions},
): Promise<{readonly space: ProposedSpace; readonly requests: readonly MasterRequest[]}> {
  const {map, skip, decimal} = options
  const {data} = await calls.get('/servers')
  const servers = objectsAmong(isObject(data) ? data.servers : [])
  const proposed = proposeSpace({
    ...{space: into.space, path: file.path, columns: file.source.columns, rows: file.head, map, skip, decimal},
    vectors: await vectorSample(session, options),
    servers: Math.max(1, servers.length),
  })
  const isVearch = servers.some(({server}) => isObject(server) && productOfBuild(server.version)?.name === 'Vearch')
  const space = isVearch ? forVearch(proposed) : proposed
  // An ambiguous file is refused before there is a space for it.
  builderFor(file, {...into, fields: documentFields(space.fields, []), documents: 0}, options)
  const hasDb = await calls.get(dbPath(into.db)).then(
    () => true,
    (thrown: unknown) => {
      if (thrown instanceof CodedError && thrown.errorName === 'DB_NOT_EXIST') return false
      throw thrown
    },
  )
  const requests = [...(hasDb ? [] : [createDb(into.db)]), createSpace(into, stringifyJson(space))]
  return {space, requests}
}

async function vectorSample({env}: Session, {vectors}: ImportOptions): Promise<ProposalInput['vectors']> {
  if (vectors === null) return null
  const sample = await firstVectors(env, vectors.path, sampledVectors)
  if (sample.length === 0) throw new CodedError('USAGE', sentence`${vectors.path} has no rows`)
  return {field: vectors.field ?? 'vector', sample}
}

/** Vearch has no null values, and wants a name for each index. */
function forVearch(space: ProposedSpace): ProposedSpace {
  const fields = space.fields.map(({nullable: _, index, ...field}) =>
    index === undefined ? field : {...field, index: {...index, name: `${field.name}_index`}},
  )
  return {...space, fields}
}
