import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import * as fc from 'fast-check'
import {afterAll, beforeAll, describe, expect, it, vi} from 'vitest'
import type {Document} from '../../src/entity/document.js'
import type {Space} from '../../src/entity/space.js'
import {threadShare} from '../../src/env/tasks/thread-share.js'
import type {Command} from '../../src/ps/state/command.js'
import {type CommandResult, PartitionStateMachine} from '../../src/ps/state/partition-state-machine.js'
import {encodeDocuments} from '../../src/rpc/document-codec.js'
import {ModelEngine} from '../harness/model-engine.js'
import {property} from '../harness/property.js'
import {entries, part, remove, testEnv, testSpace, upsert, whole} from './fixtures.js'

const everything = {fields: 'all', vectors: ['v']} as const
const unfit = {code: 404, msg: 'internal_error:add doc failed, err code -3'}

let root: string
let made = 0
beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'partition-state-'))
})
afterAll(() => rm(root, {recursive: true}))

/** A state machine, and the commands that it has applied. */
class Story {
  #next = 1

  private constructor(
    readonly engine: ModelEngine,
    readonly state: PartitionStateMachine,
    readonly saved: Space[],
  ) {}

  static async begin(env = testEnv): Promise<Story> {
    const space = testSpace()
    const engine = await ModelEngine.open(join(root, String(made++)), space)
    const saved: Space[] = []
    const save = async (changed: Space) => void saved.push(changed)
    return new Story(
      engine,
      new PartitionStateMachine(engine, {appliedIndex: 0, nextDocid: 0, space}, save, env, (prepare) => prepare()),
      saved,
    )
  }

