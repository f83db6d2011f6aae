/** Arguments and flags that cannot have an effect are refused or reported. */
import {afterAll, beforeAll, expect} from 'vitest'
import {startEtcd, type TestEtcd} from '../harness/etcd.js'
import {runCli} from '../harness/run-cli.js'
import {describe, test} from '../harness/with-etcd.js'

let etcd: TestEtcd
const run = (line: string) => runCli([...line.split(' '), '--etcd', etcd.endpoint, '--cluster', 'vearch'])

beforeAll(async () => {
  etcd = await startEtcd()
  await etcd.ctl('put', '/vearch/server/4', JSON.stringify({name: 4, ip: '127.0.0.1', rpc_port: 1}))
})
afterAll(() => etcd?.stop())

describe('input without an effect', () => {
  test.each([
    ['backup schedule --endpoint http://127.0.0.1:1', '--to'],
    ['backup schedule web --remove --region eu', '--to'],
    ['backup schedule web --virtual-hosted', '--to'],
    ['backup list --from backups/prod --endpoint http://127.0.0.1:1', 'backups/prod is a directory'],
    ['backup list --from backups --credentials keys', 'backups is a directory'],
    ['wait nodes --at 2 --timeout 1s', 'the past does not change'],
    ['wait nodes --at 1h-ago --timeout 1s', 'the past does not change'],
  ])('is refused: %s', async (line, message) => {
    expect(await run(line)).toMatchObject({code: 2, stderr: expect.stringContaining(message)})
  })

  test.each(['foo', '--raw'])('is reported for the summary of the metadata: %s', async (word) => {
    const stderr = `warning: ${word} needs a kind of record\n`
    expect(await run(`meta show summary ${word}`)).toMatchObject({code: 0, stderr})
  })

  test.each(['--nodes', '--exclude-nodes'])('is reported for a bundle: %s with an unknown node', async (flag) => {
    const {code, stderr} = await run(`debug bundle ${flag} 4,99 --dry-run`)
    expect([code, stderr.match(/node \d+ does not exist/g)]).toEqual([0, ['node 99 does not exist']])
  })

  test.each(['--limit 1', '--filter line=="x"', '--sort line'])('is reported for a text: %s', async (flag) => {
    const {stdout} = await run('config template')
    const stderr = `warning: ${flag.split(' ')[0]} has no effect on this output\n`
    expect(await run(`config template ${flag}`)).toEqual({code: 0, stdout, stderr})
  })

  test('is not reported where the rows of a text are shown', async () => {
    const stdout = '{"line":"[global]"}\n'
    expect(await run('config template --limit 1 -o jsonl')).toEqual({code: 0, stdout, stderr: ''})
  })

  test('is reported for a stream, which cannot be sorted', async () => {
    const {stderr} = await run('events --since all --limit 1 --sort kind')
    expect(stderr).toContain('--sort has no effect on this output')
  })
})

describe('a directory of backups that does not exist', () => {
  test.each([
    ['list', 0],
    ['verify', 3],
  ])('is named by backup %s', async (command, code) => {
    const stderr = expect.stringContaining(`warning: directory ${import.meta.dirname}/mistyped does not exist\n`)
    expect(await runCli(['backup', command, '--from', `${import.meta.dirname}/mistyped`])).toMatchObject({code, stderr})
  })

  test('is not confused with one that has no backups of the space', async () => {
    const {code, stderr} = await runCli(['backup', 'list', 'db/space', '--from', import.meta.dirname])
    expect([code, stderr]).toEqual([0, 'none\n'])
  })
})

describe('a stream with --limit 0', () => {
  test.each(['events --since all', 'meta watch'])('ends at once without a row: %s', async (line) => {
    expect(await run(`${line} --limit 0`)).toMatchObject({code: 0, stdout: ''})
  })
})
