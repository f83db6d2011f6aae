import {cp, mkdir, mkdtemp, readdir, readFile, rename, rm, stat, truncate, utimes, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, describe, expect, it, vi} from 'vitest'
import type {OpenReplicaEngine} from '../../src/engine/engine.js'
import {type NodeId, nodeId, type PartitionId, partitionId, spaceId} from '../../src/entity/ids.js'
import type {Space} from '../../src/entity/space.js'
import {systemDisk} from '../../src/env/disk.js'
import {type Failpoints, noFailpoints} from '../../src/env/failpoints.js'
import {CodedError} from '../../src/errors/coded-error.js'
import {Partitions} from '../../src/ps/partitions.js'
import {locatePartitions, PartitionFiles} from '../../src/ps/replica/partition-files.js'
import type {PartitionHost} from '../../src/ps/replica/partition-opening.js'
import {segmentNames} from '../../src/raftstore/wal/segment.js'
import {WriteAheadLog, type WriteAheadLogOptions} from '../../src/raftstore/wal/write-ahead-log.js'
import {encodeDocuments} from '../../src/rpc/document-codec.js'
import {copyAtRest} from '../harness/copy-at-rest.js'
import {openEngine as inlineEngine} from '../harness/engines.js'
import {until} from '../harness/until.js'
import {alone, here, hnswSpace, part, testConfig, testEnv, testSpace, whole} from './fixtures.js'

interface NodeShape extends Pick<WriteAheadLogOptions, 'segmentBytes' | 'segmentsMax'> {
  readonly openEngine?: OpenReplicaEngine
  readonly ps?: Partial<PartitionHost['config']['ps']>
  readonly membersOf?: PartitionHost['membersOf']
  readonly failpoints?: Failpoints
  /** A second data directory. */
  readonly added?: string
}

/** The disk of one node, and the partitions that run on it. */
class Node {
  static readonly all: Node[] = []

  private constructor(
    readonly root: string,
    readonly log: WriteAheadLog,
    readonly partitions: Partitions,
  ) {}

  static async start(
    root: string,
    p_ids: readonly PartitionId[] = [],
    {
      openEngine = inlineEngine,
      membersOf = alone.membersOf,
      failpoints = noFailpoints,
      ps,
      added,
      ...segments
    }: NodeShape = {},
  ): Promise<Node> {
    const log = new WriteAheadLog(testEnv, {directory: join(root, 'raft'), ...segments})
    await log.start()
    const config = testConfig(added === undefined ? [root] : [root, added])
    const partitions = new Partitions({
      ...alone,
      membersOf,
      env: {...testEnv, failpoints},
      config: {...config, ps: {...config.ps, ...ps}},
      nodeId: here,
      sharedLog: log,
      openEngine,
    })
    const node = new Node(root, log, partitions)
    Node.all.push(node)
    await partitions.recover({ip: '127.0.0.1', p_ids, spaces: []})
    return node
  }

  async stop(): Promise<void> {
    await this.partitions.stop()
    await this.log.close()
  }

  /** Copies the disk as a kill at this moment would leave it, and returns the path of the copy. */
  async killed(): Promise<string> {
    const root = await newRoot()
    copyAtRest(this.root, root)
    return root
  }

  write(from: number, count: number, id = one) {
    const documents = Array.from({length: count}, (_, index) => whole(`d${from + index}`, from + index))
    return this.partitions.get(id).writes.upsert(encodeDocuments(documents))
  }

  async ids(id = one): Promise<string[]> {
    const query = {filter: null, offset: 0, limit: 10_000, projection: {fields: [], vectors: []}}
    return (await this.partitions.get(id).reads.query(query)).map((document) => document.id)
  }

  files(path: string): Promise<string[]> {
    return readdir(join(this.root, path))
  }
}

const roots: string[] = []
async function newRoot(): Promise<string> {
  const root = await mkdtemp(join(tmpdir(), 'partitions-'))
  roots.push(root)
  return root
}

afterEach(async () => {
  await Promise.all(Node.all.splice(0).map((node) => node.stop()))
  await Promise.all(roots.splice(0).map((root) => rm(root, {recursive: true})))
})

const everything = {fields: 'all', vectors: ['v']} as const
const [one, two, three] = [partitionId(1), partitionId(2), partitionId(3)]
const named = (from: number, to: number) => Array.from({length: to - from}, (_, index) => `d${from + index}`)

