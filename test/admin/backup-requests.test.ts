/** What `backup create` and `backup restore` make of the progress that the masters report. */
import {expect, test} from 'vitest'
import type {GuardedWriter} from '../../src/admin/session/changes/guarded-writer.js'
import type {Session} from '../../src/admin/session/session.js'
import {carryOutTask, type RequestedTask} from '../../src/admin/topics/backup/backup-requests.js'
import {CodedError, paramError} from '../../src/errors/coded-error.js'
import type {BackupProgress} from '../../src/master/backup/backup-tasks.js'

/** The masters accept a request after the `refusals`, and give these answers about the progress, one after the other. */
function follow(action: 'backup create' | 'backup restore', answers: BackupProgress[], refusals: Error[] = []) {
  const call = async (method: string) => {
    if (refusals.length > 0) throw refusals.shift()
    return {data: method === 'GET' ? answers.shift() : {version_id: 'v'}}
  }
  const session = {
    env: {clock: {sleep: async () => {}, after: () => ({cancel() {}})}},
    signal: new AbortController().signal,
    masters: async () => ({call}),
    isVearch: async () => false,
    withoutDefaultTimeout: (work: () => unknown) => work(),
  } as unknown as Session
  const writer = {request: async (_: unknown, send: () => unknown) => ({value: await send()})} as GuardedWriter
  const task = {
    request: {action, method: 'POST', path: '/backup', body: {}},
    space: {db: 'db', space: 's'},
    storage: {words: '/backups'},
  } as unknown as RequestedTask
  const [waits, news]: [string[], string[]] = [[], []]
  const onProgress = (_: unknown, waitsFor: string) => waits.push(waitsFor)
  return {waits, news, row: carryOutTask(session, writer, task, onProgress, (text) => news.push(String(text)))}
}

const running = {status: 'running', total_tasks: 4} as const

test('a backup keeps its counts if the next one has replaced its record', async () => {
  const {row} = follow('backup create', [running, {status: 'completed', success_ratio: 1}])
  expect(await row).toMatchObject({status: 'completed', done: 4, of: 4, bytes: null})
})

test('a backup that the masters no longer know fails with a reason', async () => {
  await expect(follow('backup create', [{status: 'not_found'}]).row).rejects.toThrow('its status is not_found')
})

test('a backup says that it begins again', async () => {
  const {row, news} = follow('backup create', [{status: 'failed', interrupted: true}, {status: 'completed'}])
  await row
  expect(news).toEqual(['the master has stopped, so the backup begins again'])
})

test('a restore whose server stays down shows each wait once, and says what to do', async () => {
  const waiting = ['a', 'b', 'a', 'b'].map((waits_for) => ({...running, waits_for}))
  const failed = {status: 'failed', error: 'partition_server_not_exist:node 3'} as const
  const {row, waits} = follow('backup restore', [...waiting, failed])
  expect(String(await row.catch((error) => error.hint))).toContain('vearchctl node list')
  expect(waits).toEqual(['a', 'b'])
})

test('a wait that times out during a repeated request says what it waited for', async () => {
  const busy = paramError('a backup of db:[db] space:[s] is running')
  await expect(follow('backup create', [], [busy, new CodedError('TIMEOUT')]).row).rejects.toMatchObject({
    errorName: 'TIMEOUT',
    detail: 'stopped waiting: a backup of db db space s is running',
    outcome: 'unknown',
  })
})
