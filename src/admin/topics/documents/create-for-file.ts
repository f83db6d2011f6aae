import {isObject, stringifyJson} from '../../../entity/json.js'
import {joined, sentence, type Text} from '../../../entity/sentence.js'
import {misuse, tolerating} from '../../../errors/coded-error.js'
import {objectsIn} from '../../session/loose-json.js'
import type {MasterCalls} from '../../session/master-calls.js'
import {isVearchBuild} from '../../session/product/product.js'
import type {Session} from '../../session/session.js'
import {dbPath, type MasterRequest} from '../entities/master-request.js'
import {createDb, createSpace} from '../entities/requests.js'
import type {SpaceName} from '../entities/space-row.js'
import {builderFor} from './document-builder.js'
import {type DocumentField, type DocumentSchema, documentFields} from './document-schema.js'
import type {ImportOptions} from './import-options.js'
import type {OpenedFile} from './opened-file.js'
import {
  type ProposalInput,
  type ProposedField,
  type ProposedSpace,
  proposeSpace,
  spaceForVearch,
} from './space-proposal.js'
import {spaceForChunks} from './text/text-files.js'
import {checkPairing, firstVectors} from './vector-feed.js'

const sampledVectors = 100

export interface CreationWish {
  readonly file: OpenedFile
  readonly into: SpaceName
  readonly options: ImportOptions
  /** Whether the rows are the chunks of text files. */
  readonly isChunks: boolean
  /** The fields that `--embed` names. */
  readonly searched: readonly string[]
  /** The field for the vectors of `--embed`; null without it. */
  embedded(fields: readonly DocumentField[]): Promise<ProposedField | null>
  onNote(note: Text): void
}

/** The requests that create a space for the file, and its db if it does not exist. Errors: USAGE; those of `embedded`. */
export async function creationFor(
  session: Session,
  calls: MasterCalls,
  {file, into, options, isChunks, searched, embedded, onNote}: CreationWish,
): Promise<{readonly space: ProposedSpace; readonly requests: readonly MasterRequest[]}> {
  const {map, skip, decimal} = options
  const {data} = await calls.get('/servers')
  const servers = objectsIn(data, 'servers')
  const ofRows = proposeSpace({
    ...file.source,
    ...{space: into.space, path: file.path, rows: file.head, map, skip, decimal, searched, onNote},
    vectors: await vectorSample(session, options),
    servers: Math.max(1, servers.length),
  })
  const plain = isChunks ? spaceForChunks(ofRows) : ofRows
  const vector = await embedded(documentFields(plain.fields, plain.indexes))
  const proposed = vector === null ? plain : {...plain, fields: [...plain.fields, vector]}
  const isVearch = servers.some(({server}) => isObject(server) && isVearchBuild(server.version))
  const space = isVearch ? spaceForVearch(proposed) : proposed
  checkRows(file, {...into, fields: documentFields(space.fields, space.indexes), documents: 0}, options)
  if (file.isFile) await session.onItsOwnTime(() => checkPairing(session.env, file.path, options))
  const hasDb = await calls.get(dbPath(into.db)).then(() => true, tolerating('DB_NOT_EXIST', false))
  const requests = [...(hasDb ? [] : [createDb(into.db)]), createSpace(into, stringifyJson(space))]
  return {space, requests}
}

async function vectorSample({env}: Session, {vectors}: ImportOptions): Promise<ProposalInput['vectors']> {
  if (vectors === null) return null
  const sample = await firstVectors(env, vectors, sampledVectors)
  if (sample.length === 0) throw misuse(sentence`${vectors.path} has no rows`)
  return {field: vectors.field ?? 'vector', sample}
}

/** A file that is ambiguous, or whose first rows are all wrong, is refused before there is a space for it. */
function checkRows(file: OpenedFile, schema: DocumentSchema, options: ImportOptions): void {
  const build = builderFor(file, schema, options)
  const [first] = file.head.slice(0, 1).map((row) => build(row, '', null))
  if (first === undefined || 'json' in first || file.head.some((row) => 'json' in build(row, '', null))) return
  const reason = first.field === null ? first.reason : joined([first.field, first.reason], ': ')
  throw misuse(sentence`no row at the beginning of ${file.path} can be imported; the first: ${reason}`)
}