  async apply(...commands: Command[]): Promise<readonly CommandResult[]> {
    const results = await this.state.apply(entries(this.#next, ...commands))
    this.#next += commands.length
    return results
  }

  get(id: string) {
    return this.engine.fetch([id], everything).get(id)
  }

  async content(): Promise<unknown> {
    const documents = await this.engine.query({filter: null, offset: 0, limit: 10_000, projection: everything})
    return {documents, nextDocid: this.state.nextDocid, appliedIndex: this.state.appliedIndex}
  }
}

describe('while small requests come, large work pauses after', () => {
  it.each([
    ['a large batch that this replica has proposed', 50, true, [40]],
    ['no small batch', 49, true, []],
    ['no batch of another leader', 50, false, []],
  ])('%s', async (_, count, isOwn, expected) => {
    let nowMs = 0
    const pauses: number[] = []
    const clock = {...testEnv.clock, nowMs: () => nowMs, sleep: async (ms: number) => void pauses.push(ms)}
    const {engine, state} = await Story.begin({...testEnv, clock})
    vi.spyOn(engine, 'upsert').mockImplementation(() => {
      nowMs += 2
    })
    const documents = encodeDocuments(Array.from({length: count}, (_, n) => whole(`d${n}`, n)))
    const proposed = state.upsertCommand(documents)
    threadShare(clock).noteSmallRequest()
    await state.apply([{index: 1, term: 1, payload: isOwn ? proposed : Uint8Array.from(proposed)}])
    await threadShare(clock).step()
    expect(pauses).toEqual(expected)
  })
})

describe('an upsert', () => {
  it('inserts with dense docids from 0, and zero values for what is missing', async () => {
    const story = await Story.begin()
    const [result] = await story.apply(upsert(whole('a', 1), part('b', {n: 2}, [1, 2])))
    expect(result).toEqual({
      kind: 'upserted',
      items: [
        {id: 'a', code: 0},
        {id: 'b', code: 0},
      ],
    })
    expect(story.get('a')).toEqual({docid: 0, ...whole('a', 1)})
    expect(story.get('b')).toEqual({
      id: 'b',
      docid: 1,
      fields: {n: 2, s: '', l: 0n, tags: ['']},
      vectors: {v: Float32Array.of(1, 2)},
    })
  })

  it('changes only the fields that it contains, and keeps the docid', async () => {
    const story = await Story.begin()
    await story.apply(upsert(whole('a', 1), whole('b', 2)))
    await story.apply(upsert(part('a', {s: 'new'}), part('b', {}, [7, 7])))
    expect(story.get('a')).toEqual({...whole('a', 1), docid: 0, fields: {...whole('a', 1).fields, s: 'new'}})
    expect(story.get('b')).toEqual({...whole('b', 2), docid: 1, vectors: {v: Float32Array.of(7, 7)}})
  })

  it('refuses a new document without its vector, but not the rest of its batch', async () => {
    const story = await Story.begin()
    const [result] = await story.apply(upsert(part('a', {n: 1}), whole('b', 2)))
    expect(result).toMatchObject({
      items: [
        {id: 'a', ...unfit, msg: `${unfit.msg}: a new document needs v`},
        {id: 'b', code: 0},
      ],
    })
    expect(story.get('a')).toBeUndefined()
    expect(story.get('b')?.docid).toBe(0)
  })

  const misfits: readonly [string, Document][] = [
    ['an unknown field', part('a', {x: 1}, [1, 2])],
    ['a field named like an inherited property', part('a', {constructor: 1}, [1, 2])],
    ['a string for an integer', part('a', {n: 'one'}, [1, 2])],
    ['an integer beyond 32 bits', part('a', {n: 2 ** 31}, [1, 2])],
    ['a number for a long', part('a', {l: 1}, [1, 2])],
    ['a vector of another dimension', part('a', {}, [1, 2, 3])],
    ['an unknown vector', {id: 'a', fields: {}, vectors: {v: Float32Array.of(1, 2), w: Float32Array.of(1)}}],
  ]
  it.each(misfits)('refuses %s', async (_, document) => {
    const story = await Story.begin()
    expect((await story.apply(upsert(document)))[0]).toMatchObject({items: [{id: 'a', ...unfit}]})
    expect(story.state.nextDocid).toBe(0)
  })

  it('treats two documents with one id as an insert and an update', async () => {
    const story = await Story.begin()
    await story.apply(upsert(whole('a', 1), part('a', {s: 'second'})))
    expect(story.get('a')?.fields).toMatchObject({n: 1, s: 'second'})
    expect(story.state.nextDocid).toBe(1)
  })

  it('reads no vector to replace a whole document, or to update one with a new vector', async () => {
    const story = await Story.begin()
    await story.apply(upsert(whole('a', 1), whole('b', 2)))
    await story.apply(upsert(whole('a', 3), part('b', {n: 4}, [4, 4])))
    expect(story.engine.vectorReads).toBe(0)
    await story.apply(upsert(part('a', {n: 5})))
    expect(story.engine.vectorReads).toBe(1)
    expect(story.get('b')?.fields).toMatchObject({n: 4, s: 's2'})
  })

  it('reaches the engine together with its neighbours, in batches that the engine accepts', async () => {
    const story = await Story.begin()
    const many = (from: number, count: number) =>
      upsert(...Array.from({length: count}, (_, index) => whole(`d${from + index}`, from + index)))
    await story.apply(many(0, 30), many(30, 30), many(60, 190))
    expect(story.engine.batches).toEqual([100, 100, 50])
    expect(story.engine.status().documents).toBe(250)
  })

  it.each([99, 100, 101, 150, 200, 250])(
    'finds a document that was written %i documents before, in the same batch or an earlier one',
    async (distance) => {
      const created = Array.from({length: distance}, (_, n) => whole(`d${n}`, n))
      const changed = created.map(({id}) => part(id, {n: -1}))
      const [together, oneByOne] = [await Story.begin(), await Story.begin()]
      const documents = [...created, ...changed, ...created.slice(0, 50)]
      await together.apply(...documents.map((document) => upsert(document)))
      for (const document of documents) await oneByOne.apply(upsert(document))
      expect(await together.content()).toEqual(await oneByOne.content())
      await together.apply(upsert(...documents))
      expect(together.state.nextDocid).toBe(distance)
    },
  )

  it('waits until the engine has room before each batch', async () => {
    const story = await Story.begin()
    const before: number[] = []
    vi.spyOn(story.engine, 'prepareWrite').mockImplementation(
      async () => void before.push(story.engine.status().documents),
    )
    await story.apply(upsert(...Array.from({length: 250}, (_, n) => whole(`d${n}`, n))))
    expect(before).toEqual([0, 100, 200])
  })

  it('shares a lookup of ids with its small neighbours, and has its own result', async () => {
    const story = await Story.begin()
    const lookups = vi.spyOn(story.engine, 'docids')
    const ids = Array.from({length: 150}, (_, index) => `d${index}`)
    const results = await story.apply(...ids.map((id) => upsert(whole(id, 1))))
    expect(results).toEqual(ids.map((id) => ({kind: 'upserted', items: [{id, code: 0}]})))
    expect(lookups).toHaveBeenCalledTimes(2)
  })

  it('lets other tasks of the event loop run between two batches', async () => {
    const story = await Story.begin()
    let turns = 0
    const turning = setInterval(() => turns++, 0)
    const documents = Array.from({length: 5_000}, (_, index) => whole(`d${index}`, index))
    await story.apply(upsert(...documents))
    clearInterval(turning)
    expect(turns).toBeGreaterThan(3)
  })
})

describe('a delete', () => {
  it('returns the ids that existed, each once', async () => {
    const story = await Story.begin()
    await story.apply(upsert(whole('a', 1), whole('b', 2)))
    expect((await story.apply(remove('b', 'b', 'x')))[0]).toEqual({kind: 'deleted', ids: ['b']})
    expect(story.get('b')).toBeUndefined()
  })

  it('frees the id, and the next insert gets a new docid', async () => {
    const story = await Story.begin()
    await story.apply(upsert(whole('a', 1)), remove('a'), upsert(part('a', {n: 1})), upsert(whole('a', 2)))
    expect(story.get('a')).toEqual({docid: 1, ...whole('a', 2)})
    expect(story.state.nextDocid).toBe(2)
  })

  it('sees the upserts that are applied in the same batch', async () => {
    const story = await Story.begin()
    const results = await story.apply(upsert(whole('a', 1)), remove('a'), upsert(whole('b', 2)))
    expect(results[1]).toEqual({kind: 'deleted', ids: ['a']})
    expect([...story.engine.docids(['a', 'b'])]).toEqual([['b', 1]])
  })
})

it('after a change of the space, documents must match the new space', async () => {
  const story = await Story.begin()
  const {s: _, ...space_properties} = testSpace().space_properties
  await story.apply({kind: 'updateSpace', space: {...testSpace(), version: 7, space_properties}})
  expect(story.state.space.version).toBe(7)
  expect(story.saved).toEqual([story.state.space])
  expect((await story.apply(upsert(part('a', {s: 'x'}, [1, 2]))))[0]).toMatchObject({items: [unfit]})
})

it('an empty entry changes nothing but the applied index', async () => {
  const story = await Story.begin()
  await story.apply({kind: 'noop'}, upsert(whole('a', 1)), {kind: 'noop'})
  expect(story.state.appliedIndex).toBe(3)
})

it('an entry of a newer version stops the replica', async () => {
  const story = await Story.begin()
  const entry = {index: 1, term: 1, payload: Uint8Array.of(9, 1, 0, 0)}
  await expect(story.state.apply([entry])).rejects.toMatchObject({errorName: 'DATA_CORRUPT'})
})

it('a gap in the log stops the replica', async () => {
  const story = await Story.begin()
  await expect(story.state.apply(entries(2, {kind: 'noop'}))).rejects.toThrow('entry 2 follows 0')
})

describe('the same log', () => {
  const ids = fc.constantFrom('a', 'b', 'c', 'd')
  const documents = fc.array(
    fc.oneof(
      fc.tuple(ids, fc.nat(99)).map(([id, n]) => whole(id, n)),
      fc.tuple(ids, fc.nat(99)).map(([id, n]) => part(id, {n})),
      fc.tuple(ids, fc.nat(99)).map(([id, n]) => part(id, {s: `${n}`}, [n, n])),
    ),
    {minLength: 1, maxLength: 6},
  )
  const commands = fc.array(
    fc.oneof(
      {weight: 4, arbitrary: documents.map((batch) => upsert(...batch))},
      {weight: 1, arbitrary: fc.array(ids, {maxLength: 3}).map((some) => remove(...some))},
    ),
    {maxLength: 12},
  )

  // Each state machine has its own engine and so its own directory.
  property(
    'gives the same state and results, however it is divided into batches',
    [commands, fc.nat(12)],
    async (log, cut) => {
      const [together, apart, one] = await Promise.all([Story.begin(), Story.begin(), Story.begin()])
      const all = await together.apply(...log)
      const halves = [...(await apart.apply(...log.slice(0, cut))), ...(await apart.apply(...log.slice(cut)))]
      const singles: CommandResult[] = []
      for (const command of log) singles.push(...(await one.apply(command)))
      expect(halves).toEqual(all)
      expect(singles).toEqual(all)
      const content = await together.content()
      expect(await apart.content()).toEqual(content)
      expect(await one.content()).toEqual(content)
    },
    {oneIn: 20},
  )
})
