import {createServer, type ServerResponse} from 'node:http'
import type {AddressInfo} from 'node:net'
import {expect, onTestFinished, test} from 'vitest'
import {UpsertCalls} from '../../../src/admin/topics/documents/upsert-calls.js'
import {UpsertWindow} from '../../../src/admin/topics/documents/upsert-window.js'
import {systemClock} from '../../../src/env/clock.js'

const taken = {code: 0, data: {document_ids: [{_id: 'a'}]}}

async function routerThat(answer: (response: ServerResponse) => void): Promise<string> {
  const router = createServer((request, response) => request.resume().on('end', () => answer(response)))
  onTestFinished(() => router.close().closeAllConnections())
  await new Promise<void>((resolve) => router.listen(0, '127.0.0.1', resolve))
  return `http://127.0.0.1:${(router.address() as AddressInfo).port}`
}

/** Returns a function that upserts one document. */
function upsertsAt(routers: readonly string[], nowMs = () => 0) {
  const calls = new UpsertCalls<{id: string; json: string}>({
    ...{db: 'db', space: 'space', user: 'root', password: 'secret', signal: new AbortController().signal},
    routers,
    clock: {...systemClock, nowMs, sleep: async () => {}},
    tls: null,
    window: new UpsertWindow(),
    onWait: () => {},
  })
  return () => calls.upsert([{id: 'a', json: '{"_id":"a"}'}])
}

/** Upserts at a router that gives this answer first, and takes the document afterwards. */
async function upsertAfter(failure: object) {
  const answers = [failure, taken]
  return upsertsAt([await routerThat((response) => response.end(JSON.stringify(answers.shift())))])()
}

test('a router that has hung gets no batch for five minutes', async () => {
  let [nowMs, hangs] = [0, 0]
  const hanging = await routerThat((response) => {
    hangs++
    nowMs += 30_000
    response.destroy()
  })
  const upsert = upsertsAt([hanging, await routerThat((response) => response.end(JSON.stringify(taken)))], () => nowMs)
  for (let batch = 0; batch < 4; batch++) expect(await upsert()).toEqual([])
  expect(hangs).toBe(1)
  nowMs += 300_000
  for (let batch = 0; batch < 2; batch++) expect(await upsert()).toEqual([])
  expect(hangs).toBe(2)
})

test('the minute for a failing cluster does not include the wait for the input', async () => {
  let nowMs = 0
  let answers: object[] = [{code: 8, msg: 'canceled:the server is stopping'}, taken]
  const router = await routerThat((response) => {
    nowMs += 1_000
    response.end(JSON.stringify(answers.shift() ?? {}))
  })
  const upsert = upsertsAt([router], () => nowMs)
  nowMs += 120_000
  expect(await upsert()).toEqual([])
  answers = Array(100).fill({code: 8, msg: 'canceled:the server is stopping'})
  await expect(upsert()).rejects.toMatchObject({errorName: 'SERVICE_UNAVAILABLE'})
})

test.each([
  ['a router', (msg: string) => ({code: 8, msg})],
  ['a partition server', (msg: string) => ({code: 0, data: {document_ids: [{_id: 'a', code: 404, msg}]}})],
])('a request that %s has cancelled is repeated, unless an operator killed it', async (_, failure) => {
  expect(await upsertAfter(failure('canceled:the server is stopping'))).toEqual([])
  const detail = 'request 5f0c3a-1k was cancelled by an operator'
  await expect(upsertAfter(failure(`canceled:${detail}`))).rejects.toMatchObject({errorName: 'CANCELED', detail})
})
