/**
 * One run of a partition server on a simulated disk: the real write-ahead log, the real partition as the only member of
 * its group, and the real engine. It opens what is on the disk, checks it against the ledger, and runs a fixed workload
 * until the workload or a fault ends it.
 */
import {type NodeId, nodeId, partitionId} from '../../../src/entity/ids.js'
import type {Space} from '../../../src/entity/space.js'
import type {Env} from '../../../src/env/env.js'
import {noFailpoints} from '../../../src/env/failpoints.js'
import {silentLog} from '../../../src/env/log.js'
import {systemEnv} from '../../../src/env/system-env.js'
import {CodedError} from '../../../src/errors/coded-error.js'
import {readPiece} from '../../../src/ps/checkpoint/checkpoint-transfer.js'
import {Checkpoints} from '../../../src/ps/checkpoint/checkpoints.js'
import {Partitions} from '../../../src/ps/partitions.js'
import type {PartitionReplica} from '../../../src/ps/replica/partition-replica.js'
import {takeIdentity} from '../../../src/ps/server/node-identity.js'
import {membershipOf} from '../../../src/raft/membership.js'
import type {RaftReplica} from '../../../src/raftstore/group/raft-replica.js'
import {WriteAheadLog} from '../../../src/raftstore/wal/write-ahead-log.js'
import {encodeDocuments} from '../../../src/rpc/document-codec.js'
import type {PsCaller, PsRequest} from '../../../src/rpc/ps-api.js'
import {inlineEngines} from '../../harness/engines.js'
import {SeededRandom} from '../../harness/random.js'
import {SimDisk} from '../../harness/sim-disk.js'
import type {SimFailpoints} from '../../harness/sim-failpoints.js'
import {VirtualClock} from '../../harness/virtual-clock.js'
import {alone, part, testConfig, testSpace, whole} from '../fixtures.js'
import type {ExternalState} from './external-state.js'
import {Ledger, type ModelDocument, PartitionModel, type Step, sorted} from './partition-model.js'

const root = '/data'
const config = testConfig([root])
const cluster = 'vearch'
const donor = '/donor/checkpoints'
const idsMax = 12
const otherNode = nodeId(2)
/** A fault that occurs once must not prevent the partition from opening after this many attempts. */
const openingsMax = 3
const termsAhead = 100
const pollsMax = 1_000
const pollMs = 10
const ticksMax = 1_000

/** The faults that may interrupt a run. */
export interface LifeFaults {
  readonly failpoints: SimFailpoints
  /** Whether the planned fault has occurred. From then on errors are expected. */
  hasFailed(): boolean
  /** Whether the power fails as soon as the callers have received the error. */
  readonly losesPowerAfter: boolean
}

export class ServerLife {
  readonly #clock = new VirtualClock()
  readonly #random: SeededRandom
  readonly #env: Env
  #donor = new SimDisk(new SeededRandom(1))
  #log: WriteAheadLog | null = null
  #partitions: Partitions | null = null
  #replica: RaftReplica<unknown> | null = null
  readonly #underWay = new Set<string>()
  /** Set when the log's disk has failed. A real process stops then. */
  #isOver = false
  /** The partition that was last checked after it opened. */
  #checked: PartitionReplica | null = null

