/** Reads logs while they are written: appended lines, incomplete lines, a file that begins anew, and a large file. */
import {appendFile, mkdtemp, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, expect, test} from 'vitest'
import {systemDisk} from '../../src/env/disk.js'
import {type LogPosition, readLogPart} from '../../src/env/process/log-lines.js'

let directory: string
const all = {level: 'trace', sinceMs: null, partition: null} as const
const line = (event: string, more: object = {}) =>
  `${JSON.stringify({level: 'info', time: '2026-01-05T10:00:00.000Z', event, ...more})}\n`
const read = async (position: LogPosition | null) => {
  const part = await readLogPart(systemDisk, directory, position, all)
  return {...part, events: part.lines.map(({event}) => event)}
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'log-lines-'))
})
afterAll(() => rm(directory, {recursive: true, force: true}))

test('readLogPart returns each appended line once, and only complete lines', async () => {
  const path = join(directory, 'PS.INFO.log')
  await writeFile(path, `${line('a')}not ours\n${line('b').slice(0, 20)}`)
  const first = await read(null)
  expect([first.events, first.strange]).toEqual([['a'], 1])
  expect((await read(first.position)).events).toEqual([])
  await appendFile(path, line('b').slice(20))
  await writeFile(join(directory, 'ROUTER.INFO.log'), line('r'))
  const second = await read(first.position)
  expect(second.events).toEqual(['b', 'r'])
  await writeFile(path, line('anew'))
  expect((await read(second.position)).events).toEqual(['anew'])
})

test('readLogPart reads only the end of a large file, and names the file in `cut`', async () => {
  const path = join(directory, 'MASTER.INFO.log')
  await writeFile(path, line('old') + line('much', {text: 'x'.repeat(5 * 1024 * 1024)}) + line('new'))
  const {events, cut} = await read({'PS.INFO.log': 10_000, 'ROUTER.INFO.log': 10_000})
  expect([events.filter((event) => event !== 'anew' && event !== 'r'), cut]).toEqual([['new'], ['MASTER.INFO.log']])
})

test('of too many lines the newest of all files are kept, and the files that lose some are named', async () => {
  const own = await mkdtemp(join(directory, 'many-'))
  await writeFile(join(own, 'MASTER.log'), line('newest', {time: '2026-01-05T11:00:00.000Z'}))
  await writeFile(join(own, 'PS.log'), line('older').repeat(10_000))
  const {lines, cut} = await readLogPart(systemDisk, own, null, all)
  expect([lines.length, lines[0]?.event, cut]).toEqual([10_000, 'newest', ['PS.log']])
})

test('readLogPart leaves out the files and lines of other processes', async () => {
  const shared = await mkdtemp(join(directory, 'shared-'))
  await writeFile(join(shared, 'PS-ROUTER.INFO.log'), line('other roles'))
  await writeFile(join(shared, 'PS.DEBUG.log'), line('earlier'))
  await writeFile(join(shared, 'PS.INFO.log'), line('own', {writer: 'ps:1'}) + line('other', {writer: 'ps:2'}))
  const {lines} = await readLogPart(systemDisk, shared, null, all, {stem: 'PS', writer: 'ps:1'})
  expect(lines.map(({event}) => event).sort()).toEqual(['earlier', 'own'])
})
