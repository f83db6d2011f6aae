/** Partitions that others replace: what they take, and that nothing is lost on the way, whatever is repeated or late. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import * as fc from 'fast-check'
import {afterAll, beforeAll, describe, expect, test, vi} from 'vitest'
import {partitionId} from '../../src/entity/ids.js'
import type {PartitionChangeState, Space} from '../../src/entity/space.js'
import {frameBytesMax} from '../../src/env/net/frame.js'
import {CodedError} from '../../src/errors/coded-error.js'
import {DocumentCopying} from '../../src/ps/repartition/document-copying.js'
import {slowdownMs} from '../../src/ps/repartition/transfer-account.js'
import {encodeCommand} from '../../src/ps/state/command.js'
import {type CommandResult, PartitionStateMachine} from '../../src/ps/state/partition-state-machine.js'
import {decodeDocuments} from '../../src/rpc/document-codec.js'
import type {PsCaller, PsRequest} from '../../src/rpc/ps-api.js'
import {ModelEngine} from '../harness/model-engine.js'
import {property} from '../harness/property.js'
import {VirtualClock} from '../harness/virtual-clock.js'
import {part, remove, testEnv, testSpace, upsert, whole} from './fixtures.js'

let root: string
let made = 0
beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'document-copying-'))
})
afterAll(() => rm(root, {recursive: true}))

const [old, first, second] = [partitionId(1), partitionId(2), partitionId(3)]
const halves = [0, 2_147_483_647]

/** The space with one partition that two others replace, in each state of the change. */
function spaceIn(state: PartitionChangeState, version: number): Space {
  const space = testSpace()
  const [partition] = space.partitions
  if (partition === undefined) throw new Error('a space has a partition')
  const partitions = [first, second].map((id, at) => ({...partition, id, partition_slot: halves[at] ?? 0}))
  const change = {id: 2, state, partitions, replaces: [old], partition_num: 2, began: 0}
  return {...space, version, partition_change: change}
}

class Replica {
  index = 0
  readonly log: Uint8Array[] = []

  constructor(
    readonly engine: ModelEngine,
    public state: PartitionStateMachine,
  ) {}

  static async open(id: typeof old, space: Space): Promise<Replica> {
    const engine = await ModelEngine.open(join(root, String(made++)), space)
    return new Replica(engine, Replica.#machine(id, engine, {appliedIndex: 0, nextDocid: 0, space}))
  }

  static #machine(id: typeof old, engine: ModelEngine, image: ConstructorParameters<typeof PartitionStateMachine>[1]) {
    const save = async () => {}
    return new PartitionStateMachine(engine, image, save, testEnv, save, id)
  }

  async apply(command: Parameters<typeof encodeCommand>[0] | Uint8Array): Promise<CommandResult | undefined> {
    const payload = command instanceof Uint8Array ? command : encodeCommand(command)
    this.log.push(payload)
    return (await this.state.apply([{index: ++this.index, term: 1, payload}]))[0]
  }

  /** As after a restart from a checkpoint of the present state. */
  async restart(id: typeof old): Promise<void> {
    const image = await this.state.whilePaused(async (paused) => ({...paused, ...this.state.transfer.stored}))
    this.state = Replica.#machine(id, this.engine, JSON.parse(JSON.stringify(image)))
  }

  async documents() {
    const found = await this.engine.query({
      filter: null,
      offset: 0,
      limit: 10_000,
      projection: {fields: 'all', vectors: ['v']},
    })
    return found.map(({docid: _, ...document}) => document)
  }
}

/** Calls that may fail before or after they have an effect, and may arrive once more later. */
class Targets implements Pick<PsCaller, 'call'> {
  readonly late: (() => Promise<unknown>)[] = []
  faults: ('before' | 'after' | null)[] = []

  constructor(private readonly replicas: ReadonlyMap<number, Replica>) {}

  call: PsCaller['call'] = async (_, method, request) => {
    if (method !== 'takeDocuments') throw new Error(`unexpected ${method}`)
    const {partitionId: id, ...take} = request as PsRequest<'takeDocuments'>
    const fault = this.faults.shift() ?? null
    const run = async () => this.replicas.get(id)?.apply({kind: 'take', ...take})
    if (fault !== null) this.late.push(run)
    if (fault === 'before') throw new CodedError('CALL_RPCCLIENT_FAILED', 'lost', {retryable: true})
    const result = await run()
    if (fault === 'after') throw new CodedError('CALL_RPCCLIENT_FAILED', 'lost answer', {outcome: 'unknown'})
    if (result?.kind === 'refused') throw new CodedError('GUARD_FAILED', 'refused', {retryable: true})
    return {} as never
  }
}

const targets = [first, second].map((partition) => ({partition, host: '', port: partition}))
const step = {partitionId: old, change: 2, targets, budgetMs: 10_000}
const never = new AbortController().signal

