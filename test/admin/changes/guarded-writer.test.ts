/**
 * Changes through the writer on a real store: the comparison with the values that were read, the journal, and failures
 * of both.
 */

import {mkdir, mkdtemp, readFile, rm, stat} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, beforeEach, describe, expect, test} from 'vitest'
import {GuardedWriter, type MadeChange} from '../../../src/admin/session/changes/guarded-writer.js'
import {Journal} from '../../../src/admin/session/changes/journal.js'
import {systemClock} from '../../../src/env/clock.js'
import {systemDisk} from '../../../src/env/disk.js'
import {systemRandom} from '../../../src/env/random.js'
import {CodedError, type Outcome} from '../../../src/errors/coded-error.js'
import {Keys} from '../../../src/meta/keys.js'
import {startEmbedded, type TestStore} from '../../harness/embedded-store.js'

let metadata: TestStore
let directory: string
let path: string

beforeAll(async () => {
  metadata = await startEmbedded()
  directory = await mkdtemp(join(tmpdir(), 'writer-test-'))
})
afterAll(async () => {
  await metadata?.stop()
  await rm(directory, {recursive: true, force: true})
})
beforeEach(async () => {
  await metadata.store.transact({then: [{type: 'deletePrefix', prefix: '/c/'}]})
  path = join(await mkdtemp(join(directory, 'state-')), 'journal-c.jsonl')
})

const writer = (journal = new Journal(systemDisk, path), made: MadeChange[] = []) =>
  new GuardedWriter({
    store: async () => metadata.store,
    journal,
    made,
    keys: new Keys('c'),
    place: 'the test',
    context: 'dev',
    clock: systemClock,
    random: systemRandom,
    signal: new AbortController().signal,
  })

const put = (key: string, value: string | Uint8Array) => metadata.store.transact({then: [{type: 'put', key, value}]})
const read = (key: string) => metadata.store.get(key)
const textOf = async (key: string) => {
  const kv = await read(key)
  return kv === null ? null : new TextDecoder().decode(kv.value)
}
const journal = async () =>
  (await readFile(path, 'utf8'))
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>)