  constructor(
    private readonly disk: SimDisk,
    private readonly external: ExternalState,
    seed: number,
    private readonly faults: LifeFaults,
  ) {
    this.#random = new SeededRandom(seed)
    this.#env = {
      ...systemEnv(silentLog),
      clock: this.#clock,
      random: new SeededRandom(seed + 1),
      disk,
      failpoints: faults.failpoints,
    }
  }

  /** Throws if the server breaks a promise. Returns early if the fault ended the process. */
  async run(operations: number, ending: 'stop' | 'kill'): Promise<void> {
    const still = new Promise<never>((_, reject) => {
      let ticks = 0
      // When no other timer is left, ticks of the raft group are the only thing that can make progress.
      this.#clock.onStill = () => {
        if (++ticks > ticksMax)
          reject(new Error(`no progress is possible; still waiting: ${[...this.#underWay].join(', ')}`))
        this.#replica?.tick()
        this.#clock.soon(() => {})
      }
    })
    await Promise.race([still, this.#run(operations, ending)])
  }

  /** Stops every timer of this run. */
  end(): void {
    this.#clock.stop()
  }

  async #run(operations: number, ending: 'stop' | 'kill'): Promise<void> {
    if (!(await this.#tolerating(() => this.#start()))) return
    await this.#openPartition()
    const isCutShort = () => this.#isOver || (this.faults.losesPowerAfter && this.faults.hasFailed())
    for (let done = 0; done < operations && !isCutShort();) done += await this.#runOperations()
    if (ending === 'stop') await this.#tolerating(() => this.#stop())
  }

  async #start(): Promise<void> {
    const {external} = this
    await this.disk.makeDirectory(root)
    const {nodeId: id} = await takeIdentity(this.#env, root, cluster, async () => ++external.ids.given)
    must(external.ids.used === 0 || external.ids.used === id, `the server was node ${external.ids.used}, it is ${id}`)
    external.ids.used = id
    this.#log = new WriteAheadLog(this.#env, {
      directory: `${root}/raft`,
      segmentBytes: 4_096,
      onFatal: () => {
        this.#isOver = true
      },
    })
    await this.#log.start()
    this.#partitions = new Partitions({
      ...alone,
      env: this.#env,
      config,
      nodeId: id,
      sharedLog: this.#log,
      raft: {
        ...alone.raft,
        add: (member) => {
          this.#replica = member as RaftReplica<unknown>
        },
      },
      rpc: this.#fromDonor(),
      openEngine: inlineEngines(this.disk, this.#clock),
    })
    await this.#recover()
  }

  async #stop(): Promise<void> {
    await this.#partitions?.stop()
    await this.#log?.close()
  }

  /** The partition, opened again if something ended it; null if the process itself must end. */
  async #openPartition(): Promise<PartitionReplica | null> {
    for (let attempt = 1; ; attempt++) {
      if (this.#isOver) return null
      try {
        if (!this.external.isListed) await this.#create()
        const partition = this.#partitions?.get(this.#id)
        if (partition !== undefined && !partition.stopped) {
          if (partition !== this.#checked) await this.#check(partition)
          this.#checked = partition
          return partition
        }
      } catch (thrown) {
        if (this.#isOver) return null
        if (attempt === openingsMax || !this.#isExpected(thrown)) throw thrown
      }
      await this.#recover()
    }
  }

  get #id() {
    return partitionId(this.external.partition)
  }

  async #recover(): Promise<void> {
    const p_ids = this.external.isListed ? [this.#id] : []
    await this.#partitions?.recover({ip: '127.0.0.1', p_ids, spaces: []})
  }

  async #create(): Promise<void> {
    await this.#partitions?.create(this.#id, this.#space(1))
    this.external.isListed = true
  }

  #space(version: number): Space {
    const space = testSpace(this.external.partition)
    return {...space, version, partitions: space.partitions.map((each) => ({...each, replicas: [this.#node]}))}
  }

  async #check(partition: PartitionReplica): Promise<void> {
    const {ledger, setting} = this.external
    const query = {filter: null, offset: 0, limit: 10_000, projection: {fields: 'all', vectors: ['v']} as const}
    const found = await partition.reads.query(query)
    const documents = found.map(({id, docid, fields, vectors}): [string, ModelDocument] => {
      return [id, {docid, fields: sorted(fields), vector: [...(vectors.v ?? [])]}]
    })
    const model = new PartitionModel(new Map(documents), partition.info(false).max_docid + 1, partition.space.version)
    must(
      ledger.settle(model.contentText()),
      `no allowed history leads to this state of the partition: ${model.contentText()}`,
    )
    const refresh_interval = partition.settings.refreshIntervalMs(partition.space)
    const shown = refresh_interval === 1_000 ? 0 : refresh_interval
    must(shown >= setting.acknowledged && shown <= setting.submitted, `a setting is ${shown}`)
    this.external.setting = {submitted: Math.max(setting.submitted, shown), acknowledged: shown}
  }

  /** Runs a few writes at once, or one operation that must run alone. Returns the number of operations. */
  async #runOperations(): Promise<number> {
    const partition = await this.#openPartition()
    if (partition === null) return 0
    if (this.#random.below(4) === 0) {
      await this.#runExclusive(partition)
      return 1
    }
    const together = 1 + this.#random.below(4)
    await Promise.all(Array.from({length: together}, () => this.#write(partition)))
    return together
  }

  async #write(partition: PartitionReplica): Promise<void> {
    const dice = this.#random.below(20)
    if (dice < 12) {
      const documents = Array.from({length: 1 + this.#random.below(3)}, () => {
        const id = `d${this.#random.below(idsMax)}`
        const number = this.#random.below(1_000)
        return this.#random.below(4) === 0 ? part(id, {s: `changed ${number}`}) : whole(id, number)
      })
      const distinct = [...new Map(documents.map((document) => [document.id, document])).values()]
      await this.#submit({kind: 'upsert', documents: distinct}, () =>
        partition.writes.upsert(encodeDocuments(distinct)),
      )
    } else if (dice < 17) {
      const ids = [`d${this.#random.below(idsMax)}`, `d${this.#random.below(idsMax)}`]
      await this.#submit({kind: 'delete', ids}, () => partition.writes.delete(ids))
    } else await this.#tolerating(() => partition.flush())
  }

  async #runExclusive(partition: PartitionReplica): Promise<void> {
    const version = this.external.ledger.expected.spaceVersion + 1
    const space = this.#space(version)
    switch (this.#random.below(9)) {
      case 0:
        return this.#submit({kind: 'space', version}, () => partition.writes.updateSpace(space))
      case 1:
        return this.#submit({kind: 'space', version}, () => partition.writes.changeIndexes(space, [], []))
      case 2:
        return void (await this.#tolerating(() => partition.buildIndex({rebuild: false})))
      case 3:
      case 4:
        return this.#install(partition)
      case 5:
        return this.#configure(partition)
      case 6:
        return this.#reopen(partition)
      case 7:
        return this.#changeLearner()
      default:
        return this.#random.below(3) === 0 ? this.#replace() : void (await this.#tolerating(() => partition.flush()))
    }
  }

  async #submit(step: Step, change: () => Promise<unknown>): Promise<void> {
    const report = this.external.ledger.submit(step)
    try {
      await this.#waiting(step.kind, change)
      report('acknowledged')
    } catch (thrown) {
      if (!this.#isExpected(thrown)) throw thrown
      must(thrown instanceof CodedError, `an error without a code: ${thrown}`)
      if (!(thrown instanceof CodedError)) throw thrown
      if (thrown.outcome === 'rejected') report('refused')
    }
  }

  /** Replaces the partition's state with that of another server, at an index that this server's log does not reach. */
  async #install(partition: PartitionReplica): Promise<void> {
    const replica = this.#replica
    // The simulated leader uses a term in which this server never stands for election, so each term has one leader.
    const term = partition.leadership.term + termsAhead
    const index = (replica?.report().lastIndex ?? 0) + 1 + this.#random.below(5)
    const state = this.external.ledger.expected.after({
      kind: 'upsert',
      documents: [whole(`d${this.#random.below(idsMax)}`, this.#random.below(1_000)), whole('elsewhere', index)],
    })
    const snapshot = {index, term, membership: membershipOf([this.#node])}
    await this.#fillDonor(state, snapshot)
    const {signal} = new AbortController()
    if (!(await this.#tolerating(() => partition.takeCheckpoint(index, {host: 'donor', port: 1}, signal)))) return
    const report = this.external.ledger.submit({kind: 'install', state})
    replica?.step({type: 'snapshot', from: otherNode, to: this.#node, term, snapshot})
    for (let poll = 0; partition.failure === null; poll++) {
      must(poll < pollsMax, 'a received state is never installed')
      await this.#clock.sleep(pollMs)
    }
    if (!this.faults.hasFailed()) report('acknowledged')
  }

  get #node(): NodeId {
    return nodeId(this.external.ids.used)
  }

  async #fillDonor(state: PartitionModel, position: {index: number; term: number; membership: unknown}): Promise<void> {
    this.#donor = new SimDisk(new SeededRandom(1))
    const space = this.#space(state.spaceVersion)
    const engine = await inlineEngines(this.#donor, this.#clock)('/donor/live', space)
    const documents = [...state.documents].map(([id, {docid, fields, vector}]) => {
      return {id, docid, fields, vectors: {v: Float32Array.from(vector)}}
    })
    engine.upsert(documents)
    const image = {
      appliedIndex: position.index,
      nextDocid: state.nextDocid,
      documents: documents.length,
      space,
      term: position.term,
      membership: membershipOf([this.#node]),
    }
    await this.#donorCheckpoints.write(async (directory) => ({image, files: await engine.checkpoint(directory)}))
    await engine.close()
  }

  get #donorCheckpoints(): Checkpoints {
    return new Checkpoints({disk: this.#donor, failpoints: noFailpoints}, donor)
  }

  /** Answers for the other server with the same code as this one, from the other's disk. */
  #fromDonor(): PsCaller {
    const call = async (_: unknown, method: string, request: unknown): Promise<unknown> => {
      const env = {disk: this.#donor, failpoints: this.#env.failpoints}
      const {index} = request as {index: number}
      const directory = `${donor}/${index}`
      if (method === 'checkpointFiles') return {files: await this.#donorCheckpoints.allFiles({directory})}
      return readPiece(env, directory, request as PsRequest<'checkpointBytes'>)
    }
    return {call: call as PsCaller['call']}
  }

  async #configure(partition: PartitionReplica): Promise<void> {
    const {setting} = this.external
    const value = ++setting.submitted
    if (await this.#tolerating(() => partition.settings.configure({refresh_interval: value}))) {
      setting.acknowledged = value
    }
  }

  /** Opens the partition again while the process lives, as after a failed state machine or an installed snapshot. */
  async #reopen(partition: PartitionReplica): Promise<void> {
    await this.#tolerating(async () => {
      await this.#partitions?.stop()
      await partition.closed
    })
    await this.#log?.close()
    if (!(await this.#tolerating(() => this.#start()))) this.#isOver = true
  }

  async #changeLearner(): Promise<void> {
    const replica = this.#replica
    if (replica === null) return
    const isLearner = replica.membership.learners.includes(otherNode)
    const change = {action: isLearner ? 'remove' : 'add-learner', node: otherNode} as const
    await this.#tolerating(async () => {
      await replica.changeMembership({kind: 'one', change})
      // A barrier may pass before the change is committed.
      await replica.readBarrier()
      for (let poll = 0; replica.membership.learners.includes(otherNode) === isLearner; poll++) {
        must(poll < pollsMax, 'a change of the members never takes effect')
        await this.#clock.sleep(pollMs)
        await replica.readBarrier()
      }
    })
  }

  /** Deletes the space and creates another one. */
  async #replace(): Promise<void> {
    const {external} = this
    external.isListed = false
    const removed = this.#id
    external.partition++
    external.ledger = new Ledger()
    external.setting = {submitted: 0, acknowledged: 0}
    await this.#tolerating(async () => this.#partitions?.remove({partitionId: removed, owner: testSpace(removed)}))
  }

  /** Returns false if the task failed, which is allowed once the fault has occurred. */
  async #tolerating(task: () => Promise<unknown>): Promise<boolean> {
    try {
      await this.#waiting(task.toString(), task)
      return true
    } catch (thrown) {
      if (!this.#isExpected(thrown)) throw thrown
      return false
    }
  }

  async #waiting<T>(what: string, task: () => Promise<T>): Promise<T> {
    this.#underWay.add(what)
    try {
      return await task()
    } finally {
      this.#underWay.delete(what)
    }
  }

  #isExpected(thrown: unknown): boolean {
    return this.faults.hasFailed() && !(thrown instanceof Violation)
  }
}

class Violation extends Error {}

function must(holds: boolean, what: string): void {
  if (!holds) throw new Violation(what)
}
