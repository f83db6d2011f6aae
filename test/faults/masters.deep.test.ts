import {afterAll, beforeAll, expect, onTestFinished} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {until} from '../harness/until.js'
import {describe, test} from '../harness/with-etcd.js'
import {Operator} from './operator.js'

describe('three masters', () => {
  let cluster: TestCluster
  let operator: Operator
  beforeAll(async () => {
    cluster = await TestCluster.start({masters: 3, ps: 0})
    operator = await Operator.with(cluster.conf)
  })
  afterAll(async () => {
    await cluster?.stop()
    await operator?.leave()
  })

  test('without a partition server are not healthy', async () => {
    await operator.says(['health', '--explain'], /^DEGRADED\n.*no partition server is registered/s)
    expect((await operator.run('health', '--wait', 'ok', '--timeout', '1s')).code).toBe(124)
    expect((await operator.run('doctor', 'VC150')).stdout).toMatch(/vearchctl node start ps --conf /)
    expect((await operator.run('node', 'show', 'm1')).stdout).toMatch(/^master +m1 at .*\nstate +up\n/)
  })

  test('of which one is frozen take every change that is sent through a router', async () => {
    const frozen = cluster.masters[2]?.process
    frozen?.signal('SIGSTOP')
    onTestFinished(() => frozen?.signal('SIGCONT'))
    // If it led etcd, the others first hold an election.
    await until('etcd has a leader', async () => (await cluster.request('GET', '/dbs')).body.code === 0)
    for (let db = 0; db < 12; db++) await cluster.ask('POST', `/dbs/db${db}`)
    expect(await cluster.ask('GET', '/dbs')).toHaveLength(12)
  })

  test('of which two are killed have lost their majority, until they are started again', async () => {
    const killed = cluster.masters.slice(1)
    for (const {process} of killed) await process.end('SIGKILL')
    const {code} = await operator.says(['doctor'], /VC151 +critical .*2 of 3 masters .* has lost its majority/)
    expect(code).toBe(11)
    await operator.says(['health', '--explain'], /the majority of masters is lost/)
    await operator.says(['why', 'node', 'm2'], /^master m2 at \S+ does not respond\n.*→ .*vearchctl node start master/s)
    for (const {process} of killed) process.start()
    await operator.says(['doctor', 'VC140', 'VC151'], /^none$/m)
  })
})
