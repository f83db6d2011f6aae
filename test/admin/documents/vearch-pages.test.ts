/** Pages from a model of Vearch's router, which answers as the real one does in `test/commands/live-vearch.deep.test.ts`. */
import {expect, test} from 'vitest'
import type {MasterCalls} from '../../../src/admin/session/master-calls.js'
import {countDocuments, documentPage} from '../../../src/admin/topics/documents/document-pages.js'
import type {DocumentRecord} from '../../../src/admin/topics/documents/read-documents.js'
import {spaceProperties} from '../../../src/entity/space-request.js'
import {CodedError} from '../../../src/errors/coded-error.js'

const name = {db: 'db', space: 's'}
const fields = [
  {name: 'code', type: 'integer', index: {name: 'code', type: 'SCALAR'}},
  {name: 'v', type: 'vector', dimension: 1},
]

/** Partition 1 has 1,000 positions, of which every third was deleted; 2 is empty; 3 has one document. */
class ModelRouter {
  readonly positions = [1_000, 0, 1]
  leader = 1
  /** What a partition answers for each position in place of a document. */
  failure: string | null = null
  hasReports = true
  /** The position in partition 1 whose vector Vearch cannot write as JSON. */
  infinite: string | null = null
  /** Further fields of every document. */
  more = {}

  readonly calls = {
    get: async (path: string) => ({data: path.startsWith('/cache') ? this.#record() : this.#description()}),
    call: async (
      _: string,
      path: string,
      body: {partition_id: number; document_ids: string[]; vector_value: boolean},
    ) => {
      if (path !== '/document/query') throw new CodedError('SERVICE_UNAVAILABLE', 'status 404, not a router')
      if (body.vector_value && body.partition_id === 1 && body.document_ids.includes(this.infinite ?? ''))
        throw new CodedError('SERVICE_UNAVAILABLE', 'status 200, not a router')
      const documents = body.document_ids.map((at) => {
        const msg = this.failure ?? (Number(at) % 3 === 1 ? 'document_not_exist' : null)
        return msg === null
          ? {_id: `${body.partition_id}-${at}`, code: Number(at), ...this.more}
          : {_id: at, code: 404, msg}
      })
      return {data: {documents, total: documents.filter((one) => one._id.includes('-')).length}}
    },
  } as unknown as MasterCalls

  #record() {
    return {fields, space_properties: spaceProperties(fields), partitions: [{id: 3}, {id: 1}, {id: 2}]}
  }

  #description() {
    const report = (count: number) => (this.hasReports ? {status: 4, node_id: this.leader, max_docid: count - 1} : {})
    return {partitions: this.positions.map((count, at) => ({pid: at + 1, ...report(count)}))}
  }
}

async function readAll(router: ModelRouter, afterPage = () => {}): Promise<DocumentRecord[]> {
  const found: DocumentRecord[] = []
  let cursor: string | null = null
  do {
    const page = await documentPage(
      router.calls,
      name,
      {filters: null, fields: ['_id'], hasVectors: true},
      {cursor, limit: 1},
    )
    found.push(...page.documents)
    cursor = page.cursor
    afterPage()
  } while (cursor !== null)
  return found
}

test('every document comes once, with the fields that were asked for', async () => {
  const ids = [...Array.from({length: 1_000}, (_, at) => (at % 3 === 1 ? [] : `1-${at}`)).flat(), '3-0']
  expect(await readAll(new ModelRouter())).toEqual(ids.map((_id) => ({_id})))
})

test('a filter is applied, also to a document that looks like an error', async () => {
  const filters = {operator: 'AND', conditions: [{field: 'code', operator: '=', value: 404}]}
  expect(await countDocuments(new ModelRouter().calls, name, filters)).toBe(1)
})

test.each([
  [1_000, 668],
  [1, 2],
])('documents with an error code and a message are read, among %i positions', async (positions, count) => {
  const router = Object.assign(new ModelRouter(), {positions: [positions, 0, 1], more: {code: 404, msg: 'not found'}})
  expect(await readAll(router)).toHaveLength(count)
})

test('a document whose vector Vearch cannot return is named', async () => {
  const router = Object.assign(new ModelRouter(), {infinite: '602'})
  const selection = {filters: null, fields: null, hasVectors: true}
  const read = async (cursor: string | null): Promise<unknown> => {
    const page = await documentPage(router.calls, name, selection, {cursor, limit: 1})
    return page.cursor && read(page.cursor)
  }
  await expect(read(null)).rejects.toThrow('Vearch cannot return document 1-602 of db/s')
})

test.each<[string, Partial<ModelRouter>, RegExp]>([
  ['fails', {failure: 'call_rpcclient_failed'}, /partition 1 cannot be read: call_rpcclient_failed/],
  ['stops reporting', {hasReports: false}, /partition 1 cannot be read/],
  ['gets another leader', {leader: 2}, /got another leader/],
])('a partition that %s is not taken for one with fewer documents', async (_, change, message) => {
  const router = new ModelRouter()
  await expect(readAll(router, () => Object.assign(router, change))).rejects.toThrow(message)
})
