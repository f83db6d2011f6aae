/** Commands that wait for a condition, and commands for configuration files, as a shell runs them. */
import {readFile, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {afterAll, beforeAll, beforeEach, expect} from 'vitest'
import {Authority} from '../harness/certificates.js'
import {startEtcd, type TestEtcd} from '../harness/etcd.js'
import {home, runCli, runJson} from '../harness/run-cli.js'
import {describe, test} from '../harness/with-etcd.js'

let etcd: TestEtcd
const target = () => ['--etcd', etcd.endpoint, '--cluster', 'vearch']
const alias = (name: string, space: string) =>
  etcd.ctl('put', `/vearch/alias/${name}`, JSON.stringify({name, db_name: 'web', space_name: space}))
const wait = (words: string, ...rest: string[]) => runJson(['wait', ...words.split(' '), ...rest, ...target()])

beforeAll(async () => {
  etcd = await startEtcd()
})
afterAll(() => etcd?.stop())
beforeEach(async () => {
  await etcd.ctl('del', '--prefix', '/vearch/')
})

describe('wait', () => {
  test('refuses a space without its db, which would count as gone', async () => {
    const {code, body} = await wait('space img --gone')
    expect([code, body.error?.message]).toEqual([2, expect.stringContaining('img is not a space name')])
  })

  test.each([
    ['partitions web/img --gone', 'web/img is not an id'],
    ['partitions --space web/ --gone', 'web/ is not a space name'],
  ])('refuses %s, which would count as gone', async (words, message) => {
    const {code, body} = await wait(words)
    expect([code, body.error?.message]).toEqual([2, message])
  })

  test('ends as soon as the condition is true', async () => {
    await alias('a', 'old')
    const waiting = wait('aliases a', '--for', 'space == "new"', '--timeout', '60s')
    await alias('a', 'new')
    const {code, body} = await waiting
    expect([code, body.data]).toMatchObject([0, [{name: 'a', space: 'new'}]])
  })

  test('requires the condition for every selected row, and at least one row', async () => {
    await alias('a', 'new')
    await alias('b', 'old')
    const some = await wait('aliases', '--for', 'space == "new"', '--timeout', '4s')
    expect([some.code, some.body.error?.message]).toEqual([124, 'timed out after 4000 ms: not yet: b (1 of 2)'])
    const filtered = await wait('aliases', '--for', 'space == "new"', '--filter', 'name == "a"', '--timeout', '60s')
    expect(filtered.code).toBe(0)
    const none = await wait('aliases c', '--timeout', '4s')
    expect([none.code, none.body.error?.message]).toEqual([124, 'timed out after 4000 ms: no matching object exists'])
  })

  test('--gone ends when there is no row', async () => {
    await alias('a', 'new')
    expect((await wait('aliases --gone --timeout 1s')).code).toBe(124)
    await etcd.ctl('del', '/vearch/alias/a')
    expect((await wait('aliases --gone --timeout 60s')).code).toBe(0)
  })

  test('waits for the state of a node, or of the partitions of one space', async () => {
    await etcd.ctl('put', '/vearch/server/4', JSON.stringify({name: 4, ip: '10.0.0.4', rpc_port: 8081}))
    expect((await wait('node 4 --state up --timeout 20s')).body.data).toMatchObject([{id: '4', state: 'up'}])
    expect((await wait('node 4 --state failed --timeout 1s')).code).toBe(124)
    for (const [id, name] of ['one', 'other'].entries()) {
      const partitions = [{id, space_id: id, db_id: 1, partition_slot: 0, replicas: [4]}]
      await etcd.ctl('put', `/vearch/space/1/${id}`, JSON.stringify({id, name, db_id: 1, partitions}))
    }
    await etcd.ctl('put', '/vearch/db/body/1', JSON.stringify({id: 1, name: 'web'}))
    await etcd.ctl('put', '/vearch/partition/0', JSON.stringify({id: 0, space_id: 0, replicas: [4], leader_name: 4}))
    const one = await wait('partitions --state ok --space web/one --timeout 20s')
    expect([one.code, one.body.data]).toMatchObject([0, [{id: 0, space: 'one'}]])
    expect((await wait('partitions --state ok --db web --timeout 1s')).code).toBe(124)
  })

  test('refuses an invalid condition at once', async () => {
    await alias('a', 'new')
    expect((await wait('aliases', '--for', 'nothing == 1')).code).toBe(2)
    expect((await wait('everything')).code).toBe(2)
  })

  test('continues while etcd does not answer, until its timeout', async () => {
    await alias('a', 'new')
    etcd.pause()
    try {
      expect((await wait('aliases --timeout 1s')).code).toBe(124)
      const waiting = wait('aliases', '--for', 'space == "new"', '--timeout', '60s')
      etcd.resume()
      expect((await waiting).code).toBe(0)
    } finally {
      etcd.resume()
    }
  })
})

describe('the commands for configuration files', () => {
  const write = async (name: string, text: string) => {
    const path = join(home, name)
    await writeFile(path, text)
    return path
  }
  const text = (port: number) => `# mine
[global]
name = "vearch"
data = ["/data"]
signkey = "sesame"
[[masters]]
name = "m1"
address = "10.0.0.1"
[ps]
rpc_port = ${port} # kept
`

  test('change a value in place, but not with --dry-run, and never show a secret', async () => {
    const conf = await write('set.toml', text(8081))
    const dry = await runJson(['config', 'set', 'ps.rpc_port', '8085', '--conf', conf, '--dry-run'])
    expect([dry.code, dry.body.data]).toMatchObject([0, [{before: '8081', after: '8085'}]])
    expect(await readFile(conf, 'utf8')).toBe(text(8081))
    expect((await runCli(['config', 'set', 'ps.rpc_port', '8085', '--conf', conf, '--read-only'])).code).toBe(6)
    expect((await runCli(['config', 'set', 'ps.rpc_port', 'many', '--conf', conf])).code).toBe(25)
    expect((await runCli(['config', 'set', 'ps.rpc_port', '8085'])).code).toBe(2)
    expect((await runCli(['config', 'set', 'ps.rpc_port', '8085', '--conf', conf])).code).toBe(0)
    expect(await readFile(conf, 'utf8')).toBe(text(8085))
    const secret = await runCli(['config', 'set', 'global.signkey', 'other', '--conf', conf, '--json'])
    expect(secret.stdout).not.toMatch(/sesame|other/)
    expect(await readFile(conf, 'utf8')).toContain('signkey = "other"')
  })

  test('create [tls] key by key, and say which keys are still missing', async () => {
    const conf = await write('tls.toml', text(8081))
    const set = async (key: string) => {
      const {code, body} = await runJson(['config', 'set', `tls.${key}`, `/etc/${key}.pem`, '--conf', conf])
      return [code, body.warnings?.map((warning) => /tls\.\w+/.exec(warning)?.[0])]
    }
    expect((await runCli(['config', 'set', 'tls.mutual', 'maybe', '--conf', conf])).code).toBe(25)
    expect(await set('cert_file')).toEqual([0, ['tls.key_file', 'tls.ca_file']])
    expect(await set('key_file')).toEqual([0, ['tls.ca_file']])
    expect(await set('ca_file')).toEqual([0, []])
    expect((await runCli(['config', 'show', '--conf', conf])).code).toBe(0)
  })

  test('report a certificate that has expired or cannot be read', async () => {
    const authority = await Authority.make(365, home)
    const files = {...(await authority.sign('node')), ca_file: authority.ca_file}
    const keys = Object.entries(files).map(([key, path]) => `${key} = "${path}"\n`)
    const conf = await write('expired.toml', `${text(8081)}[tls]\n${keys.join('')}`)
    const found = async () =>
      (await runJson(['config', 'lint', conf])).body.data?.filter(({text}) => /expir/.test(String(text)))
    expect(await found()).toEqual([])
    await authority.renew('node', -1)
    expect(await found()).toMatchObject([{severity: 'warning', key: 'tls.cert_file', line: 12}])
    await authority.remove()
    expect(await found()).toMatchObject([
      {severity: 'note', key: 'tls.cert_file'},
      {severity: 'note', key: 'tls.ca_file'},
    ])
  })

  test.each([
    ['mutual', 'serverAuth', 1],
    ['http = true\nhttp_mutual', 'serverAuth', 1],
    ['mutual', 'serverAuth,clientAuth', 0],
    ['mutual', undefined, 0],
    ['http', 'serverAuth', 0],
  ])('with %j and a certificate for %s, warn %i times that it is not for clients', async (key, usage, count) => {
    const authority = await Authority.make(365, home)
    const files = {...(await authority.sign('node', '127.0.0.1', usage)), ca_file: authority.ca_file}
    const keys = Object.entries(files).map(([name, path]) => `${name} = "${path}"\n`)
    const conf = await write('usage.toml', `${text(8081)}[tls]\n${keys.join('')}${key} = true\n`)
    const {body} = await runJson(['config', 'lint', conf])
    expect(body.data?.filter(({severity}) => severity === 'error')).toEqual([])
    expect(body.data?.filter(({text}) => /not for clients/.test(String(text)))).toHaveLength(count)
  })

  test('compare the effective values of two files', async () => {
    const [one, other] = [await write('one.toml', text(8081)), await write('other.toml', text(8082))]
    const {code, body} = await runJson(['config', 'diff', one, other])
    expect([code, body.data]).toEqual([12, [{key: 'ps.rpc_port', before: 8081, after: 8082}]])
    expect((await runCli(['config', 'diff', one, one])).code).toBe(0)
    expect((await runCli(['config', 'diff', one, join(home, 'none.toml')])).code).toBe(3)
  })

  test('print a template for a role', async () => {
    const {code, stdout} = await runCli(['config', 'template', 'ps'])
    expect(code).toBe(0)
    expect(stdout).toMatch(/^\[global\]\n# the cluster/)
    expect(stdout).toContain('# rpc_port = 8081')
    expect(stdout).not.toContain('9001')
  })
})