async function prepared() {
  const source = await Replica.open(old, testSpace())
  const replicas = [
    await Replica.open(first, spaceIn('creating', 2)),
    await Replica.open(second, spaceIn('creating', 2)),
  ]
  const rpc = new Targets(new Map(replicas.map((replica, at) => [[first, second][at] ?? 0, replica])))
  const propose = (payload: Uint8Array) => source.apply(payload)
  const clock = new VirtualClock()
  const copy = () => new DocumentCopying({id: old, state: source.state, clock, rpc, propose}).copy(step, never)
  const enter = async (state: PartitionChangeState, version: number) => {
    const space = spaceIn(state, version)
    for (const replica of [source, ...replicas]) await replica.apply({kind: 'updateSpace', space})
  }
  const copied = async () => (await Promise.all(replicas.map((replica) => replica.documents()))).flat()
  return {source, replicas, rpc, clock, copy, enter, copied}
}

const byId = (a: {id: string}, b: {id: string}) => (a.id < b.id ? -1 : 1)

describe('a partition that is replaced', () => {
  test('takes writes until it is sealed, and none of an older record changes that', async () => {
    const {source, enter} = await prepared()
    await source.apply(upsert(whole('a', 1)))
    await enter('copying', 3)
    expect(await source.apply(upsert(whole('b', 2)))).toMatchObject({kind: 'upserted'})
    await enter('sealed', 4)
    await source.apply({kind: 'updateSpace', space: spaceIn('copying', 3)})
    expect(await source.apply(upsert(whole('b', 3)))).toEqual({kind: 'refused'})
    expect(await source.apply(remove('a'))).toEqual({kind: 'refused'})
    await enter('undoing', 5)
    expect(await source.apply(remove('a'))).toEqual({kind: 'deleted', ids: ['a']})
    expect(source.state.transfer.stored).toEqual({})
  })

  test('sends what it has read although the same few documents change between any two reads', async () => {
    const {source, enter, rpc, copy} = await prepared()
    await enter('copying', 3)
    await source.apply(upsert(whole('a', 0)))
    const sent = vi.spyOn(rpc, 'call')
    const copying = copy()
    for (let n = 1; n <= 50; n++) await source.apply(upsert(whole('a', n)))
    expect(sent).toHaveBeenCalled()
    expect(await copying).toMatchObject({waiting: 0})
  })

  test('copies each document to its new partition, then the changes, and says when that is all', async () => {
    const {source, copy, enter, copied} = await prepared()
    await source.apply(upsert(...Array.from({length: 700}, (_, n) => whole(`d${n}`, n))))
    await expect(copy()).rejects.toMatchObject({errorName: 'GUARD_FAILED', retryable: true})
    await enter('copying', 3)
    expect(await copy()).toEqual({docid: 700, nextDocid: 700, waiting: 0, isSealed: false})
    await source.apply(upsert(part('d1', {s: 'changed'}), whole('new', 1)))
    await source.apply(remove('d2'))
    expect(source.state.transfer.waiting).toBe(3)
    await enter('sealed', 4)
    expect(await copy()).toEqual({docid: 701, nextDocid: 701, waiting: 0, isSealed: true})
    expect((await copied()).sort(byId)).toEqual((await source.documents()).sort(byId))
  })

  test('says how far it has come when its time is up, and goes on from there', async () => {
    const {source, rpc, clock, copy, enter, copied} = await prepared()
    await source.apply(upsert(...Array.from({length: 1_500}, (_, n) => whole(`d${n}`, n))))
    await enter('sealed', 4)
    const {call} = rpc
    rpc.call = (...request) => clock.sleep(step.budgetMs).then(() => call(...request))
    const {docid, nextDocid} = await copy()
    expect(docid).toBeGreaterThan(0)
    expect(docid).toBeLessThan(nextDocid)
    expect(await copied()).toHaveLength(docid)
    rpc.call = call
    expect(await copy()).toEqual({docid: 1_500, nextDocid: 1_500, waiting: 0, isSealed: true})
    expect((await copied()).sort(byId)).toEqual((await source.documents()).sort(byId))
  })

  test.each(['before', 'during'])('sends large documents from %s the copying in calls that fit', async (when) => {
    const {source, enter, rpc, copy} = await prepared()
    const tags = Array<string>(20).fill('x'.repeat(65_535))
    // Small documents come first, so that the size of the others is a surprise.
    const documents = Array.from({length: 640}, (_, n) => part(`d${n}`, n < 512 ? {n} : {tags}, [n, 0]))
    if (when === 'during') await enter('copying', 3)
    for (const document of documents) await source.apply(upsert(document))
    await enter('sealed', 4)
    const sent = new Set<string>()
    let largest = 0
    rpc.call = async (_, __, request) => {
      const batch = (request as PsRequest<'takeDocuments'>).documents
      for (const {id} of decodeDocuments(batch)) sent.add(id)
      largest = Math.max(largest, batch.length)
      return {} as never
    }
    expect(await copy()).toEqual({docid: 640, nextDocid: 640, waiting: 0, isSealed: true})
    expect(sent.size).toBe(640)
    // Both new partitions may be on one server, or one may get all documents.
    expect(largest).toBeLessThan(frameBytesMax / 2)
  })

  test('refuses to copy what a client has put into the wrong partition', async () => {
    const {source, copy, enter} = await prepared()
    const space = spaceIn('copying', 3)
    const [partition] = space.partitions
    const other = partition === undefined ? [] : [{...partition, id: partitionId(9), partition_slot: 1}]
    await source.apply(upsert(whole('a', 1)))
    await enter('copying', 3)
    await source.apply({kind: 'updateSpace', space: {...space, partitions: [...space.partitions, ...other]}})
    await expect(copy()).rejects.toMatchObject({errorName: 'GUARD_FAILED', retryable: false})
  })
})

