/** Commands that did less than they were asked say so. */
import {mkdtemp} from 'node:fs/promises'
import {createServer} from 'node:http'
import type {AddressInfo} from 'node:net'
import {join} from 'node:path'
import {expect, onTestFinished, test} from 'vitest'
import {MasterCalls} from '../../src/admin/session/master-calls.js'
import {deleteByFilter} from '../../src/admin/topics/documents/change-documents.js'
import {startEmbedded} from '../harness/embedded-store.js'
import {home, runJson} from '../harness/run-cli.js'

test('the verification of a directory without files of a server is no success', async () => {
  const directory = await mkdtemp(join(home, 'empty-'))
  const {code, body} = await runJson(['partitions', 'disk', '--verify', '--data-dir', directory])
  expect([code, body.warnings]).toEqual([8, [expect.stringMatching(/^nothing was checked/)]])
})

test('a ping of no server is no success', async () => {
  const {store, stop} = await startEmbedded()
  onTestFinished(stop)
  await store.transact({then: [{type: 'put', key: '/c/id/node', value: '1'}]})
  const {code, body} = await runJson(['node', 'ping', '--etcd', `127.0.0.1:${store.port}`, '--cluster', 'c'])
  expect([code, body.warnings]).toEqual([8, [expect.stringMatching(/^no server is registered/)]])
})

test('a deletion that fails halfway says how many documents are gone', async () => {
  const answers = [
    {code: 0, data: {total: 5_000}},
    {code: 143, msg: 'no leader'},
  ]
  const router = createServer((_, response) => response.end(JSON.stringify(answers.shift())))
  await new Promise<void>((resolve) => router.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void router.close())
  const calls = new MasterCalls({
    masters: [`http://127.0.0.1:${(router.address() as AddressInfo).port}`],
    ...{kind: 'router', user: 'root', password: '', tls: null, signal: new AbortController().signal, onAsk: () => {}},
  })
  await expect(deleteByFilter(calls, {db: 'a', space: 'b'}, {})).rejects.toMatchObject({
    detail: 'stopped after at least 5000 documents were deleted: no leader',
    outcome: 'unknown',
  })
})
