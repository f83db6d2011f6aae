import {createServer} from 'node:http'
import type {AddressInfo} from 'node:net'
import {expect, onTestFinished, test} from 'vitest'
import {UpsertCalls} from '../../../src/admin/topics/documents/upsert-calls.js'
import {UpsertWindow} from '../../../src/admin/topics/documents/upsert-window.js'
import {systemClock} from '../../../src/env/clock.js'

/** Upserts one document at a router that gives this answer first, and takes the document afterwards. */
async function upsertAfter(failure: object) {
  const answers = [failure, {code: 0, data: {document_ids: [{_id: 'a'}]}}]
  const router = createServer((request, response) => {
    request.resume().on('end', () => response.end(JSON.stringify(answers.shift())))
  })
  onTestFinished(() => router.close().closeAllConnections())
  await new Promise<void>((resolve) => router.listen(0, '127.0.0.1', resolve))
  const calls = new UpsertCalls<{id: string; json: string}>({
    ...{db: 'db', space: 'space', user: 'root', password: 'secret', signal: new AbortController().signal},
    routers: [`http://127.0.0.1:${(router.address() as AddressInfo).port}`],
    clock: {...systemClock, sleep: async () => {}},
    tls: null,
    window: new UpsertWindow(),
    onWait: () => {},
  })
  return calls.upsert([{id: 'a', json: '{"_id":"a"}'}])
}

test.each([
  ['a router', (msg: string) => ({code: 8, msg})],
  ['a partition server', (msg: string) => ({code: 0, data: {document_ids: [{_id: 'a', code: 404, msg}]}})],
])('a request that %s has cancelled is repeated, unless an operator killed it', async (_, failure) => {
  expect(await upsertAfter(failure('canceled:the server is stopping'))).toEqual([])
  const detail = 'request 5f0c3a-1k was cancelled by an operator'
  await expect(upsertAfter(failure(`canceled:${detail}`))).rejects.toMatchObject({errorName: 'CANCELED', detail})
})
