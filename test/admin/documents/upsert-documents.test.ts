/** Vearch stores another value for a number that does not fit, so the command checks those before it sends them there. */
import {expect, test} from 'vitest'
import type {MasterCalls} from '../../../src/admin/session/master-calls.js'
import {upsertDocuments} from '../../../src/admin/topics/documents/change-documents.js'
import {documentFields} from '../../../src/admin/topics/documents/document-schema.js'

const fields = [
  {name: 'i', type: 'integer'},
  {name: 't', type: 'date'},
  {name: 'v', type: 'vector', dimension: 2},
]
const schema = {db: 'db', space: 's', documents: 0, fields: documentFields(fields, [])}

function upsert(version: string, document: object) {
  const calls = {
    get: async () => ({data: {version: {build_version: version}}}),
    call: async () => ({data: {document_ids: [{_id: 'a'}]}}),
  }
  return upsertDocuments(calls as unknown as MasterCalls, schema, [document])
}

test.each([
  [{i: 3e9}, 'field i: it does not fit 32 bits'],
  [{t: 1_700_000_000_123}, 'field t: it does not fit 64 bits'],
  [{t: '9999-12-31'}, 'field t: it does not fit 64 bits'],
  [{v: [1, 1e39]}, 'field v: it does not fit a 32-bit float'],
])('%j is not sent to Vearch, and left to our own routers', async (document, reason) => {
  await expect(upsert('v3.5.9', document)).rejects.toThrow(reason)
  expect((await upsert('0.4.0', document)).rows).toHaveLength(1)
})

test('other values are left to Vearch', async () => {
  expect((await upsert('v3.5.9', {i: null, t: 'yesterday', v: [1, 2]})).rows).toHaveLength(1)
})
