import {mkdtemp, readFile, rm, utimes, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, expect, test} from 'vitest'
import {ImportLedger, startingState} from '../../../src/admin/topics/documents/import-ledger.js'
import type {ImportOptions} from '../../../src/admin/topics/documents/import-options.js'
import type {OpenedFile} from '../../../src/admin/topics/documents/opened-file.js'
import type {Disk} from '../../../src/env/disk.js'
import {silentLog} from '../../../src/env/log.js'
import {systemEnv} from '../../../src/env/system-env.js'
import {plainReading} from '../../../src/formats/row-source.js'

const directory = await mkdtemp(join(tmpdir(), 'ledger-'))
afterAll(() => rm(directory, {recursive: true}))

const env = systemEnv(silentLog)
const path = join(directory, 'rows.csv')
const vectors = {path: join(directory, 'vectors.jsonl'), field: null}
const file = {path, source: {hasLines: true}} as OpenedFile
const options: ImportOptions = {
  ...{reading: plainReading, map: new Map(), skip: [], vectors, decimal: null, dates: null},
  ...{firstRowId: null, rowsMax: null, resume: false, startsAgain: false},
}

/** Leaves the state of an import that has written one row and refused one. */
async function interrupted(name: string, disk: Disk = env.disk) {
  await writeFile(path, 'id\na\nb\nc\n')
  await writeFile(vectors.path, '[1]\n[2]\n[3]\n')
  const place = {path, statePath: join(directory, name), mayBegin: true, models: '[]'}
  const ledger = new ImportLedger({...env, disk}, file, place.statePath, await startingState(env, place, options))
  await ledger.finish(0, {keys: ['a'], refused: [{place: 3, field: null, value: null, reason: 'no', document: {}}]})
  await ledger.save()
  await ledger.close()
  const resume = (more = {}, models = '[]') =>
    startingState(env, {...place, models}, {...options, resume: true, ...more})
  return {ledger, resume}
}

test('an import is resumed only with the sheet, the columns and the vectors that it began with', async () => {
  const {resume} = await interrupted('options')
  expect(await resume()).toMatchObject({rows: 2})
  const other = 'had another sheet, other vectors or other options'
  await expect(resume({reading: {...plainReading, sheet: 'B'}})).rejects.toThrow(other)
  await expect(resume({map: new Map([['title', 'id']])})).rejects.toThrow(other)
  await expect(resume({}, '[{"model":"other"}]')).rejects.toThrow(other)
  await writeFile(vectors.path, '[4]\n[5]\n[6]\n')
  await expect(resume()).rejects.toThrow(other)
})

test('a file that was modified is not resumed, and begins again with the same ids for the same rows', async () => {
  const {ledger, resume} = await interrupted('modified')
  await utimes(path, 1, 1)
  await expect(resume()).rejects.toThrow('has changed since its import was interrupted')
  const again = {resume: false, startsAgain: true}
  expect(await resume(again)).toMatchObject({rows: 0, idPrefix: ledger.state.idPrefix})
  const ofOtherSheet = await resume({...again, reading: {...plainReading, sheet: 'B'}})
  expect(ofOtherSheet.idPrefix).not.toBe(ledger.state.idPrefix)
  await expect(resume()).rejects.toMatchObject({hint: expect.not.stringContaining('doubled')})
  const doubling = {hint: expect.stringContaining('would be doubled')}
  for (const isResumed of [true, false])
    await expect(resume({resume: isResumed, reading: {...plainReading, sheet: 'B'}})).rejects.toMatchObject(doubling)
})

test('refused rows of a file in a read-only folder are kept with the state', async () => {
  const readOnly = Object.assign(new Error('read-only'), {code: 'EROFS'})
  const open: Disk['open'] = (name, how) =>
    name.startsWith(path) ? Promise.reject(readOnly) : env.disk.open(name, how)
  const {ledger, resume} = await interrupted('read-only', {...env.disk, open})
  expect(await readFile(ledger.refusedPath, 'utf8')).toContain('"line":3')
  expect(await resume()).toMatchObject({refused: 1, refusedPath: ledger.refusedPath})
})
