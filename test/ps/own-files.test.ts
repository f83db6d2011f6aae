import {mkdtemp, readdir, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, test} from 'vitest'
import {partitionId} from '../../src/entity/ids.js'
import {readIdentity, takeIdentity} from '../../src/ps/server/node-identity.js'
import {OwnFiles} from '../../src/ps/server/own-files.js'
import {WriteAheadLog} from '../../src/raftstore/wal/write-ahead-log.js'
import {here, testConfig, testEnv} from './fixtures.js'

let root: string
let log: WriteAheadLog
let files: OwnFiles
const seen: (string | null)[] = []

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'own-files-'))
  const config = testConfig([root])
  await takeIdentity(testEnv, root, config.global.name, async () => here)
  log = new WriteAheadLog(testEnv, {directory: join(root, 'raft'), segmentBytes: 4_096})
  await log.start()
  seen.length = 0
  files = new OwnFiles({env: testEnv, config, nodeId: here}, () => seen.push(files.deleted))
  await files.start()
})
afterEach(async () => {
  await log.close().catch(() => {})
  await rm(root, {recursive: true, force: true})
})

test('a server whose files are all there takes new replicas', async () => {
  await files.assertWhole()
  expect(seen).toEqual([])
})

test('the identity is written again when it is deleted alone, with the same id', async () => {
  await rm(join(root, 'server_meta.txt'))
  await files.assertWhole()
  expect(await readIdentity(testEnv.disk, root, testConfig([root]).global.name)).toBe(here)
  expect(seen).toEqual([])
})

test('a server whose log is deleted takes no new replicas, and gets no new identity', async () => {
  for (const name of await readdir(root)) await rm(join(root, name), {recursive: true})
  await files.check()
  await files.check()
  expect(seen).toEqual([join(root, 'raft', 'log_id.txt')])
  await expect(files.assertWhole()).rejects.toMatchObject({
    errorName: 'GUARD_FAILED',
    detail: expect.stringContaining('takes no new replicas'),
  })
  expect(await readdir(root)).toEqual([])
})

test('deleted segments are missed too', async () => {
  const raft = join(root, 'raft')
  for (const name of await readdir(raft)) if (name.endsWith('.wal')) await rm(join(raft, name))
  await files.check()
  expect(seen).toEqual([join(raft, '*.wal')])
})

test('a log that was deleted is still written, so that replicas can leave the server', async () => {
  const group = log.group(partitionId(1))
  await group.append([{index: 1, term: 1, payload: Buffer.alloc(100)}])
  await rm(join(root, 'raft'), {recursive: true})
  for (let index = 2; index < 100; index++) await group.append([{index, term: 1, payload: Buffer.alloc(100)}])
  expect(group.lastIndex).toBe(99)
})