async function nodeWith(documents: number): Promise<Node> {
  const node = await Node.start(await newRoot())
  await node.partitions.create(one, testSpace())
  if (documents > 0) await node.write(0, documents)
  return node
}

describe('a restart restores a partition', () => {
  it('after a clean stop, unchanged and without a replay', async () => {
    const before = await nodeWith(250)
    await before.partitions.get(one).writes.delete(['d7'])
    await before.stop()
    expect(await before.files('data/1')).toContain('stopped.json')
    expect(await before.files('data/1/checkpoints')).toEqual(['0', '3'])
    const after = await Node.start(before.root, [one])
    expect(await after.files('data/1')).not.toContain('stopped.json')
    expect(await after.ids()).toEqual(named(0, 250).filter((id) => id !== 'd7'))
    await after.write(7, 1)
    expect(await after.partitions.get(one).reads.byDocid([7, 250], false, everything)).toMatchObject([null, {id: 'd7'}])
  })

  it('after a crash, from its first checkpoint and the whole log', async () => {
    const before = await nodeWith(120)
    const after = await Node.start(await before.killed(), [one])
    expect(await after.ids()).toEqual(named(0, 120))
  })

  it('after a crash, from its newest checkpoint and the rest of the log', async () => {
    const before = await nodeWith(0)
    for (let round = 0; round < 4; round++) {
      await before.write(round * 10, 10)
      await before.partitions.get(one).flush()
    }
    await before.write(40, 10)
    // The first entry is the empty one of the new leader.
    expect(await before.files('data/1/checkpoints')).toEqual(['4', '5'])
    expect(before.log.group(one).firstIndex).toBe(5)
    const after = await Node.start(await before.killed(), [one])
    expect(await after.ids()).toEqual(named(0, 50))
    expect(after.partitions.get(one).info(false)).toMatchObject({doc_num: 50, max_docid: 49, status: 4})
  })

  it('with the same docids, also after deletes and new inserts', async () => {
    const before = await nodeWith(5)
    const partition = before.partitions.get(one)
    await partition.flush()
    await partition.writes.delete(['d1', 'd4'])
    await before.write(4, 1)
    await partition.writes.upsert(encodeDocuments([part('d2', {s: 'changed'})]))
    const docids = [0, 1, 2, 3, 4, 5]
    const documents = await partition.reads.byDocid(docids, false, everything)
    expect(documents.map((document) => document?.id ?? null)).toEqual(['d0', null, 'd2', 'd3', null, 'd4'])
    const after = await Node.start(await before.killed(), [one])
    expect(await after.partitions.get(one).reads.byDocid(docids, false, everything)).toEqual(documents)
  })

  it('from the previous checkpoint, when the newest does not open', async () => {
    const before = await nodeWith(10)
    await before.partitions.get(one).flush()
    await before.write(10, 10)
    await before.partitions.get(one).flush()
    await before.write(20, 10)
    const root = await before.killed()
    await truncateFiles(join(root, 'data/1/checkpoints/3/engine'))
    const after = await Node.start(root, [one])
    expect(await after.ids()).toEqual(named(0, 30))
    expect(await after.files('data/1/checkpoints')).toEqual(['2', '3.broken'])
  })

  it('from its checkpoint, when the live engine was deleted', async () => {
    const before = await nodeWith(10)
    await before.stop()
    await rm(join(before.root, 'data/1/live'), {recursive: true})
    const after = await Node.start(before.root, [one])
    expect(await after.ids()).toEqual(named(0, 10))
  })
})

/** Cuts every file of an engine in half. */
async function truncateFiles(directory: string): Promise<void> {
  for (const entry of await readdir(directory, {withFileTypes: true, recursive: true})) {
    if (!entry.isFile()) continue
    const path = join(entry.parentPath, entry.name)
    await truncate(path, Math.floor((await stat(path)).size / 2))
  }
}

