/** `upgrade check` on a live cluster, whose space has a single replica. */
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {runCli, runJson} from '../harness/run-cli.js'

describe('upgrade check', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await TestCluster.start({embedded: true})
    await cluster.createSpace({name: 'items', partition_num: 1, replica_num: 1, dimension: 2})
  })
  afterAll(() => cluster?.stop())

  it('names the pause and the formats, and no steps for a cluster of this version', async () => {
    const [server] = cluster.servers
    const args = ['upgrade', 'check', '--conf', cluster.conf]
    const {code, body} = await runJson([...args, '--data-dir', server?.data ?? ''])
    expect(code).toBe(10)
    const effects = ['raft log', 'files of partitions', 'entries of the raft log'].map((what) =>
      expect.objectContaining({what, effect: 'same'}),
    )
    expect(body.data).toEqual([expect.objectContaining({word: 'POSSIBLE', canReturn: true, formats: effects})])
    expect(body.data?.[0]?.findings).toEqual([
      expect.objectContaining({code: 'quorum', severity: 'warning', next: 'vearchctl why partition 1'}),
    ])
    const text = await runCli(args)
    expect(text.code).toBe(10)
    expect(text.stdout).toMatch(/^POSSIBLE\nVERSION \S+ {3}RETURN possible\nRUNNING \S+: .*node 1/)
    expect(text.stdout).not.toContain('node restart')
  })

  it('says what cannot be read', async () => {
    const lost = await runCli(['upgrade', 'check', '--conf', cluster.conf, '--data-dir', '/nonexistent'])
    expect([lost.code, lost.stderr]).toEqual([3, expect.stringContaining('/nonexistent')])
  })
})
