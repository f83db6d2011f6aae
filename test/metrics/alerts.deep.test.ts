/** The conditions of the alerts, asked of a real Prometheus that scrapes a cluster. */
import {execFileSync} from 'node:child_process'
import {readdir, readFile} from 'node:fs/promises'
import {afterEach, expect, test} from 'vitest'
import {checkOf} from '../../src/admin/diagnosis/diagnose.js'
import {until} from '../harness/until.js'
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