describe('a partition that fails', () => {
  it('is reported, and the other partitions serve', async () => {
    const before = await nodeWith(3)
    await before.partitions.create(two, testSpace(2))
    await before.write(0, 5, two)
    const root = await before.killed()
    await rm(join(root, 'data/1/checkpoints'), {recursive: true})
    const {partitions, ...after} = await Node.start(root, [one, two, three])
    expect(partitions.info([], false)).toMatchObject([
      {pid: 1, doc_num: 0, status: 1, color: 'red', error: expect.stringContaining('contains no usable state')},
      {pid: 2, doc_num: 5, status: 4},
      {pid: 3, status: 1, error: expect.stringContaining('the metadata lists partition 3 on this node')},
    ])
    expect(() => partitions.get(one)).toThrow('partition_is_invalid')
    expect(await readdir(join(after.root, 'meta'))).toEqual(['1', '2'])
  })

  it('is tried again, and serves once it opens', async () => {
    const before = await nodeWith(3)
    const root = await before.killed()
    const hidden = join(root, 'hidden')
    await rename(join(root, 'data/1/checkpoints'), hidden)
    const {partitions} = await Node.start(root, [one])
    partitions.start()
    await rename(hidden, join(root, 'data/1/checkpoints'))
    await until('the partition serves', () => partitions.opened().length === 1)
    expect(partitions.get(one).info(false).doc_num).toBe(3)
  })

  it('is restarted from its checkpoint when its engine fails, and keeps every acknowledged write', async () => {
    let broken = false
    const openEngine = async (directory: string, space: Space) => {
      const engine = await inlineEngine(directory, space)
      const upsert = engine.upsert.bind(engine)
      engine.upsert = (documents) => {
        if (broken) throw new Error('no space left on device')
        upsert(documents)
      }
      return engine
    }
    const node = await Node.start(await newRoot(), [], {openEngine})
    await node.partitions.create(one, testSpace())
    await node.write(0, 5)
    broken = true
    await expect(node.write(5, 5)).rejects.toMatchObject({errorName: 'PARTITION_IS_CLOSED', outcome: 'unknown'})
    await expect(node.write(5, 5)).rejects.toMatchObject({errorName: 'PARTITION_IS_INVALID', outcome: 'rejected'})
    broken = false
    node.partitions.start()
    await until('the partition serves', () => node.partitions.opened().some((partition) => !partition.stopped))
    expect(await node.ids()).toEqual(named(0, 10))
  })
})

describe('a partition whose files are deleted while it is open', () => {
  it.each(['data/1', 'meta/1', 'data/1/live'])('reports that %s is missing, and still answers', async (path) => {
    const {partitions, root, ...node} = await nodeWith(5)
    partitions.start()
    await rename(join(root, path), join(root, 'hidden'))
    await until('the report has an error', () => partitions.info([], false)[0]?.error !== undefined, 20_000)
    expect(partitions.info([], false)).toMatchObject([
      {pid: 1, doc_num: 5, color: 'red', error: expect.stringMatching(/data_corrupt:.*was deleted while the server/)},
    ])
    await rename(join(root, 'hidden'), join(root, path))
    await until('the error is gone', () => partitions.info([], false)[0]?.error === undefined, 20_000)
    expect(node.log.groups()).toEqual([one])
  })
})

describe('the log on disk', () => {
  it('is bounded: partitions that need its oldest segments take a checkpoint, and restart from it', async () => {
    const node = await Node.start(await newRoot(), [], {segmentBytes: 16 * 1024, segmentsMax: 3})
    await node.partitions.create(one, testSpace(1))
    await node.partitions.create(two, testSpace(2))
    await node.write(0, 5, one)
    for (let batch = 0; batch < 20; batch++) await node.write(batch * 100, 100, two)
    expect(node.log.pinned()).toContain(one)
    node.partitions.start()
    await until('few segments are left', async () => segmentNames(await node.files('raft')).length <= 3, 20_000)
    const after = await Node.start(await node.killed(), [one, two])
    expect(await after.ids(one)).toEqual(named(0, 5))
    expect(await after.ids(two)).toEqual(named(0, 2_000))
  })
})

it('the checkpoint with deleted documents goes without further writes, and the only one left survives a crash while it is replaced', async () => {
  const node = await Node.start(await newRoot(), [], {ps: {flush_time_interval: 1}})
  await node.partitions.create(one, testSpace())
  await node.write(0, 2_000)
  await node.partitions.get(one).writes.delete(named(100, 2_000))
  node.partitions.start()
  await until('the log is released', () => node.log.group(one).firstIndex > 1, 60_000)
  await until('one checkpoint is left', async () => (await node.files('data/1/checkpoints')).length === 1)
  const names = await node.files('data/1/checkpoints')
  expect(names).toEqual([expect.stringMatching(/^[1-9]\d*$/)])
  const root = await node.killed()
  const only = join(root, 'data/1/checkpoints', names[0] ?? '')
  await rename(only, `${only}.replaced`)
  expect(await (await Node.start(root, [one])).ids()).toEqual(named(0, 100))
})

