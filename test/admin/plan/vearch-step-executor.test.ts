/** Moves on a model of one partition of Vearch, which has the habits that `test/commands/live-vearch.deep.test.ts` meets in the real one. */
import {expect, test} from 'vitest'
import type {Step} from '../../../src/admin/plan/plan.js'
import {VearchStepExecutor} from '../../../src/admin/plan/vearch-step-executor.js'
import {asWritten} from '../../../src/admin/session/records/metadata-reader.js'
import {nodeId, partitionId} from '../../../src/entity/ids.js'
import {CodedError} from '../../../src/errors/coded-error.js'
import {Keys} from '../../../src/meta/keys.js'

const keys = new Keys('vearch')
const partition = partitionId(1)
const move: Step = {do: 'moveReplica', partition, from: nodeId(1), to: nodeId(4)}

/** Time passes only while the executor sleeps. Each entry of the log is one document. */
class ModelPartition {
  commit = 100
  leader: number | null = 1
  term = 1
  /** By member. `restored` are documents that are not in the log. */
  readonly replicas = new Map<number, {applied: number; restored: number; isDown?: boolean}>()
  space: {version: number; partitions: {id: number; replicas: number[]}[]}
  /** What the fullest remaining replica lacked, at each removal. */
  readonly lostAtRemoval: number[] = []
  writesPerTick = 0
  /** The executor is killed at this call. */
  callsLeft = Number.POSITIVE_INFINITY

  constructor(
    members: number[],
    private readonly restored = 0,
  ) {
    for (const node of members) this.replicas.set(node, {applied: this.commit, restored})
    this.space = {version: 2, partitions: [{id: 1, replicas: members}]}
  }

  execute(step: Step): Promise<void> {
    const called = <T>(work: () => T) => {
      if (this.callsLeft-- === 0) throw new Error('killed')
      return work()
    }
    const record = (key: string, value: object) => asWritten(key, Buffer.from(JSON.stringify(value)))
    return new VearchStepExecutor({
      executor: {execute: async (one) => called(() => this.#change(one))},
      stats: async () => called(() => this.#stats()),
      records: {
        get: async (key) => record(key, key === keys.partition(partition) ? {db_id: 1, space_id: 1} : this.space),
        apply: async (_, [change]) => called(() => Object.assign(this.space, JSON.parse(change?.after ?? ''))),
      },
      clock: {sleep: async () => this.#tick()},
      ...{keys, action: 'test', onWait: () => {}},
    }).execute(step, null, new AbortController().signal)
  }

  get members() {
    return {raft: [...this.replicas.keys()].sort(), record: this.space.partitions[0]?.replicas.toSorted()}
  }

  #tick(): void {
    const before = this.commit
    if (this.leader === null) [this.leader, this.term] = [Math.max(...this.replicas.keys()), this.term + 1]
    else this.commit += this.writesPerTick
    for (const [node, replica] of this.replicas)
      replica.applied = node === this.leader ? this.commit : Math.min(before, replica.applied + 30)
  }

  #change(step: Step): void {
    if (step.do !== 'addReplica' && step.do !== 'removeReplica') throw new Error(`Vearch cannot ${step.do}`)
    if (step.do === 'addReplica') this.replicas.set(step.node, {applied: 0, restored: 0})
    else {
      this.replicas.delete(step.node)
      const documents = [...this.replicas.values()].map(({applied, restored, isDown}) =>
        isDown ? Infinity : applied + restored,
      )
      this.lostAtRemoval.push(this.commit - this.writesPerTick + this.restored - Math.min(...documents))
      if (step.node === this.leader) {
        this.leader = null
        throw new CodedError('CALL_RPCCLIENT_FAILED', 'partition not found')
      }
    }
    this.space.partitions = [{id: 1, replicas: [...this.replicas.keys()]}]
  }

  #stats(): unknown {
    const Replicas = Object.fromEntries([...this.replicas.keys()].map((node) => [node, {}]))
    return [...this.replicas]
      .filter(([, {isDown}]) => !isDown)
      .map(([NodeID, {applied, restored}]) => {
        const role = NodeID === this.leader ? {State: 'StateLeader', Replicas} : {State: 'StateFollower'}
        const raft_status = {
          NodeID,
          Leader: this.leader ?? 1,
          Term: this.term,
          Commit: this.commit,
          Applied: applied,
          ...role,
        }
        return {partition_infos: [{pid: 1, doc_num: applied + restored, raft_status}]}
      })
  }
}

test.each([
  [[1], 0],
  [[1], 5],
  [[1, 2, 3], 0],
  [[1, 2, 3], 5],
])(
  'the leader of %j is moved with %i writes in a tick, wherever the command is killed',
  async (members, writesPerTick) => {
    for (let [calls, isKilled] = [0, true]; isKilled; calls++) {
      const model = Object.assign(new ModelPartition(members), {writesPerTick, callsLeft: calls})
      isKilled = await model.execute(move).then(
        () => false,
        () => true,
      )
      model.callsLeft = Number.POSITIVE_INFINITY
      await model.execute(move)
      const wanted = [...members.slice(1), 4]
      expect([model.members, model.lostAtRemoval], `killed at call ${calls}`).toEqual([
        {raft: wanted, record: wanted},
        [0],
      ])
    }
  },
)

test.each([0, 5])(
  'restored documents, which a new replica never gets, keep the old one (%i writes in a tick)',
  async (writesPerTick) => {
    const model = Object.assign(new ModelPartition([1], 50), {writesPerTick})
    await expect(model.execute(move)).rejects.toThrow(/has applied the whole log, but has only/)
    // Nor does the empty one count when it leads.
    model.leader = 4
    await expect(model.execute(move)).rejects.toThrow(/has only/)
    await expect(model.execute({do: 'removeReplica', partition, node: nodeId(1)})).rejects.toThrow(/has only/)
    expect(model.lostAtRemoval).toEqual([])
    await model.execute({do: 'removeReplica', partition, node: nodeId(4)})
    expect(model.members).toEqual({raft: [1], record: [1]})
  },
)

test('the replica of a server that is down is replaced, and none is given up for one that is down', async () => {
  const model = new ModelPartition([1, 2, 3])
  Object.assign(model.replicas.get(2) ?? {}, {isDown: true})
  await model.execute({...move, from: nodeId(2)})
  expect([model.members.raft, model.lostAtRemoval]).toEqual([[1, 3, 4], [0]])
  Object.assign(model.replicas.get(4) ?? {}, {isDown: true})
  await expect(model.execute(move)).rejects.toThrow(/node 4 does not report its replica/)
})
