/**
 * The request that is sent to a master for each step (docs/master-routes.md), and the conditions under which a step writes a
 * record.
 */
import {expect, test} from 'vitest'
import {MasterStepExecutor} from '../../../src/admin/plan/master-step-executor.js'
import type {Step} from '../../../src/admin/plan/plan.js'
import {nodeId, partitionId} from '../../../src/entity/ids.js'
import {CodedError} from '../../../src/errors/coded-error.js'
import {ClusterFixture, keys} from '../cluster-fixture.js'

const one = partitionId(1)
const {signal} = new AbortController()

function executorFor(cluster = new ClusterFixture(), refuse: CodedError | null = null) {
  const sent: string[] = []
  const written: unknown[] = []
  const kvs = cluster.kvs()
  const call = async (method: string, path: string, body: unknown) => {
    sent.push(`${method} ${path}${body === undefined ? '' : ` ${JSON.stringify(body)}`}`)
    if (refuse !== null) throw refuse
  }
  const writer = {
    get: async (key: string) => kvs.find((kv) => kv.key === key) ?? null,
    apply: async (
      action: string,
      changes: readonly {key: string; before: {modRevision: number} | null; after: string | null}[],
    ) => {
      written.push({action, changes: changes.map(({key, before, after}) => [key, before?.modRevision ?? 0, after])})
    },
  }
  return {executor: new MasterStepExecutor({call}, writer, keys, 'plan apply p1'), sent, written}
}

test.each<[Step, string]>([
  [
    {do: 'moveReplica', partition: one, from: nodeId(3), to: nodeId(4)},
    'POST /partitions/move_replica {"partition_ids":[1],"from":3,"to":4,"force":false,"wait":true}',
  ],
  [
    {do: 'moveReplica', partition: one, from: nodeId(3), to: nodeId(4), bytesPerSecond: 500_000},
    'POST /partitions/move_replica {"partition_ids":[1],"from":3,"to":4,"force":false,"bytes_per_second":500000,"wait":true}',
  ],
  [
    {do: 'addReplica', partition: one, node: nodeId(4), force: true},
    'POST /partitions/change_member {"partition_ids":[1],"node_id":4,"method":0,"force":true}',
  ],
  [
    {do: 'removeReplica', partition: one, node: nodeId(3)},
    'POST /partitions/change_member {"partition_ids":[1],"node_id":3,"method":1}',
  ],
  [
    {do: 'transferLeader', partition: one, from: null, to: nodeId(2)},
    'POST /partitions/transfer_leader {"partition_ids":[1],"node_id":2}',
  ],
  [{do: 'forgetNode', node: nodeId(3)}, 'DELETE /schedule/fail_server/3'],
])('the request for the step %o', async (step, request) => {
  const {executor, sent} = executorFor()
  await executor.execute(step, null, signal)
  expect(sent).toEqual([request])
})

test('a node that is already forgotten is not an error, but another refusal is', async () => {
  const step: Step = {do: 'forgetNode', node: nodeId(3)}
  await executorFor(undefined, new CodedError('PARTITION_SERVER_NOT_EXIST')).executor.execute(step, null, signal)
  const refused = executorFor(undefined, new CodedError('AUTHENTICATION_FAILED')).executor.execute(step, null, signal)
  await expect(refused).rejects.toMatchObject({errorName: 'AUTHENTICATION_FAILED'})
})

const key = keys.sequence('partition')
const raise: Step = {do: 'writeRecord', key, before: '9', after: '12'}

test('a record is written if it still has the expected revision', async () => {
  const {executor, written} = executorFor()
  const revision = new ClusterFixture().kvs().find((kv) => kv.key === key)?.modRevision ?? 0
  await executor.execute(raise, revision, signal)
  expect(written).toEqual([{action: 'plan apply p1', changes: [[key, revision, '12']]}])
})

test.each<[string, Step, number | null]>([
  ['at another revision', raise, 1_000],
  ['missing', {...raise, key: keys.sequence('node'), before: null}, null],
  ['changed to another value', {...raise, before: '8'}, null],
])('a record is not written if it is %s', async (_, step, revision) => {
  const {executor, written} = executorFor()
  await expect(executor.execute(step, revision, signal)).rejects.toMatchObject({errorName: 'GUARD_FAILED'})
  expect(written).toEqual([])
})

test('a record value is compared as JSON, so its spaces do not matter', async () => {
  const cluster = new ClusterFixture()
  const alias = keys.alias('pictures')
  cluster.records.set(alias, '{ "name":"pictures",  "db_name":"web","space_name":"img" }')
  const {executor, written} = executorFor(cluster)
  const before = '{"name":"pictures","db_name":"web","space_name":"img"}'
  await executor.execute({do: 'writeRecord', key: alias, before, after: null}, null, signal)
  expect(written).toHaveLength(1)
})