describe('creating a partition', () => {
  it('twice succeeds for the same space, and fails with PARTITION_EXIST for another', async () => {
    const {partitions} = await nodeWith(1)
    await partitions.create(one, testSpace())
    expect(partitions.get(one).info(false).doc_num).toBe(1)
    const other = {...testSpace(), id: spaceId(9)}
    await expect(partitions.create(one, other)).rejects.toMatchObject({errorName: 'PARTITION_EXIST'})
  })

  it('many times at once succeeds', async () => {
    const {partitions} = await nodeWith(0)
    await Promise.all([two, two, three, two].map((id) => partitions.create(id, testSpace(id))))
    expect(partitions.ids()).toEqual([1, 2, 3])
  })

  it('while it is being removed follows the order of the calls', async () => {
    const {partitions} = await nodeWith(3)
    const create = () => partitions.create(one, testSpace())
    await Promise.all([
      partitions.remove({partitionId: one, owner: testSpace()}),
      create(),
      create(),
      partitions.remove({partitionId: one, owner: testSpace()}),
      create(),
    ])
    expect(partitions.info([], false)).toMatchObject([{pid: 1, doc_num: 0, max_docid: -1, status: 4}])
  })

  it('leaves nothing behind when a step fails', async () => {
    const node = await Node.start(await newRoot(), [], {openEngine: () => Promise.reject(new Error('no engine today'))})
    await expect(node.partitions.create(one, testSpace())).rejects.toThrow('no engine today')
    expect(node.partitions.ids()).toEqual([])
    expect(await node.files('meta')).toEqual([])
    expect(await node.files('data')).toEqual([])
    expect(node.log.groups()).toEqual([])
  })

  it('reports its leadership once the leader has committed an entry', async () => {
    const node = await nodeWith(0)
    const told: unknown[] = []
    node.partitions.onLeadership((partition) => told.push(partition.record()))
    await node.partitions.create(two, testSpace(2))
    expect(told).toEqual([
      {...testSpace(2).partitions[0], leader_name: here, replicas: [here], term: 1, resourceExhausted: false},
    ])
  })
})

describe('removing a partition', () => {
  it('deletes its files and its log, and succeeds when there is none', async () => {
    const node = await nodeWith(5)
    await node.partitions.remove({partitionId: one, owner: testSpace()})
    await node.partitions.remove({partitionId: one, owner: testSpace()})
    expect(await node.files('meta')).toEqual([])
    expect(await node.files('data')).toEqual([])
    expect(node.log.groups()).toEqual([])
    expect(() => node.partitions.get(one)).toThrow('partition_not_exist')
  })

  it('is completed by the next start if it was interrupted', async () => {
    const before = await nodeWith(5)
    const root = await before.killed()
    await PartitionFiles.of(systemDisk, [root], one).markDiscarded()
    const after = await Node.start(root, [one])
    expect(await after.files('meta')).toEqual([])
    expect(await after.files('data')).toEqual([])
    expect(after.log.groups()).toEqual([])
    expect(after.partitions.info([one], false)).toMatchObject([
      {error: expect.stringContaining('contains no partition')},
    ])
  })
})

