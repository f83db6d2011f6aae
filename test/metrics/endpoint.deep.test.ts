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

let cluster: MonitoredCluster | undefined
afterEach(() => cluster?.stop())

test('a process has its metrics and probes on the monitoring port of each role', async () => {
  cluster = await MonitoredCluster.start()
  await cluster.fill(1)
  await cluster.search()
  await cluster.search()
  await cluster.closeToWrites()
  for (const port of cluster.monitors) {
    expect(await (await fetch(`http://127.0.0.1:${port}/live`)).text()).toBe('live\n')
    const answer = await fetch(`http://127.0.0.1:${port}/metrics`)
    expect(answer.headers.get('content-type')).toMatch(/^text\/plain/)
    const text = await answer.text()
    for (const name of Object.keys(families)) if (!isAbsent(name)) expect(text).toContain(`# TYPE ${name} `)
    expect(text).toMatch(
      /vearch_partition_documents\{node="1",partition="1",db="db",space="items",cluster="test"\} 1\n/,
    )
    expect(text).toMatch(/vearch_partition_refuses_writes\{.*space="items".*\} 1\n/)
    expect(text).toMatch(/vearch_searches_total\{.*space="items".*\} 2\n/)
    expect(text).toMatch(/vearch_search_engine_seconds_total\{.*space="items".*\} 0\.0\d+\n/)
    expect(text).toMatch(/vearch_search_candidates_total\{.*space="items".*\} 0\n/)
    expect(text).toMatch(/vearch_registration_age_seconds\{role="router".*\} [0-5]\.\d+\n/)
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
