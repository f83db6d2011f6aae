/**
 * Plans on a real master with real raft groups: a node is drained, the drain is undone, and a leadership is
 * transferred.
 */
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {diagnose} from '../../src/admin/diagnosis/diagnose.js'
import {healthOf} from '../../src/admin/diagnosis/health/health.js'
import {MasterStepExecutor} from '../../src/admin/plan/master-step-executor.js'
import {planDrain} from '../../src/admin/plan/node-plans.js'
import {planOf} from '../../src/admin/plan/plan.js'
import {PlanJournal} from '../../src/admin/plan/plan-journal.js'
import {runPlan} from '../../src/admin/plan/plan-run.js'
import {planTransfer} from '../../src/admin/plan/replica-plans.js'
import type {ClusterSnapshot} from '../../src/admin/snapshot/cluster-snapshot.js'
import {nodeId, partitionId} from '../../src/entity/ids.js'
import {isObject, parseJson} from '../../src/entity/json.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {TestCluster} from '../harness/cluster.js'
import {ClusterObserver} from '../harness/cluster-observer.js'
import {until} from '../harness/until.js'

const env = systemEnv(silentLog)
const {signal} = new AbortController()
const nodeTimeoutMs = 3_000

describe('a plan on a cluster of four servers', () => {
  let cluster: TestCluster
  let observer: ClusterObserver

  beforeAll(async () => {
    cluster = await TestCluster.start({ps: 4, embedded: true})
    observer = new ClusterObserver(cluster, nodeTimeoutMs)
    await cluster.createSpace({name: 'moved', partition_num: 3, replica_num: 3, dimension: 4})
  })
  afterAll(async () => {
    await observer?.stop()
    await cluster?.stop()
  })

  const look = () => observer.snapshot()

  function parts() {
    const [master] = cluster.masters
    const call = async (method: string, path: string, body: unknown) => {
      const response = await fetch(`${master?.url}${path}?timeout=60000`, {method, body: JSON.stringify(body)})
      const envelope = parseJson(await response.text())
      if (!isObject(envelope) || envelope.code !== 0) throw new Error(`${method} ${path}: ${JSON.stringify(envelope)}`)
    }
    const writer = {
      get: (key: string) => observer.store.get(key),
      apply: () => Promise.reject(new Error('these plans write no records')),
    }
    const journal = new PlanJournal(env.disk, join(cluster.directory, 'plans'))
    return {
      journal,
      executor: new MasterStepExecutor({call}, writer, observer.keys, 'test'),
      look,
      clock: env.clock,
      signal,
    }
  }

  it('drains a node, and its inverse moves all replicas back', async () => {
    const node = nodeId(1)
    const held = (snapshot: ClusterSnapshot) =>
      [...snapshot.partitions.values()].filter(({raft}) => raft?.members.includes(node))
    const before = held(await look()).map(({id}) => id)
    const plan = planDrain(await look(), node)
    const run = parts()
    expect(await runPlan(plan, run)).toMatchObject({state: 'applied', error: null, unmet: []})
    expect(held(await look())).toEqual([])
    const steps = plan.inverse.filter((step) => step !== null).toReversed()
    const undo = planOf({...plan, preconditions: [], steps, verify: []}, env.clock.wallMs())
    expect(await runPlan(undo, run)).toMatchObject({state: 'applied', error: null})
    expect(held(await look()).map(({id}) => id)).toEqual(before)
  })

  it('transfers a leadership, and the cluster is healthy afterwards', async () => {
    const plan = planTransfer(await look(), partitionId(1), null)
    expect(await runPlan(plan, parts())).toMatchObject({state: 'applied', unmet: []})
    await until('the cluster is healthy again', async () => healthOf(await look()).word === 'OK')
    expect(diagnose(await look(), {severity: 'warning'}).findings).toEqual([])
  })
})
