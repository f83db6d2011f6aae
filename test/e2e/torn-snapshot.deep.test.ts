import {expect, onTestFinished, test, vi} from 'vitest'
import {healthOf} from '../../src/admin/diagnosis/health/health.js'
import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {Connections, chooseTarget, Session, silentLog, systemEnv} from '../../src/index.js'
import {TestCluster} from '../harness/cluster.js'

test('a space that is created after the metadata was read, and before the servers answer, has no orphans', async () => {
  const cluster = await TestCluster.start({embedded: true})
  onTestFinished(() => cluster.stop())
  const target = chooseTarget({
    named: null,
    flags: {conf: cluster.conf},
    environment: {},
    inUse: null,
    contexts: new Map(),
  })
  const connections = new Connections(target, {...systemEnv(silentLog), secrets: {}, askPassword: null})
  onTestFinished(() => connections.close())
  const limits = {timeoutMs: 100_000, nodeTimeoutMs: 60_000, interrupt: new AbortController().signal}
  const session = new Session(connections, {...limits, isDryRun: false, stateDirectory: cluster.directory})
  onTestFinished(() => session.end())
  const nodes = await connections.nodes()
  const call = nodes.call.bind(nodes)
  let created: Promise<void> | undefined
  vi.spyOn(nodes, 'call').mockImplementation(async (...args) => {
    created ??= cluster.createSpace({name: 'new', partition_num: 1, replica_num: 1, dimension: 2})
    await created
    return call(...args)
  })
  expect(healthOf(await collectSnapshot(session)).partitions).toMatchObject({ok: 1, orphan: 0})
})