describe('after a data directory was added', () => {
  it('a partition stays where it is, and a new one is placed by its id', async () => {
    const before = await nodeWith(5)
    await before.stop()
    const added = await newRoot()
    const after = await Node.start(before.root, [one], {added})
    await after.partitions.create(three, testSpace())
    expect(await after.ids()).toEqual(named(0, 5))
    expect([await after.files('data'), await readdir(join(added, 'data'))]).toEqual([['1'], ['3']])
    expect((await after.partitions.diskUsage())[0]?.engine_bytes).toBeGreaterThan(0)
    await after.partitions.remove({partitionId: one, owner: testSpace()})
    expect(await after.files('data')).toEqual([])
  })

  it.each([
    ['data/1', 'added'],
    ['meta/1', 'first'],
  ])('%s in it beside a whole partition in the first one: the %s counts', async (left, wanted) => {
    const first = await newRoot()
    const added = await newRoot()
    for (const path of [join(first, 'meta/1'), join(first, 'data/1'), join(added, left)])
      await mkdir(path, {recursive: true})
    const filesOf = await locatePartitions(systemDisk, [first, added])
    expect(filesOf(one).root).toBe(wanted === 'first' ? first : added)
  })

  it('of two copies, the one with the later checkpoint counts', async () => {
    const roots = [await newRoot(), await newRoot()]
    for (const root of roots) await mkdir(join(root, 'data/1/checkpoints'), {recursive: true})
    await utimes(join(roots[1] ?? '', 'data/1/checkpoints'), 1, 1)
    expect((await locatePartitions(systemDisk, roots))(one).root).toBe(roots[0])
  })

  it('a partition in quarantine belongs to that directory, not to one with an older copy', async () => {
    const [first, added] = [await newRoot(), await newRoot()]
    await mkdir(join(first, 'aside/1-2'), {recursive: true})
    await mkdir(join(added, 'data/1/checkpoints'), {recursive: true})
    await utimes(join(added, 'data/1/checkpoints'), 1, 1)
    const filesOf = await locatePartitions(systemDisk, [first, added])
    expect(filesOf(one).root).toBe(first)
  })
})

it('data that the metadata does not list is kept and reported', async () => {
  const before = await nodeWith(5)
  const after = await Node.start(await before.killed(), [])
  expect(after.partitions.orphans()).toMatchObject([{id: 1, directory: join(after.root, 'data/1'), space: {id: 1}}])
  expect(after.partitions.ids()).toEqual([])
  expect(await after.partitions.unopened()).toMatchObject([
    {partition_id: 1, needs_restart: true, reason: expect.stringContaining('did not list it')},
  ])
  await after.partitions.create(one, testSpace())
  expect(await after.partitions.unopened()).toEqual([])
  expect(await after.ids()).toEqual(named(0, 5))
})

