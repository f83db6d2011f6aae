/** What happens while a replica is being opened, and when that fails. */
import {expect, onTestFinished, test} from 'vitest'
import type {OpenReplicaEngine} from '../../src/engine/engine.js'
import {nodeId, partitionId} from '../../src/entity/ids.js'
import {type Log, silentLog} from '../../src/env/log.js'
import type {Partitions} from '../../src/ps/partitions.js'
import type {PartitionHost} from '../../src/ps/replica/partition-opening.js'
import {membershipOf} from '../../src/raft/membership.js'
import {encodeDocuments} from '../../src/rpc/document-codec.js'
import {emptyDisk} from '../engine/columns/segments.js'
import {inlineEngines} from '../harness/engines.js'
import {here, testSpace, whole} from './fixtures.js'
import {serverOn} from './one-server.js'

const [two, other] = [partitionId(2), nodeId(2)]
const space = testSpace(2)
const joining = {partitionId: two, space, voters: [other], change: 1}

const calls: Record<string, (partitions: Partitions) => Promise<unknown>> = {
  leadAlone: (partitions) => partitions.leadAlone({partitionId: two, space}),
  join: (partitions) =>
    partitions.join({...joining, joinPoint: {term: 5, leader: other, committed: {index: 3, term: 5}}}),
}

test.each(Object.entries(calls))('a replica that %s cannot open again tells why, and is retried', async (_, call) => {
  const disk = emptyDisk()
  let isFailing = false
  const openEngine: OpenReplicaEngine = (...given) =>
    isFailing ? Promise.reject(new Error('no memory')) : inlineEngines(disk)(...given)
  const {partitions, stop} = await serverOn('/data', disk, {openEngine})
  onTestFinished(stop)
  await partitions.join(joining)
  isFailing = true
  await expect(call(partitions)).rejects.toThrow('no memory')
  const reason = expect.stringContaining('no memory')
  expect(await partitions.unopened()).toMatchObject([{partition_id: two, reason, needs_restart: false}])
  isFailing = false
  partitions.start()
  await expect.poll(() => partitions.unopened()).toEqual([])
})

test('a checkpoint that is wanted before its replica is open does not make the replica fail', async () => {
  const disk = emptyDisk()
  const first = await serverOn('/data', disk, {ps: {raft_retain_logs: 0}})
  const partition = first.partition()
  const write = async (id: string) => {
    await partition.writes.upsert(encodeDocuments([whole(id, 1)]))
    await partition.flush()
  }
  await write('a')
  await partition.changeMembers(membershipOf([here]), [{action: 'add-learner', node: other}])
  for (const id of ['b', 'c', 'd']) await write(id)
  expect(first.log.group(partition.id).firstIndex).toBeGreaterThan(1)
  await first.stop()

  // The learner has nothing, and says so while the only voter still waits for its log.
  let replica: Parameters<PartitionHost['raft']['add']>[0] | undefined
  const raft: Partial<PartitionHost['raft']> = {
    add: (added) => (replica = added),
    send: (_, message) => {
      if (message.type !== 'append') return
      const {term, previousIndex: index} = message
      const answer = {type: 'append-rejected', from: other, to: here, term, index, hintIndex: 0, hintTerm: 0} as const
      queueMicrotask(() => replica?.step(answer))
    },
  }
  const errors: string[] = []
  const events: Log = {...silentLog, child: () => events, error: (event) => errors.push(event)}
  const second = await serverOn('/data', disk, {raft, events})
  onTestFinished(second.stop)
  expect(new Set(errors)).toEqual(new Set(['partition.snapshot.failed']))
  expect(second.partition().documents).toBe(4)
})
