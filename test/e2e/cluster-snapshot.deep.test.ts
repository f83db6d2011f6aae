/**
 * Snapshots of real servers with real raft groups. Healthy servers must be reported as healthy, and frozen or killed
 * ones as faulty.
 */
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {diagnose} from '../../src/admin/diagnosis/diagnose.js'
import {subjectText} from '../../src/admin/diagnosis/finding.js'
import {healthOf} from '../../src/admin/diagnosis/health/health.js'
import {planTransfer} from '../../src/admin/plan/replica-plans.js'
import type {ClusterSnapshot} from '../../src/admin/snapshot/cluster-snapshot.js'
import {readDataDirectories} from '../../src/admin/snapshot/disk-reading.js'
import {replicaLines} from '../../src/admin/topics/partitions/replica-line.js'
import {verificationOf} from '../../src/admin/topics/partitions/verification.js'
import {nodeId} from '../../src/entity/ids.js'
import {isObject, parseJson} from '../../src/entity/json.js'
import {systemDisk} from '../../src/env/disk.js'
import {TestCluster} from '../harness/cluster.js'
import {ClusterObserver} from '../harness/cluster-observer.js'
import {until} from '../harness/until.js'

const nodeTimeoutMs = 1_000

describe('the snapshot of a cluster of three servers', () => {
  let cluster: TestCluster
  let observer: ClusterObserver

  beforeAll(async () => {
    cluster = await TestCluster.start({ps: 3, embedded: true})
    observer = new ClusterObserver(cluster, nodeTimeoutMs)
    await cluster.createSpace({name: 'seen', partition_num: 2, replica_num: 3, dimension: 4})
    const documents = Array.from({length: 200}, (_, n) => ({_id: `d${n}`, v: [n, 1, 2, 3]}))
    await cluster.ask('POST', '/document/upsert?timeout=10000', {db_name: 'db', space_name: 'seen', documents})
  })
  afterAll(async () => {
    await observer?.stop()
    await cluster?.stop()
  })

  function takeSnapshot(): Promise<ClusterSnapshot> {
    const masters = cluster.masters.map(({url}) => ({
      url,
      get: async (path: string, signal: AbortSignal) => {
        const response = await fetch(url + path, {signal})
        const envelope = parseJson(await response.text())
        return {data: isObject(envelope) ? envelope.data : null}
      },
    }))
    const disks = cluster.servers.map(
      ({data}) =>
        () =>
          readDataDirectories(systemDisk, [data]),
    )
    return observer.snapshot({masters, disks})
  }

  const found = (snapshot: ClusterSnapshot) =>
    diagnose(snapshot, {severity: 'warning'}).findings.map(({code, subject}) => `${code} ${subjectText(subject)}`)

  it('shows a healthy cluster without findings', async () => {
    await until('every replica has applied everything', async () => {
      const {partitions} = await takeSnapshot()
      return [...partitions.values()].every((partition) => verificationOf(partition).verdict === 'equal')
    })
    const snapshot = await takeSnapshot()
    expect(found(snapshot)).toEqual([])
    expect(healthOf(snapshot)).toMatchObject({word: 'OK', writable: {count: 2, of: 2}, readable: {count: 2, of: 2}})
    for (const partition of snapshot.partitions.values()) {
      const lines = replicaLines(partition, snapshot)
      expect(lines.map(({verdict, lag}) => [verdict, lag])).toEqual([
        ['ok', 0],
        ['ok', 0],
        ['ok', 0],
      ])
      expect(lines.every(({docs, bytes}) => docs !== null && docs > 0 && bytes !== null)).toBe(true)
      expect(planTransfer(snapshot, partition.id, null).steps).toHaveLength(1)
    }
    expect(snapshot.disks.map((disk) => disk.answered && disk.value.partitions.length)).toEqual([2, 2, 2])
  })

  it('shows a frozen server as late', async () => {
    const [first] = cluster.servers
    first?.process.signal('SIGSTOP')
    try {
      // The lease of the server has not ended yet, so its record in the metadata still exists.
      const {nodes: answers} = await takeSnapshot()
      const late = [...answers.values()].filter((answer) => !answer.answered && answer.noAnswer.reason === 'late')
      expect(late).toHaveLength(1)
    } finally {
      first?.process.signal('SIGCONT')
    }
  })

  it('shows a killed server as degraded partitions', async () => {
    const [, second] = cluster.servers
    const before = await takeSnapshot()
    const id = [...before.disks.entries()].flatMap(([at, disk]) =>
      at === 1 && disk.answered ? [disk.value.identity?.node] : [],
    )[0]
    await second?.process.end('SIGKILL')
    await until('the lease has ended and there is a new leader', async () => {
      const snapshot = await takeSnapshot()
      return !snapshot.metadata.servers.has(id ?? nodeId(0)) && healthOf(snapshot).writable.count === 2
    })
    const snapshot = await takeSnapshot()
    expect(healthOf(snapshot).word).toBe('DEGRADED')
    expect(found(snapshot).filter((finding) => finding.startsWith('VC103'))).toEqual([
      'VC103 partition 1',
      'VC103 partition 2',
    ])
    expect(found(snapshot).filter((finding) => finding.startsWith('VC101'))).toEqual([])
  })
})
