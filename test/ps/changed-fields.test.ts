/** Writes that were made for earlier fields of a space: in the log, and from a router that has missed a change. */
import {expect, onTestFinished, test} from 'vitest'
import {segmentEngines} from '../../src/engine/segment-engine.js'
import type {Document} from '../../src/entity/document.js'
import {withFields, withoutField, withWiderField} from '../../src/entity/field-changes.js'
import {fieldsVersionOf, mayHaveReusedName, type Space} from '../../src/entity/space.js'
import {spaceProperties} from '../../src/entity/space-request.js'
import {type Command, encodeCommand} from '../../src/ps/state/command.js'
import {PartitionStateMachine} from '../../src/ps/state/partition-state-machine.js'
import {encodeDocuments} from '../../src/rpc/document-codec.js'
import {emptyDisk} from '../engine/columns/segments.js'
import {inlineRuntime} from '../harness/inline-runtime.js'
import {until} from '../harness/until.js'
import {part, testEnv, testSpace, whole} from './fixtures.js'
import {idsIn, serverOn} from './one-server.js'

const fields = [
  {name: 'n', type: 'integer'},
  {name: 's', type: 'string'},
  {name: 'v', type: 'vector', dimension: 1},
]
const first = {
  name: 'items',
  version: 2,
  partitions: [],
  fields,
  space_properties: spaceProperties(fields),
} as unknown as Space
const widened = withWiderField(first, 'n', 'long') as Space
const withoutText = withoutField(widened, 's') as Space
const withOtherText = withFields(withoutText, [{name: 's', type: 'string', nullable: true}]) as Space
const newest = withoutField(withOtherText, 'v') as Space

const v = {v: Float32Array.of(1)}
const write = (space: Space, id: string, fields: Document['fields'], vectors = {}): Command => ({
  kind: 'upsert',
  documents: encodeDocuments([{id, fields, vectors}]),
  fieldsVersion: fieldsVersionOf(space),
})
const change = (space: Space): Command => ({kind: 'updateSpace', space})
const log = [
  write(first, 'a', {n: 1, s: 'dropped'}, v),
  write(first, 'refused', {n: 2}),
  change(withOtherText),
  change(widened),
  {kind: 'changeIndexes', space: {...first, version: 9}, add: [], remove: []} as const,
  write(first, 'stale', {n: 3, s: 'dropped'}, v),
  write(withOtherText, 'b', {n: 4n, s: 'kept'}, v),
  change(newest),
  write(newest, 'c', {n: 5n}),
]

test.each([
  ['the first', first],
  ['the newest', newest],
])('a replica that begins with %s fields', async (_, space) => {
  const engine = await segmentEngines(inlineRuntime({...testEnv, disk: emptyDisk()}))('/engine', space)
  const state = new PartitionStateMachine(
    engine,
    {appliedIndex: 0, nextDocid: 0, space},
    async () => {},
    testEnv,
    (prepare) => prepare(),
  )
  await state.apply(
    log.map((command, at) => ({index: at + 1, term: 1, type: 0, payload: encodeCommand(command)}) as never),
  )
  const documents = await engine.scan(0, 9, 9, {fields: 'all', vectors: []})
  expect(documents.map(({id, fields}) => [id, fields])).toEqual([
    ['a', {n: 1n, s: null}],
    ['stale', {n: 3n, s: null}],
    ['b', {n: 4n, s: 'kept'}],
    ['c', {n: 5n, s: null}],
  ])
  await engine.close()
})

test.each([
  {name: 's', type: 'string'},
  {name: 'v', type: 'vector', dimension: 2},
])('a lagging router cannot write a $type field that was dropped and added again', async (field) => {
  const server = await serverOn('/data', emptyDisk())
  onTestFinished(() => server.stop())
  await until('the replica leads', () => server.partition().isLeader)
  const {writes} = server.partition()
  const upsert = (fieldsVersion: number, ...batch: Document[]) => writes.upsert(encodeDocuments(batch), {fieldsVersion})
  await upsert(0, whole('a', 1))
  await writes.updateSpace(withFields(withoutField(testSpace(), field.name) as Space, [field]) as Space)
  await expect(upsert(0, part('a', {n: 2}), whole('lost', 3))).rejects.toMatchObject({
    detail: `the router did not know yet that field:[${field.name}] was added; repeat the write`,
    outcome: 'rejected',
  })
  expect(await upsert(0, part('a', {n: 4}))).toEqual([{id: 'a', code: 0}])
  expect(await upsert(2, whole('b', 5))).toEqual([{id: 'b', code: 0}])
  expect(await idsIn(server.partition())).toEqual(['a', 'b'])
})

test('a name may be reused only if a field was added after another kind of change', () => {
  const add = (space: Space, name: string) => withFields(space, [{name, type: 'long'}]) as Space
  expect([first, add(add(first, 'a'), 'b'), withoutText].map((space) => mayHaveReusedName(space, 0))).toEqual([
    false,
    false,
    false,
  ])
  expect([0, 1, 2, 3, 4].map((version) => mayHaveReusedName(newest, version))).toEqual([
    true,
    true,
    false,
    false,
    false,
  ])
})
