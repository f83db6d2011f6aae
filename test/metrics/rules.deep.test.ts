/** Each alert in `promtool test rules`: it fires for a lasting fault, and not for values just short of one. */
import {execFileSync} from 'node:child_process'
import {mkdtemp, readFile, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join, resolve} from 'node:path'
import {expect, onTestFinished, test} from 'vitest'
import {hasPrometheus} from './prometheus.js'

const path = resolve('packaging/prometheus/vearchctl.rules.yml')

/** A value may be `first+step`, for each minute. */
type Row = readonly [alert: string, series: string, faulty: number | string, well: number]

const rows: readonly Row[] = [
  ['PartitionWithoutLeader', 'partition_has_leader', 0, 1],
  ['ServerDown', 'server_up', 0, 1],
  ['PartitionsUnserved', 'partitions{leader="down"}', 1, 0],
  ['NoRouter', 'routers', 0, 1],
  ['ReplicaBehind', 'raft_member_lag_entries', 10_001, 10_000],
  ['ReplicaNotOpen', 'replicas_not_open', 1, 0],
  ['WritesRefused', 'partition_refuses_writes', 1, 0],
  ['DiskNearlyFull', 'disk_free_bytes', 11, 13],
  ['CertificateExpires', 'tls_certificate_expiry_timestamp_seconds', 29 * 86_400, 31 * 86_400],
  ['BackupFails', 'backup_fault{fault="old"}', 1, 0],
  ['EtcdMemberDown', 'etcd_up', 0, 1],
  ['EtcdFull', 'etcd_alarms', 1, 0],
  ['EtcdFull', 'etcd_database_size_bytes', 81, 79],
  ['RestartUnfinished', 'restart_step_age_seconds', 901, 900],
  ['ScrubFoundDamage', 'scrub_faults{kind="rebuilt"}', 1, 0],
  ['ReplicaChangeStuck', 'replica_change_step_age_seconds', 3_601, 3_600],
  ['PartitionChangeSlow', 'partition_change_age_seconds', 86_401, 86_400],
  ['GracePeriodCutShort', 'deletion_cut_short', 1, 0],
  ['BalancingStalled', 'balance_stalled', 1, 0],
  ['ApiKeyExpires', 'api_keys_expiring', 1, 0],
  ['RoleStorageNearlyUsed', 'role_storage_ratio', 0.9, 0.89],
  ['RoleRateLimited', 'role_refused_requests_total', '0+1', 500],
  ['EtcdOpen', 'etcd_open{lacks="login"}', 1, 0],
]

function ruleTest(alert: string, series: string, value: number | string, fires: boolean) {
  const given = [
    [series, value],
    ['disk_size_bytes', 100],
    ['etcd_quota_bytes', 100],
  ]
  const expr = 'count by (alertname) (ALERTS{alertstate="firing"})'
  const exp_samples = fires ? [{labels: `{alertname="Vearch${alert}"}`, value: 1}] : []
  return {
    name: `${series} ${value}`,
    interval: '1m',
    input_series: given.map(([name, values]) => ({series: `vearch_${name}`, values: `${values}x20`})),
    promql_expr_test: [{expr, eval_time: '20m', exp_samples}],
  }
}

test.skipIf(!hasPrometheus)('every alert fires for its fault alone', async () => {
  const alerts = [...(await readFile(path, 'utf8')).matchAll(/alert: Vearch(\w+)/g)].map(([, name]) => name)
  expect(alerts).toEqual([...new Set(rows.map(([alert]) => alert))])
  const tests = rows.flatMap(([alert, series, faulty, well]) => [
    ruleTest(alert, series, faulty, true),
    ruleTest(alert, series, well, false),
  ])
  const directory = await mkdtemp(join(tmpdir(), 'rules-test-'))
  onTestFinished(() => rm(directory, {recursive: true}))
  await writeFile(join(directory, 'tests.yml'), JSON.stringify({rule_files: [path], tests}))
  expect(execFileSync('promtool', ['test', 'rules', join(directory, 'tests.yml')], {encoding: 'utf8'})).toContain(
    'SUCCESS',
  )
})
