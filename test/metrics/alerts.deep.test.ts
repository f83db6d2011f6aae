/** The conditions of the alerts, asked of a real Prometheus that scrapes a cluster. */
import {execFileSync} from 'node:child_process'
import {readdir, readFile, rename, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {afterEach, expect, test} from 'vitest'
import {checkOf} from '../../src/admin/diagnosis/diagnose.js'
import {EtcdStore} from '../../src/meta/etcd-store.js'
import {Keys} from '../../src/meta/keys.js'
import {putRecord} from '../../src/meta/repository.js'
import {request} from '../harness/cluster.js'
import {hasEtcd} from '../harness/has-etcd.js'
import {runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {testEnv} from '../ps/fixtures.js'
import {MonitoredCluster} from './monitored-cluster.js'
import {hasPrometheus, TestPrometheus} from './prometheus.js'

const path = 'packaging/prometheus/vearchctl.rules.yml'
const rules = [...(await readFile(path, 'utf8')).matchAll(/alert: (\w+)\n\s+expr: (.*)/g)].map(
  ([, alert = '', condition = '']) => ({alert, condition}),
)

interface Dashboard {
  readonly panels: readonly {readonly title: string; readonly targets: readonly {readonly expr: string}[]}[]
}

let cluster: MonitoredCluster | undefined
let prometheus: TestPrometheus | undefined
afterEach(async () => {
  await prometheus?.stop()
  await cluster?.stop()
})

/** Panels that show what a healthy cluster without requests does not have. */
const isEmptyAtRest = /code!~|_call_duration|_bucket/

/** Returns the titles of panels of the dashboards that show nothing. */
async function emptyPanels(prometheus: TestPrometheus): Promise<string[]> {
  const empty: string[] = []
  for (const name of await readdir('packaging/grafana')) {
    const {panels} = JSON.parse(await readFile(`packaging/grafana/${name}`, 'utf8')) as Dashboard
    for (const {title, targets} of panels) {
      for (const {expr} of targets) {
        const values = {cluster: 'test', node: '.*', db: 'db', space: 'items', __rate_interval: '1m'}
        const asked = expr.replace(/\$(\w+)/g, (_, name: keyof typeof values) => values[name])
        if ((await prometheus.query(asked)).length === 0 && !isEmptyAtRest.test(expr)) empty.push(title)
      }
    }
  }
  return empty
}

async function alertsIn(prometheus: TestPrometheus): Promise<string[]> {
  const values = await Promise.all(rules.map(({condition}) => prometheus.query(condition)))
  return rules.flatMap(({alert}, at) => ((values[at] ?? []).length > 0 ? [alert] : []))
}

test('every alert has the next command, and the check that it names exists', async () => {
  const text = await readFile(path, 'utf8')
  for (const alert of text.split('- alert: ').slice(1)) {
    expect(alert).toMatch(/\n +next: vearchctl /)
    const check = /check: (\w+)/.exec(alert)?.[1]
    if (check === undefined) continue
    expect(checkOf(check).code).toBe(check)
    expect(alert).toContain(`explain: vearchctl doctor explain ${check}\n`)
  }
})

test.skipIf(!hasPrometheus)('the alerts are silent without a fault, and name a dead server', async () => {
  execFileSync('promtool', ['check', 'rules', path])
  expect(rules.length).toBeGreaterThan(5)
  cluster = await MonitoredCluster.start(2)
  await cluster.fill(2)
  const scraping = await TestPrometheus.start(cluster.monitors)
  prometheus = scraping
  await until(
    'the partition is scraped',
    async () => (await scraping.query('vearch_partition_has_leader')).length === 2,
  )
  let empty: string[] = []
  const hasFigures = async () => {
    empty = await emptyPanels(scraping)
    return empty.length === 0
  }
  await until('every panel shows something', hasFigures).catch(() => expect(empty).toEqual([]))
  // The disk of the machine that runs the test may be full.
  expect((await alertsIn(scraping)).filter((name) => name !== 'VearchDiskNearlyFull')).toEqual([])

  await cluster.nodes[1]?.end('SIGKILL')
  const expected = ['VearchPartitionWithoutLeader', 'VearchServerDown']
  await until('both alerts fire', async () => {
    const fired = await alertsIn(scraping)
    return expected.every((name) => fired.includes(name))
  })
})

test.skipIf(!hasPrometheus || !hasEtcd)('faults of routine work and of teams have a finding and an alert', async () => {
  const running = await MonitoredCluster.start(0, {withAuth: true})
  cluster = running
  await running.fill(1)
  await running.ask('/index/flush', {db_name: 'db', space_name: 'items'})
  const scraping = await TestPrometheus.start(running.monitors.slice(0, 1))
  prometheus = scraping
  const command = async (line: string) =>
    (await runJson([...line.split(' '), '--conf', join(running.directory, 'm1.toml')])).body
  const change = async (line: string) => expect(await command(`${line} --yes`)).toMatchObject({ok: true})
  const alerts = async () => (await alertsIn(scraping)).filter((name) => name !== 'VearchDiskNearlyFull')
  const storage = join(running.directory, 'backups')
  await change(`backup schedule db/items --to ${storage} --every 2s`)
  await change('role create team --grant ResourceDocument=ReadOnly --confine db --reads 1 --storage 1GB')
  const counts = 'count(0 < vearch_backup_age_seconds < 60) + count(0 < vearch_role_storage_ratio < 0.01)'
  await expect.poll(() => scraping.query(counts), {interval: 300}).toEqual([2])
  expect([await alerts(), await scraping.query('vearch_etcd_open')]).toEqual([[], [0, 0]])

  await rename(storage, `${storage}.away`)
  await writeFile(storage, '')
  await change('role set team --storage 100')
  const api_key = {expires_in_seconds: 3_600}
  const {key} = (await running.ask('/users', {name: 'app', role_name: 'team', api_key})) as {key: string}
  const [url, at] = [`http://127.0.0.1:${running.router}`, {db_name: 'db', space_name: 'items'}]
  await until(
    'a read is refused',
    async () => (await request(url, 'POST', '/document/count', at, `Bearer ${key}`)).status === 429,
  )
  await change('master etcd secure --undo')
  // A restart whose command was interrupted an hour ago.
  const store = new EtcdStore({endpoints: [running.etcd]}, testEnv)
  const restart = {version: null, steps: [], at: -1, asked: null, sinceMs: 0, changedMs: Date.now() - 3_600_000}
  await store.transact({then: [putRecord(new Keys('test').restart, restart)]}).finally(() => store.close())
  const fired = [
    'BackupFails',
    'RestartUnfinished',
    'ApiKeyExpires',
    'RoleStorageNearlyUsed',
    'RoleRateLimited',
    'EtcdOpen',
  ]
  await expect.poll(alerts, {interval: 300}).toEqual(fired.map((name) => `Vearch${name}`))
  const codes = ['VC175', 'VC180', 'VC185', 'VC186', 'VC190']
  expect((await command(`doctor ${codes.join(' ')}`)).data?.map(({code}) => code)).toEqual(codes)
})