describe('a replica that has left its group', () => {
  const leave = (node: Node, change = 1) => node.partitions.retire({partitionId: one, change, reason: 'it moved'})
  const join1 = (node: Node, change: number) =>
    node.partitions.join({partitionId: one, space: testSpace(), voters: [nodeId(2), nodeId(3)], change})

  it('goes into quarantine complete, so that its data can be opened, also after a kill', async () => {
    const before = await nodeWith(20)
    await before.partitions.get(one).flush()
    await before.write(20, 10)
    const directory = await leave(before)
    expect(directory).toBe(join(before.root, 'aside', '1-1'))
    expect([await before.files('meta'), await before.files('data')]).toEqual([[], []])
    expect(before.partitions.ids()).toEqual([])
    expect(before.log.group(one).lastIndex).toBe(0)
    expect(await before.partitions.quarantined()).toMatchObject([{partition_id: 1, directory, reason: 'it moved'}])
    // The last checkpoint may fail, so the copy must include the log.
    await rm(join(directory ?? '', 'data/1/checkpoints/3'), {recursive: true})
    const there = await Node.start(directory ?? '', [one])
    expect(await there.ids()).toEqual(named(0, 30))
    const [data] = await before.partitions.maintenance.quarantinedData()
    expect(data).toMatchObject({partition_id: 1, directory, bytes: expect.any(Number)})
    expect(await before.partitions.diskUsage()).toEqual([
      {partition_id: 1, engine_bytes: 0, checkpoint_bytes: 0, log_bytes: 0, quarantined_bytes: expect.any(Number)},
    ])
    await writeFile(join(directory ?? '', 'aside.json'), 'damaged')
    expect(await before.partitions.maintenance.quarantinedData()).toMatchObject([
      {partition_id: 1, reason: 'its note is damaged'},
    ])
    await expect(before.partitions.maintenance.clearQuarantine([before.root])).rejects.toMatchObject({
      errorName: 'PARAM_ERROR',
    })
    expect(await before.partitions.maintenance.clearQuarantine([directory ?? ''])).toHaveLength(1)
    expect(await before.files('aside')).toEqual([])
  })

  it.each(['the note', 'the log', 'the data'])(
    'goes into quarantine at the next start if a crash comes after %s',
    async (last) => {
      const before = await nodeWith(20)
      const root = await before.killed()
      const files = new PartitionFiles(systemDisk, root, one)
      await systemDisk.makeDirectory(join(root, 'aside/1-1/data'))
      await files.writeQuarantineNote({partition_id: one, directory: 'aside/1-1', reason: 'it moved', time_stamp: 0})
      if (last === 'the log') await writeFile(join(root, 'aside/1-1/raft'), 'half')
      if (last === 'the data') {
        await cp(join(root, 'raft'), join(root, 'aside/1-1/raft'), {recursive: true})
        await rename(files.data, join(root, 'aside/1-1/data/1'))
      }
      const after = await Node.start(root)
      expect(after.partitions.ids()).toEqual([])
      expect(await after.partitions.quarantined()).toMatchObject([{partition_id: 1, reason: 'it moved'}])
      const there = await Node.start(join(root, 'aside/1-1'), [one])
      expect(await there.ids()).toEqual(named(0, 20))
    },
  )

  it('keeps its term and vote if it joins again', async () => {
    const node = await nodeWith(3)
    const {term, vote} = node.log.group(one).hardState
    expect([term > 0, vote]).toEqual([true, here])
    await leave(node)
    await join1(node, 2)
    expect(node.log.group(one).hardState).toMatchObject({term, vote})
    expect(await node.ids().catch(() => [])).toEqual([])
    expect(node.partitions.get(one).report().membership).toMatchObject({voters: [2, 3], learners: [here]})
  })

  it.each(['fails', 'is killed'])('keeps its term and vote if it %s while it joins again', async (end) => {
    let killed: string | null = null
    const hit = async (site: string) => {
      if (site !== 'partition.create.after' || !hasLeft) return
      killed = await node.killed()
      throw new Error('the disk is full')
    }
    let hasLeft = false
    const node: Node = await Node.start(await newRoot(), [], {failpoints: {hit}})
    await node.partitions.create(one, testSpace())
    await node.write(0, 3)
    const {term, vote} = node.log.group(one).hardState
    await leave(node)
    hasLeft = true
    await expect(join1(node, 2)).rejects.toThrow('the disk is full')
    const after = end === 'fails' ? node : await Node.start(killed ?? '')
    expect([await after.files('meta'), vote]).toEqual([[], here])
    expect(after.log.group(one).hardState).toEqual({term, vote, commit: 0})
  })

  it('goes into quarantine when a newer change creates the replica again, and that change cannot remove the new one', async () => {
    const node = await nodeWith(3)
    await join1(node, 2)
    expect((await node.partitions.quarantined()).map(({reason}) => reason)).toEqual([
      expect.stringContaining('change 2'),
    ])
    await join1(node, 2)
    await join1(node, 1)
    expect(await node.partitions.quarantined()).toHaveLength(1)
    await expect(leave(node, 1)).rejects.toMatchObject({errorName: 'GUARD_FAILED'})
    await leave(node, 2)
    await leave(node, 2)
    expect(await node.files('aside')).toEqual(['1-1', '1-2'])
  })

  it('leaves quarantine when there are two newer copies, or when its space is removed', async () => {
    const node = await nodeWith(0)
    for (const change of [2, 3, 4]) await join1(node, change)
    expect(await node.files('aside')).toEqual(['1-2', '1-3'])
    await node.partitions.remove({partitionId: one, owner: testSpace()})
    expect(await node.files('aside')).toEqual([])
  })

  it('is an orphan if its server missed the change, and goes into quarantine only once other nodes are known to have the partition', async () => {
    const before = await nodeWith(5)
    const answers: (() => Promise<NodeId[]>)[] = [
      async () => [],
      async () => [here],
      () => Promise.reject(new Error('no answer')),
      async () => [nodeId(2)],
    ]
    const membersOf = () => answers.shift()?.() ?? Promise.resolve([])
    const after = await Node.start(await before.killed(), [], {membersOf})
    for (let round = 1; round <= 3; round++) await after.partitions.settleOrphans()
    expect(after.partitions.orphans()).toHaveLength(1)
    await after.partitions.settleOrphans()
    expect(after.partitions.orphans()).toEqual([])
    expect(await after.partitions.quarantined()).toMatchObject([
      {reason: 'the metadata lists the partition on other nodes: 2'},
    ])
  })
})

