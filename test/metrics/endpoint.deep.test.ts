import {execFileSync} from 'node:child_process'
import {request} from 'undici'
import {afterEach, expect, test} from 'vitest'
import {families} from '../../src/metrics/families.js'
import {hasEtcd} from '../harness/has-etcd.js'
import {MonitoredCluster} from './monitored-cluster.js'
import {hasPrometheus} from './prometheus.js'

/** What a single server without TLS, schedules, roles and splits does not have, or one without etcd. */
const isAbsent = (name: string) =>
  name === 'vearch_raft_member_lag_entries' ||
  /_tls_|_backup_|_role_|_partition_change_/.test(name) ||
  (!hasEtcd && name.includes('_etcd_'))
const expectedFamilies = Object.keys(families).filter((name) => !isAbsent(name))

const secondsSince = (startMs: number) => (performance.now() - startMs) / 1_000

/** A scrape omits the metrics of an etcd that takes more than a second to answer, so it is repeated until it has them. */
async function scrapeWithEtcd(port: number): Promise<string> {
  let [text, contentType] = ['', '']
  const missingOfEtcd = async () => {
    const answer = await fetch(`http://127.0.0.1:${port}/metrics`)
    text = await answer.text()
    contentType = answer.headers.get('content-type') ?? ''
    return expectedFamilies.filter((name) => name.includes('_etcd_') && !text.includes(`# TYPE ${name} `))
  }
  await expect.poll(missingOfEtcd).toEqual([])
  expect(contentType).toMatch(/^text\/plain/)
  return text
}

/** The bound is a time that the test has measured around the same event, so it holds on a machine of any speed. */
function expectSeconds(text: string, sample: RegExp, secondsMax: number): void {
  const seconds = Number(sample.exec(text)?.[1])
  expect(seconds, sample.source).toBeGreaterThan(0)
  expect(seconds, sample.source).toBeLessThan(secondsMax)
}

let cluster: MonitoredCluster | undefined
afterEach(() => cluster?.stop())

test('a process has its metrics and probes on the monitoring port of each role', async () => {
  const startedAt = performance.now()
  cluster = await MonitoredCluster.start()
  await cluster.fill(1)
  const filledAt = performance.now()
  await cluster.search()
  await cluster.search()
  const searchedSeconds = secondsSince(filledAt)
  await cluster.closeToWrites()
  for (const port of cluster.monitors) {
    expect(await (await fetch(`http://127.0.0.1:${port}/live`)).text()).toBe('live\n')
    const text = await scrapeWithEtcd(port)
    for (const name of expectedFamilies) expect(text).toContain(`# TYPE ${name} `)
    expect(text).toMatch(
      /vearch_partition_documents\{node="1",partition="1",db="db",space="items",cluster="test"\} 1\n/,
    )
    expect(text).toMatch(/vearch_partition_refuses_writes\{.*space="items".*\} 1\n/)
    expect(text).toMatch(/vearch_searches_total\{.*space="items".*\} 2\n/)
    expectSeconds(text, /vearch_search_engine_seconds_total\{.*space="items".*\} (.*)/, searchedSeconds)
    expect(text).toMatch(/vearch_search_candidates_total\{.*space="items".*\} 0\n/)
    expectSeconds(text, /vearch_registration_age_seconds\{role="router".*\} (.*)/, secondsSince(startedAt))
    expect(text).toMatch(/vearch_server_up\{node="1",cluster="test"\} 1\n/)
    expect(text).toMatch(
      /http_request_duration_seconds_count\{.*role="router",method="POST",route="\/document\/upsert"/,
    )
    expect(text).toMatch(/partition_call_duration_seconds_count\{.*method="upsert",outcome="ok"/)
    const open = await fetch(`http://127.0.0.1:${port}/metrics`, {headers: {accept: 'application/openmetrics-text'}})
    expect(await open.text()).toMatch(/# TYPE vearch_log_syncs counter\nvearch_log_syncs_total.*# EOF\n$/s)
    if (hasPrometheus) execFileSync('promtool', ['check', 'metrics'], {input: text})
  }
  // This cluster has no passwords.
  for (const port of [cluster.router, cluster.master, ...cluster.monitors]) {
    for (const headers of [{origin: 'http://evil.example'}, {host: 'evil.example'}]) {
      const {statusCode, body} = await request(`http://127.0.0.1:${port}/metrics`, {headers})
      expect([statusCode, await body.text()]).toEqual([403, expect.stringMatching(/allow_(origins|hosts)/)])
    }
  }
})
