import {afterAll, beforeAll, expect} from 'vitest'
import {fakeTime} from '../chaos/private-machines.js'
import {NodeProcess} from '../harness/cluster.js'
import {describe, test} from '../harness/with-etcd.js'
import {ClusterUnderFault} from './cluster-under-fault.js'

const describeWithClock = fakeTime === null ? describe.skip : describe

describeWithClock('a clock is an hour slow', () => {
  let under: ClusterUnderFault
  let wrong: NodeProcess | undefined
  beforeAll(async () => {
    under = await ClusterUnderFault.start({ps: 1})
  })
  afterAll(async () => {
    await wrong?.end('SIGKILL')
    await under?.stop()
  })

  /** Runs a node with the wrong clock instead of its usual process, until the returned function is called. */
  async function slowDown(right: NodeProcess | undefined, args: readonly string[]): Promise<() => Promise<void>> {
    await right?.end()
    const environment = {LD_PRELOAD: fakeTime ?? '', FAKETIME: '-3600s', FAKETIME_DONT_FAKE_MONOTONIC: '1'}
    wrong = new NodeProcess('slow', args, environment)
    wrong.start()
    await wrong.whenReady()
    return async () => {
      await wrong?.end()
      right?.start()
    }
  }

  test('of a partition server: it is named with the difference', async () => {
    const {cluster, operator} = under
    const [server] = cluster.servers
    const correct = await slowDown(server?.process, ['ps', '--conf', server?.conf ?? ''])
    await operator.names(
      'the clock of a partition server is an hour slow',
      ['health', '--explain'],
      /the clock of node \d+ differs from this machine by 3600 s/,
    )
    const doctor = await operator.says(['doctor', 'VC127'], /VC127 +warning +node \d+ .* -3600 s/)
    expect(doctor.code).toBe(10)
    await correct()
    await operator.isHealthyAfter('setting the clock')
  })

  test('of a master: it is named with the difference', async () => {
    const {cluster, operator} = under
    const [master] = cluster.masters
    const correct = await slowDown(master?.process, ['master', '--conf', cluster.conf, '--master', 'm1'])
    await operator.names(
      'the clock of a master is an hour slow',
      ['health', '--explain'],
      /the clock of master \S+ differs from this machine by 3600 s/,
    )
    await correct()
    await operator.isHealthyAfter('setting the clock')
  })
})