describe('a change', () => {
  test('is applied if no key has changed since it was read, and the journal holds the replaced values', async () => {
    await put('/c/a', 'old')
    await put('/c/gone', Uint8Array.of(0xff, 1))
    const [a, gone] = [await read('/c/a'), await read('/c/gone')]
    const {txn, value: revision} = await writer().apply('meta put', [
      {key: '/c/a', before: a, after: 'new'},
      {key: '/c/b', before: null, after: 'made'},
      {key: '/c/gone', before: gone, after: null},
    ])
    expect([await textOf('/c/a'), await textOf('/c/b'), await read('/c/gone')]).toEqual(['new', 'made', null])
    expect((await read('/c/a'))?.modRevision).toBe(revision)
    const at = expect.stringMatching(/^\d{4}-\d\d-\d\dT/)
    expect(await journal()).toEqual([
      {
        txn,
        at,
        phase: 'begun',
        action: 'meta put',
        cluster: 'c',
        place: 'the test',
        context: 'dev',
        changes: [
          {key: '/c/a', before: {modRevision: a?.modRevision, text: 'old'}, after: {text: 'new'}},
          {key: '/c/b', before: null, after: {text: 'made'}},
          {key: '/c/gone', before: {modRevision: gone?.modRevision, base64: '/wE='}, after: null},
        ],
      },
      {txn, at, phase: 'done', revision},
    ])
    expect((await stat(path)).mode & 0o777).toBe(0o600)
  })

  test.each<[string, () => Promise<unknown>, RegExp]>([
    [
      'a key was changed',
      () => put('/c/a', 'theirs'),
      /^changed in the meantime: \/c\/a changed from revision \d+ to \d+: old → theirs$/,
    ],
    [
      'a key was deleted',
      () => metadata.store.transact({then: [{type: 'delete', key: '/c/a'}]}),
      /\/c\/a was deleted \(last revision \d+\)$/,
    ],
    ['a key was created', () => put('/c/b', 'theirs'), /\/c\/b was created at revision \d+$/],
  ])('is refused completely if %s in the meantime', async (_, meanwhile, reason) => {
    await put('/c/a', 'old')
    const a = await read('/c/a')
    await meanwhile()
    const before = [await textOf('/c/a'), await textOf('/c/b')]
    const change = writer().apply('meta put', [
      {key: '/c/a', before: a, after: 'ours'},
      {key: '/c/b', before: null, after: 'ours'},
    ])
    await expect(change).rejects.toMatchObject({
      errorName: 'GUARD_FAILED',
      outcome: 'rejected',
      exitCode: 6,
      detail: expect.stringMatching(reason),
    })
    expect([await textOf('/c/a'), await textOf('/c/b')]).toEqual(before)
    expect(await journal()).toMatchObject([{phase: 'begun'}, {phase: 'failed', outcome: 'rejected'}])
  })

  test('is refused with the name of the earlier command if the journal has it', async () => {
    await put('/c/user', '{"name":"root","role_name":"a","password":"secret"}')
    const before = await read('/c/user')
    const edited = (role: string) => [{key: '/c/user', before, after: JSON.stringify({name: 'root', role_name: role})}]
    const {txn} = await writer().apply('user edit root', edited('b'))
    await expect(writer().apply('meta put', edited('c'))).rejects.toMatchObject({
      detail: expect.stringMatching(
        new RegExp(`to \\d+ \\(vearchctl user edit root, ${txn}\\): role_name a → b, password \\(hidden\\) → –$`),
      ),
    })
  })

  test('is not applied if the journal cannot be written', async () => {
    await mkdir(path)
    const change = writer().apply('meta put', [{key: '/c/a', before: null, after: 'new'}])
    await expect(change).rejects.toMatchObject({errorName: 'GUARD_FAILED', detail: expect.stringContaining(path)})
    expect(await read('/c/a')).toBeNull()
  })
})

test('concurrent callers get distinct ids, and each allocation is in the journal', async () => {
  const firsts = await Promise.all([1, 2, 3].map(() => writer().allocate('ids next', 'node', 2)))
  expect(firsts.map(({value}) => value).toSorted((a, b) => a - b)).toEqual([1, 3, 5])
  expect(await textOf('/c/id/node')).toBe('6')
  const entries = await journal()
  expect(entries.filter(({phase}) => phase === 'done')).toHaveLength(3)
  expect(entries[0]).toMatchObject({request: 'allocate 2 of /c/id/node'})
})

test('a request to another server is in the journal with the affected keys and its outcome', async () => {
  await put('/c/a', 'old')
  const a = await read('/c/a')
  const failing = writer().request({action: 'node drain', request: 'POST /x', before: a === null ? [] : [a]}, () =>
    Promise.reject(new Error('no answer')),
  )
  await expect(failing).rejects.toThrow('no answer')
  expect(await journal()).toMatchObject([
    {phase: 'begun', action: 'node drain', request: 'POST /x', changes: [{key: '/c/a', before: {text: 'old'}}]},
    {phase: 'failed', outcome: 'unknown', reason: 'internal_error:no answer'},
  ])
})

test.each<[Outcome, string, string[]]>([
  ['rejected', 'old', []],
  ['unknown', 'new', ['done: write /c/a', 'unknown: call']],
])('after a request with the outcome %s, the record that was changed for it is %s', async (outcome, value, listed) => {
  await put('/c/a', 'old')
  const made: MadeChange[] = []
  const own = writer(new Journal(systemDisk, path), made)
  const error = new CodedError('SERVICE_UNAVAILABLE', '', {outcome})
  const send = () => own.request({action: 'test', request: 'call'}, () => Promise.reject(error))
  await expect(own.applyFor('test', [{key: '/c/a', before: await read('/c/a'), after: 'new'}], send)).rejects.toBe(
    error,
  )
  expect([await textOf('/c/a'), made.map((change) => `${change.outcome}: ${change.what}`)]).toEqual([value, listed])
})