test('writes are slowed down when copying does not keep up', () => {
  expect([0, 10_000, 60_000, 2_000_000].map(slowdownMs)).toEqual([0, 0, 500, 5_000])
})

test('a new partition takes no copies once it serves, and no writes before', async () => {
  const {replicas, enter} = await prepared()
  const [replica] = replicas
  const take = {kind: 'take', source: old, since: 5, until: 7, documents: encoded(whole('a', 1)), gone: []} as const
  expect(await replica?.apply(take)).toEqual({kind: 'done'})
  expect(await replica?.apply({...take, since: 6, until: 6})).toEqual({kind: 'refused'})
  expect(await replica?.apply(upsert(whole('a', 2)))).toEqual({kind: 'refused'})
  await enter('switching', 6)
  expect(await replica?.apply(upsert(whole('a', 2)))).toMatchObject({kind: 'upserted'})
  expect(await replica?.apply({...take, since: 8, until: 9})).toEqual({kind: 'refused'})
  expect((await replica?.documents())?.[0]?.fields.n).toBe(2)
})

const encoded = (document: ReturnType<typeof whole>) => {
  const command = upsert(document)
  return command.kind === 'upsert' ? command.documents : new Uint8Array()
}

const event = fc.oneof(
  {weight: 5, arbitrary: fc.record({type: fc.constant('upsert' as const), id: fc.nat(20), n: fc.nat(99)})},
  {weight: 2, arbitrary: fc.record({type: fc.constant('remove' as const), id: fc.nat(20), n: fc.constant(0)})},
  {
    weight: 3,
    arbitrary: fc.record({type: fc.constantFrom('copy', 'restart', 'late' as const), id: fc.nat(9), n: fc.nat(3)}),
  },
)

describe('whatever fails, is repeated or comes late', () => {
  property(
    'the new partitions end with the documents of the old one',
    [fc.array(event, {maxLength: 40})],
    async (events) => {
      const {source, replicas, rpc, copy, enter, copied} = await prepared()
      await source.apply(upsert(...Array.from({length: 15}, (_, n) => whole(`d${n}`, n))))
      await enter('copying', 3)
      for (const {type, id, n} of events) {
        if (type === 'upsert') await source.apply(upsert(whole(`d${id}`, n)))
        else if (type === 'remove') await source.apply(remove(`d${id}`))
        else if (type === 'restart') await source.restart(old)
        else if (type === 'late') await rpc.late.splice(id, 1)[0]?.()
        else {
          rpc.faults = [null, 'before' as const, 'after' as const].slice(n % 3, (n % 3) + 1)
          await copy().catch(() => {})
        }
      }
      rpc.faults = []
      await enter('sealed', 4)
      expect(await copy()).toMatchObject({waiting: 0, isSealed: true})
      // Not yet, or not any more.
      for (const replica of [source, ...replicas]) {
        expect(await replica.apply(upsert(whole('d1', 1)))).toEqual({kind: 'refused'})
      }
      for (const again of rpc.late) await again()
      expect((await copied()).sort(byId)).toEqual((await source.documents()).sort(byId))
      await enter('switching', 5)
      for (const again of rpc.late) expect(await again()).toEqual({kind: 'refused'})
      await source.apply({kind: 'updateSpace', space: spaceIn('undoing', 6)})
      for (const replica of [source, ...replicas]) await replica.apply(upsert(whole('d2', 2)))

      // A replica that joins now begins with a record that is newer than the log.
      for (const [at, replica] of [source, ...replicas].entries()) {
        const {log} = replica
        const id = [old, first, second][at] ?? old
        const joined = await Replica.open(id, spaceIn('done', 9))
        const restartsAt = events.length % log.length
        for (const [position, payload] of log.entries()) {
          if (position === restartsAt) await joined.restart(id)
          await joined.apply(payload)
        }
        expect(await joined.documents()).toEqual(await replica.documents())
      }
    },
    // Each run opens three engines.
    {oneIn: 20},
  )
})