describe('an open partition', () => {
  it('reports what it contains', async () => {
    const {partitions} = await nodeWith(0)
    expect(partitions.get(one).info(false)).toMatchObject({pid: 1, doc_num: 0, max_docid: -1, replica_num: 1})
    const detailed = partitions.get(one).info(true)
    expect(detailed).toMatchObject({raft_status: {Leader: 1, State: 'StateLeader'}, path: expect.any(String)})
  })

  it('refuses upserts while an operator has marked it as exhausted, also after a restart', async () => {
    const before = await nodeWith(3)
    await before.partitions.get(one).settings.setExhausted(true)
    await before.stop()
    const after = await Node.start(before.root, [one])
    const refused = {errorName: 'PARTITION_RESOURCE_EXHAUSTED', outcome: 'rejected'}
    await expect(after.write(3, 1)).rejects.toMatchObject(refused)
    expect(await after.partitions.get(one).writes.delete(['d0'])).toEqual(['d0'])
    expect(await after.ids()).toEqual(['d1', 'd2'])
    await after.partitions.get(one).settings.setExhausted(false)
    await after.write(3, 1)
    expect(await after.ids()).toEqual(['d1', 'd2', 'd3'])
  })

  it('does not log a batch that it could not read again', async () => {
    const node = await nodeWith(1)
    const {lastIndex} = node.log.group(one)
    const garbage = node.partitions.get(one).writes.upsert(Uint8Array.of(1, 2, 3))
    await expect(garbage).rejects.toMatchObject({errorName: 'RPC_PARAM_ERROR'})
    expect(node.log.group(one).lastIndex).toBe(lastIndex)
  })

  it('deletes the documents that match a filter', async () => {
    const node = await nodeWith(10)
    const filter = {operator: 'AND', conditions: [{field: 'n', operator: '>=', value: 7}]} as const
    expect(await node.partitions.get(one).writes.deleteByFilter({partitionId: one, filter, limit: 2})).toEqual({
      deleted: ['d7', 'd8'],
      more: true,
    })
    expect(await node.ids()).toEqual([...named(0, 7), 'd9'])
  })

  it('indexes new documents by itself, and then takes a checkpoint', async () => {
    const node = await Node.start(await newRoot())
    const space = hnswSpace()
    await node.partitions.create(one, space)
    await node.write(0, 100)
    node.partitions.start()
    const partition = node.partitions.get(one)
    await until('the documents are indexed', () => partition.info(false).index_status === 2, 30_000)
    expect(partition.info(false).index_num).toBe(100)
    await until('there is a checkpoint', async () => (await node.files('data/1/checkpoints')).includes('2'))
  })

  it('changes its indexes', async () => {
    const node = await nodeWith(10)
    const partition = node.partitions.get(one)
    const index = {name: 's_index', type: 'SCALAR', field_name: 's'}
    const space = {...partition.space, version: 3, indexes: [...(partition.space.indexes ?? []), index]}
    await partition.writes.changeIndexes(space, [index], [])
    expect(partition.info(false).index_build_state).toMatchObject({s_index: 'READY'})
    const filter = {operator: 'AND', conditions: [{field: 's', operator: 'IN', value: ['s3']}]} as const
    expect(
      await partition.reads.query({filter, offset: 0, limit: 9, projection: {fields: [], vectors: []}}),
    ).toMatchObject([{id: 'd3'}])
    const after = await Node.start(await node.killed(), [one])
    expect(after.partitions.get(one).space.version).toBe(3)
    const written = JSON.parse(await readFile(join(node.root, 'meta/1/meta.txt'), 'utf8'))
    expect(written.version).toBe(3)
  })
})

describe('a lack of memory while a partition opens', () => {
  it.each(['a clean stop', 'a crash'])('after %s is not taken for damage', async (end) => {
    const first = await nodeWith(5)
    await first.partitions.get(one).flush()
    const root = end === 'a crash' ? await first.killed() : first.root
    await first.stop()
    const checkpoints = await readdir(join(root, 'data', '1', 'checkpoints'))
    const openEngine = vi
      .fn(inlineEngine)
      .mockRejectedValueOnce(new CodedError('PARTITION_RESOURCE_EXHAUSTED', 'no memory'))
    const node = await Node.start(root, [one], {openEngine})
    expect(() => node.partitions.get(one)).toThrow(/^(?!.*data_corrupt).*no memory/)
    node.partitions.start()
    await until('the partition is open', () => node.partitions.opened().length === 1)
    expect(await node.ids()).toEqual(named(0, 5))
    expect(await node.files(join('data', '1', 'checkpoints'))).toEqual(checkpoints)
    expect(await node.partitions.maintenance.quarantinedData()).toEqual([])
  })
})
