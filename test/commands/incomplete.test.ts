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

test.each([
  ['all partitions', {code: 143, msg: 'no leader'}, '5000 documents were deleted: no leader'],
  [
    'one partition',
    {code: 0, data: {total: 7, failed_partitions: [{partition_id: 2, code: 143, msg: 'no leader'}]}},
    '5007 documents were deleted: partition 2: no leader',
  ],
])('a deletion that fails halfway at %s says how many documents are gone', async (_, failure, detail) => {
  const answers = [{code: 0, data: {total: 5_000}}, failure]
  const router = createServer((_, response) => response.end(JSON.stringify(answers.shift())))
  await new Promise<void>((resolve) => router.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void router.close())
  const calls = new MasterCalls({
    masters: [`http://127.0.0.1:${(router.address() as AddressInfo).port}`],
    ...{kind: 'router', user: 'root', password: '', tls: null, signal: new AbortController().signal, onAsk: () => {}},
  })
  await expect(deleteByFilter(calls, {db: 'a', space: 'b'}, {})).rejects.toMatchObject({
    detail: `stopped after at least ${detail}`,
    outcome: 'unknown',
  })
})
