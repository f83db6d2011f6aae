/** Commands that change single records, on a real etcd: their preconditions, the journal, and how they are undone. */

import {appendFile, chmod, readFile, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {afterAll, beforeAll, beforeEach, expect} from 'vitest'
import {undoPrefix} from '../../src/admin/session/changes/journal.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {EtcdStore} from '../../src/meta/etcd-store.js'
import {startEtcd, type TestEtcd} from '../harness/etcd.js'
import {home, runCli, runJson} from '../harness/run-cli.js'
import {describe, test} from '../harness/with-etcd.js'

let etcd: TestEtcd
const target = () => ['--etcd', etcd.endpoint, '--cluster', 'vearch']
const command = (words: string, ...rest: string[]) => runJson([...words.split(' '), ...rest, ...target()])
const put = (key: string, value: string, ...flags: string[]) => etcd.ctl('put', ...flags, '--', `/vearch/${key}`, value)
const storedAt = async (key: string) => (await etcd.ctl('get', '--print-value-only', `/vearch/${key}`)).trimEnd()
const revisionOf = async (key: string) => {
  const {body} = await command(`meta get ${key}`)
  return Number(body.data?.[0]?.modRevision)
}

const alias = (name: string) => JSON.stringify({name, db_name: 'web', space_name: 'images'})

beforeAll(async () => {
  etcd = await startEtcd()
})
afterAll(() => etcd?.stop())
beforeEach(async () => {
  await etcd.ctl('del', '--prefix', '/vearch/')
  await put('alias/a', alias('a'))
})

describe('meta put', () => {
  test.each<[flags: string, exit: number, code: string | undefined]>([
    ['', 6, 'GUARD_FAILED'],
    ['--force=blind', 0, undefined],
    ['--if-absent', 6, 'GUARD_FAILED'],
    ['--if-rev 1', 6, 'GUARD_FAILED'],
    ['--if-value nothing', 6, 'GUARD_FAILED'],
    ['--if-absent --if-rev 3', 2, 'USAGE'],
  ])('on an existing key with %j exits with %i', async (flags, exit, code) => {
    const words = ['meta', 'put', 'alias/a', alias('b'), '--yes', ...flags.split(' ').filter((flag) => flag !== '')]
    const {code: exited, body} = await runJson([...words, ...target()])
    expect([exited, body.error?.code]).toEqual([exit, code])
    expect(await storedAt('alias/a')).toBe(exit === 0 ? alias('b') : alias('a'))
  })

  test('changes a key at the given revision or value, and creates a key that does not exist', async () => {
    const at = await revisionOf('alias/a')
    expect((await command('meta put alias/a', alias('b'), '--if-rev', String(at), '-y')).code).toBe(0)
    expect((await command('meta put alias/a', alias('c'), '--if-value', alias('b'), '-y')).code).toBe(0)
    expect((await command('meta put alias/new', alias('new'), '--if-absent', '-y')).code).toBe(0)
    expect([await storedAt('alias/a'), await storedAt('alias/new')]).toEqual([alias('c'), alias('new')])
  })

  test.each([
    ['alias/a', '{"name":"a"', 'Expected'],
    ['alias/a', '{"name":"a","db_name":7}', 'db_name or space_name is not a string'],
    ['partition/4', '{"id":4,"replicas":"all"}', 'replicas is not a list'],
    ['id/node', 'many', 'is not a decimal number'],
  ])('refuses for %s the invalid value %s', async (key, value, reason) => {
    const {code, body} = await command(`meta put ${key}`, value, '--force=blind', '-y')
    expect([code, body.error?.hint]).toEqual([6, 'to do it anyway, add --force=schema'])
    expect(body.error?.message).toContain(reason)
    expect((await command(`meta put ${key}`, value, '--force=blind', '--force=schema', '-y')).code).toBe(0)
    expect(await storedAt(key)).toBe(value)
  })

  test('keeps the lease of the key', async () => {
    const [, lease = ''] = /lease (\w+) granted/.exec(await etcd.ctl('lease', 'grant', '600')) ?? []
    await put('router/vearch/10.0.0.5', '10.0.0.5', `--lease=${lease}`)
    await command('meta put router/vearch/10.0.0.5', '10.0.0.6', '--force=blind', '-y')
    expect(await etcd.ctl('lease', 'timetolive', lease, '--keys')).toContain('/vearch/router/vearch/10.0.0.5')
  })

  test('reads the value from a file', async () => {
    const file = join(home, 'value.json')
    await writeFile(file, `${alias('f')}\n`)
    await command(`meta put alias/f @${file}`, '--if-absent', '-y')
    expect(await storedAt('alias/f')).toBe(alias('f'))
  })

  test.each([
    [['--dry-run'], 0],
    [['--dry-run', '--if-absent'], 6],
    [[], 7],
    [['--read-only', '-y'], 6],
  ])('changes nothing with %j', async (flags, exit) => {
    const given = flags.includes('--if-absent') ? [] : ['--force=blind']
    const {code} = await runCli(['meta', 'put', 'alias/a', alias('b'), ...given, ...flags, ...target()])
    expect(code).toBe(exit)
    expect(await storedAt('alias/a')).toBe(alias('a'))
  })

  test('never changes another cluster', async () => {
    const {code} = await command('meta put /vearchother/alias/a', alias('a'), '--force=blind', '-y')
    expect(code).toBe(2)
  })

  test('never shows a password', async () => {
    const user = (password: string) => JSON.stringify({name: 'u', password, role_name: 'root'})
    await put('user/u', user('old-secret'))
    const {stdout, stderr, code} = await runCli([
      'meta',
      'put',
      'user/u',
      user('new-secret'),
      '--force=blind',
      '--dry-run',
      '-o',
      'json',
      ...target(),
    ])
    expect(code).toBe(0)
    expect(stdout + stderr).not.toMatch(/secret/)
  })
})

describe('meta delete', () => {
  test('deletes one key, or a prefix with the expected number of keys', async () => {
    for (const name of ['b', 'c']) await put(`alias/${name}`, alias(name))
    expect((await command('meta delete alias/nothing', '-y')).code).toBe(3)
    expect((await command('meta delete alias/ --prefix --expect-count 2', '-y')).code).toBe(6)
    expect((await command('meta delete alias/ --prefix', '-y')).code).toBe(2)
    expect(await storedAt('alias/c')).toBe(alias('c'))
    expect((await command('meta delete alias/c', '-y')).code).toBe(0)
    const limited = await runCli([
      ...'meta delete alias/ --prefix --limit 1 --dry-run'.split(' '),
      '--expect-count=2',
      ...target(),
    ])
    expect(limited.stderr).toContain('warning: --limit does not choose what this command changes')
    const {body} = await command('meta delete alias/ --prefix --expect-count 2', '-y')
    expect(body.data?.map(({key, change}) => [key, change])).toEqual([
      ['/vearch/alias/a', 'deleted'],
      ['/vearch/alias/b', 'deleted'],
    ])
    expect(await etcd.ctl('get', '--prefix', '/vearch/alias/')).toBe('')
  })

  test('says what stops working without a record that is in use', async () => {
    const own = {id: 70, space_id: 7, db_id: 7, replicas: [1]}
    const space = {id: 7, name: 'img', db_id: 7, version: 2, partition_num: 1, replica_num: 1, partitions: [own]}
    await etcd.ctl('put', '/vearch/space/7/7', JSON.stringify(space))
    await etcd.ctl('put', '/vearch/partition/70', JSON.stringify(own))
    await etcd.ctl('put', '/vearch/partition/71', JSON.stringify({...own, id: 71, space_id: 8}))
    const deleting = (key: string) => runCli(['meta', 'delete', key, '-y', ...target()])
    // No space has this one.
    expect(await deleting('partition/71')).toMatchObject({code: 0, stderr: expect.not.stringContaining('without')})
    expect(await deleting('partition/70')).toMatchObject({code: 0, stderr: expect.stringContaining('refuses writes')})
    expect(await deleting('space/7/7')).toMatchObject({code: 0, stderr: expect.not.stringContaining('without')})
  })
})

test('meta get --raw prints exactly what meta put takes', async () => {
  const odd = '{"name":"a",  "db_name":"web", "space_name":"im\\u0061ges ü 😀"}'
  await put('alias/a', odd)
  const {code, stdout} = await runCli(['meta', 'get', 'alias/a', '--raw', ...target()])
  expect([code, stdout]).toEqual([0, `${odd}\n`])
  const file = join(home, 'alias.json')
  await writeFile(file, stdout)
  expect((await command(`meta put alias/b @${file}`, '--if-absent', '-y')).code).toBe(0)
  expect(await storedAt('alias/b')).toBe(odd)
})

describe('meta undo', () => {
  test('restores the values of whole changes, the newest change first', async () => {
    await put('alias/b', alias('b'))
    await command('meta put alias/a', alias('x'), '--force=blind', '-y')
    await command('meta delete alias/ --prefix --expect-count 2', '-y')
    expect((await command('meta undo', '-y')).code).toBe(0)
    expect([await storedAt('alias/a'), await storedAt('alias/b')]).toEqual([alias('x'), alias('b')])
    expect((await command('meta undo', '-y')).code).toBe(0)
    expect(await storedAt('alias/a')).toBe(alias('a'))
    // An undo is itself undone only if it is named.
    const {body} = await command('audit list --limit 1')
    expect((await command(`meta undo ${String(body.data?.[0]?.txn)}`, '-y')).code).toBe(0)
    expect(await storedAt('alias/a')).toBe(alias('x'))
    // After that, the change that it had undone can be undone again.
    expect((await command('meta undo', '-y')).code).toBe(0)
    expect(await storedAt('alias/a')).toBe(alias('a'))
  })

  test('refuses to undo a change whose keys were changed later', async () => {
    const {body} = await command('meta put alias/a', alias('x'), '--force=blind', '-y')
    const txn = String(body.data?.[0]?.txn)
    await put('alias/a', alias('y'))
    const {code, body: refusal} = await command(`meta undo ${txn}`, '-y')
    expect([code, refusal.error?.message]).toEqual([6, `/vearch/alias/a has changed again since change ${txn}`])
    expect(await storedAt('alias/a')).toBe(alias('y'))
  })

  test('names the time of the change, and refuses what later changes need', async () => {
    const db = JSON.stringify({id: 7, name: 'web'})
    await put('db/name/web', '7')
    await put('db/id/7', 'web')
    const {body} = await command(`meta put db/body/7 ${db}`, '--if-absent', '-y')
    const txn = String(body.data?.[0]?.txn)
    const undo = (...flags: string[]) => command(`meta undo ${txn}`, ...flags)
    const alone = await undo('--dry-run')
    expect([alone.code, alone.body.data]).toMatchObject([
      0,
      [
        {
          step: expect.stringMatching(
            /^delete \/vearch\/db\/body\/7 \(undoes meta put of 20\d\d-\d\d-\d\dT[\d:.]+Z\)$/,
          ),
        },
      ],
    ])
    await put('space/7/1', JSON.stringify({id: 1, db_id: 7, name: 'images', partitions: []}))
    const refused = await undo('-y')
    expect([refused.code, refused.body.error?.code]).toEqual([6, 'GUARD_FAILED'])
    expect(refused.body.error?.message).toMatch(`later changes need what change ${txn} wrote: space `)
    expect(refused.body.error?.hint).toContain('--force=later')
    expect(await storedAt('db/body/7')).toBe(db)
    expect((await undo('-y', '--force=later')).code).toBe(0)
  })

  test('does not skip a change that it cannot undo', async () => {
    const {body} = await command('meta put alias/a', alias('x'), '--force=blind', '-y')
    await command('ids next node --allocate')
    expect([(await command('meta undo', '-y')).code, await storedAt('alias/a')]).toEqual([6, alias('x')])
    expect((await command(`meta undo ${String(body.data?.[0]?.txn)}`, '-y')).code).toBe(0)
  })

  test('refuses a change that was made at another etcd', async () => {
    await command('meta delete alias/a', '-y')
    const elsewhere = ['--etcd', etcd.endpoint.replace('127.0.0.1', 'localhost'), '--cluster', 'vearch']
    const {code, body} = await runJson(['meta', 'undo', '-y', ...elsewhere])
    expect([code, body.error?.hint]).toEqual([6, expect.stringContaining('--force=place')])
  })

  test('has nothing to undo for a router that started after the backup, because a restore leaves its record', async () => {
    const [file, key] = [join(home, 'routers.backup'), 'vearchctl/routers/10.0.0.9:9001']
    expect((await command('meta backup', file)).code).toBe(0)
    const store = new EtcdStore({endpoints: [etcd.endpoint]}, systemEnv(silentLog))
    await store.transact({then: [{type: 'put', key: `/vearch/${key}`, value: '{"sinceMs":1}'}]})
    expect((await command('meta restore', file, '-y')).code).toBe(0)
    expect(await storedAt(key)).toBe('{"sinceMs":1}')
    await store.transact({then: [{type: 'delete', key: `/vearch/${key}`}]})
    await store.close()
  })

  test('says so if it undoes only the last part of a command', async () => {
    const file = join(home, 'many-aliases.backup')
    const names = Array.from({length: 130}, (_, at) => `many${at}`)
    const store = new EtcdStore({endpoints: [etcd.endpoint]}, systemEnv(silentLog))
    expect((await command('meta backup', file)).code).toBe(0)
    const puts = names.map((name) => ({type: 'put' as const, key: `/vearch/alias/${name}`, value: alias(name)}))
    for (const then of [puts.slice(0, 100), puts.slice(100)]) await store.transact({then})
    await store.close()
    expect((await command('meta restore', file, '-y')).code).toBe(0)
    const {code, body} = await command('meta undo', '-y')
    expect([code, body.warnings]).toEqual([8, [expect.stringContaining('run vearchctl meta undo again')]])
    expect((await command('meta undo', '-y')).code).toBe(0)
    expect(await storedAt('alias/many0')).toBe(alias('many0'))
  })

  test.each([
    ['repeats an interrupted undo that did not write', false],
    ['continues after an interrupted undo that did write', true],
  ])('%s', async (_, hasWritten) => {
    await command('meta put alias/a', alias('x'), '--force=blind', '-y')
    const {body} = await command('meta put alias/a', alias('y'), '--force=blind', '-y')
    const journal = join(home, '.local', 'state', 'vearchctl', 'journal-vearch.jsonl')
    const changes = [{key: '/vearch/alias/a', before: {text: alias('y')}, after: {text: alias('x')}}]
    const [begun = ''] = (await readFile(journal, 'utf8')).split('\n').slice(-3)
    const action = `${undoPrefix}${String(body.data?.[0]?.txn)}`
    await appendFile(journal, `${JSON.stringify({...JSON.parse(begun), txn: `lost-${hasWritten}`, action, changes})}\n`)
    if (hasWritten) await put('alias/a', alias('x'))
    expect((await command('meta undo', '-y')).code).toBe(0)
    expect(await storedAt('alias/a')).toBe(alias(hasWritten ? 'a' : 'x'))
  })

  test('refuses an unknown change', async () => {
    expect((await command('meta undo 000000000000', '-y')).code).toBe(3)
    const {body} = await command('ids next node --allocate')
    expect(body.ok).toBe(true)
    const {code} = await runJson(['meta', 'undo', '-y', '--etcd', etcd.endpoint, '--cluster', 'another'])
    expect(code).toBe(3)
  })
})

describe('meta edit', () => {
  const edit = async (script: string, ...flags: string[]) => {
    const editor = join(home, 'editor.sh')
    await writeFile(editor, `#!/bin/sh\n${script}\n`)
    await chmod(editor, 0o755)
    return runCli(['meta', 'edit', 'alias/a', '--json', ...flags, ...target()], {environment: {EDITOR: editor}})
  }

  test('writes the edited value, and keeps its compact format', async () => {
    const {code} = await edit('sed -i s/images/pictures/ "$1"', '-y')
    expect(code).toBe(0)
    expect(await storedAt('alias/a')).toBe('{"name":"a","db_name":"web","space_name":"pictures"}')
  })

  test('writes nothing if the value was not edited', async () => {
    const at = await revisionOf('alias/a')
    const {code, stdout} = await edit('true', '-y')
    expect([code, JSON.parse(stdout).data]).toEqual([0, []])
    expect(await revisionOf('alias/a')).toBe(at)
  })

  test('keeps the edited text in a file if the key was changed in the meantime', async () => {
    const concurrentPut = `etcdctl --endpoints http://${etcd.endpoint} put /vearch/alias/a '${alias('other')}' >/dev/null`
    const {code, stdout} = await edit(`ETCDCTL_API=3 ${concurrentPut}; sed -i s/images/mine/ "$1"`, '-y')
    const {error} = JSON.parse(stdout)
    expect([code, error.code]).toEqual([6, 'GUARD_FAILED'])
    expect(await storedAt('alias/a')).toBe(alias('other'))
    const [, draft = ''] = /^your text is saved in (.*)$/.exec(error.hint) ?? []
    expect(await readFile(draft, 'utf8')).toContain('mine')
  })

  test('opens the editor again if another change can be merged', async () => {
    const theirs = JSON.stringify({name: 'other', db_name: 'web', space_name: 'images'})
    const once = `[ -e ${home}/edited ] || etcdctl --endpoints http://${etcd.endpoint} put /vearch/alias/a '${theirs}' >/dev/null`
    const {code, stderr} = await edit(`ETCDCTL_API=3; ${once}; touch ${home}/edited; sed -i s/images/mine/ "$1"`, '-y')
    expect([code, stderr]).toEqual([0, expect.stringContaining('The editor opens again')])
    expect(JSON.parse(await storedAt('alias/a'))).toEqual({name: 'other', db_name: 'web', space_name: 'mine'})
  })

  test('writes nothing while the text has conflict marks', async () => {
    const theirs = JSON.stringify({name: 'a', db_name: 'web', space_name: 'theirs'})
    const concurrentPut = `ETCDCTL_API=3 etcdctl --endpoints http://${etcd.endpoint} put /vearch/alias/a '${theirs}' >/dev/null`
    const {code, stdout} = await edit(`${concurrentPut}; sed -i s/images/mine/ "$1"`, '-y')
    const {error} = JSON.parse(stdout)
    expect([code, error.code]).toEqual([2, 'USAGE'])
    const [, draft = ''] = /^your text is saved in (.*)$/.exec(error.hint) ?? []
    expect(await readFile(draft, 'utf8')).toBe(`{
  "name": "a",
  "db_name": "web",
<<<<<<< yours
  "space_name": "mine"
=======
  "space_name": "theirs"
>>>>>>> stored
}
`)
    expect(await storedAt('alias/a')).toBe(theirs)
  })

  test('refuses a text that is not JSON', async () => {
    const {code} = await edit('echo "{" > "$1"', '-y')
    expect(code).toBe(2)
    expect(await storedAt('alias/a')).toBe(alias('a'))
  })
})

describe('ids', () => {
  test('check reports a sequence that is too low, and bump raises it', async () => {
    await put('id/partition', '4')
    await put('partition/9', '{"id":9}')
    const before = await command('ids check')
    expect([before.code, before.body.data?.find(({sequence}) => sequence === 'partition')?.status]).toEqual([
      11,
      'behind',
    ])
    expect((await command('ids bump partition --to 8', '-y')).code).toBe(6)
    expect((await command('ids bump partition --to 5000000000', '-y')).code).toBe(2)
    expect((await command('ids bump partition --to 9', '-y')).code).toBe(0)
    expect((await command('ids check')).code).toBe(0)
    expect((await command('ids bump partition --to 8', '-y')).code).toBe(6)
  })

  test('next skips the ids that records have', async () => {
    await put('id/partition', '4')
    await put('partition/9', '{"id":9,"replicas":[1]}')
    expect((await command('ids next partition --allocate')).body.data).toEqual([{sequence: 'partition', id: 10}])
  })

  test('check reports a sequence that is not a number, and bump repairs it', async () => {
    await put('id/node', 'many')
    expect((await command('ids check')).code).toBe(11)
    expect((await command('ids bump node --to 3', '-y')).code).toBe(0)
    expect(await storedAt('id/node')).toBe('3')
  })
})

describe('locks', () => {
  test('are listed with their holders, and released only if nobody holds them', async () => {
    const [, lease = ''] = /lease (\w+) granted/.exec(await etcd.ctl('lease', 'grant', '600')) ?? []
    await put('lock//vearch/lock//db/1', '', `--lease=${lease}`)
    await put('lock//vearch/lock//db/2', '')
    const {code, body} = await command('locks list')
    expect([code, body.data?.map(({key, state}) => [key, state])]).toEqual([
      0,
      [
        ['/vearch/lock//vearch/lock//db/1', 'held'],
        ['/vearch/lock//vearch/lock//db/2', 'abandoned'],
      ],
    ])
    expect((await command('locks release lock//vearch/lock//db/1', '-y')).code).toBe(6)
    expect((await command('locks release lock//vearch/lock//db/2', '-y')).code).toBe(0)
    expect((await command('locks release lock//vearch/lock//db/2', '-y')).code).toBe(3)
    expect((await command('locks release lock//vearch/lock//db/1', '--force=held', '-y')).code).toBe(0)
    expect((await command('locks list')).body.data).toEqual([])
  })
})
