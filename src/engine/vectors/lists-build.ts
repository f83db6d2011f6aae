/** Fills the arrays of `lists-layout.ts`: trains the centres, groups the rows, and codes them if the index is compressed. */
import type {AnyTask, EngineRuntime, Task, TaskPause} from '../runtime/runtime.js'
import type {CodesBuild} from './build-codes.js'
import {headBytes, paddedDimension, type ResidentIndex} from './index-layout.js'
import {codesOfList, listArrays} from './lists-layout.js'
import {type Assignment, assignLists, trainCentres, trainingTasks} from './lists-training.js'
import {scratchOf} from './scratch.js'
import {type BuildTurn, buildInSlices, type Slice} from './slices.js'
import {readVectors, storedVectorBytes} from './stored-vectors.js'

interface ListsBuild extends CodesBuild {
  readonly centres: Float32Array
  readonly assignment: Assignment
  /** The slot of each row. Shared between threads. */
  readonly slots: Uint32Array
}

/** A vector is long if it is among this share of the longest, and exceeds the median by this factor. */
const longShare = 1 / 32
const longFactor = 1.1
const lengthSampleMax = 4_096
const stepRows = 65_536

/** The index has its centre already. */
export async function buildLists(runtime: EngineRuntime, build: CodesBuild, turn: BuildTurn): Promise<void> {
  const {rows, dimension, coding} = build.index
  const centres = await trainCentres(runtime, build, turn)
  const assignment = await assignLists(runtime, build, rows, turn)
  const slots = new Uint32Array(new SharedArrayBuffer(rows * Uint32Array.BYTES_PER_ELEMENT))
  const input = {centres, assignment, slots, ...build}
  await runtime.build(groupTask, input, {expectedMicros: rows / 20 + centres.length / 1_000, ...turn})
  if (coding !== 'signs') return
  const itemMicros = 1 + paddedDimension(dimension) / 100
  await buildInSlices(runtime, encodeTask, input, {from: 0, to: rows, itemMicros}, turn)
}

/** A counting sort of the rows by their list. */
const groupTask: Task<ListsBuild, void> = {
  name: 'vectors.group-lists',
  async run({index, centres, assignment: {lists, sizes}, slots}, {attach, pause}) {
    const {buffer} = attach(index.region)
    const {starts, members, reaches} = listArrays(buffer, index)
    const long = index.isInnerProduct ? lengthOfLong(sizes) : Infinity
    await forEachRow(index, pause, (row) => {
      const size = sizes[row] ?? 0
      const list = size > long ? index.lists - 1 : (lists[row] ?? 0)
      lists[row] = list
      slots[row] = starts[list + 1] ?? 0
      starts[list + 1] = (starts[list + 1] ?? 0) + 1
      if (index.isInnerProduct) reaches[list] = Math.max(reaches[list] ?? 0, size)
    })
    for (let list = 0; list < index.lists; list++) starts[list + 1] = (starts[list + 1] ?? 0) + (starts[list] ?? 0)
    await forEachRow(index, pause, (row) => {
      const slot = (starts[lists[row] ?? 0] ?? 0) + (slots[row] ?? 0)
      slots[row] = slot
      members[slot] = row
    })
    if (index.coding === 'signs') new Float64Array(buffer, index.at.listCentres, centres.length).set(centres)
  },
}

async function forEachRow({rows}: ResidentIndex, pause: TaskPause, visit: (row: number) => void): Promise<void> {
  for (let first = 0; first < rows; first += stepRows) {
    for (let row = first; row < Math.min(rows, first + stepRows); row++) visit(row)
    await pause()
  }
}

/** The length beyond which a vector is long. Zero vectors do not count, however many they are. */
function lengthOfLong(lengths: Float64Array): number {
  const stride = Math.max(1, lengths.length / lengthSampleMax)
  const spread = Float64Array.from({length: lengths.length / stride}, (_, at) => lengths[Math.floor(at * stride)] ?? 0)
  const sample = spread.filter((length) => length > 0).sort()
  const quantile = (share: number) => sample[Math.floor(share * sample.length)] ?? 0
  return Math.max(quantile(1 - longShare), longFactor * quantile(0.5))
}

const encodeTask: Task<Slice & {readonly input: ListsBuild}, void> = {
  name: 'vectors.encode-lists',
  async run({from, to, input: {index, vectors, shape, assignment, slots}}, thread) {
    const scratch = scratchOf(thread.attach(index.region))
    const {dimension, isInnerProduct} = index
    const bytes = storedVectorBytes(shape)
    const step = Math.min(256, Math.floor(scratch.vectors.length / bytes))
    const unusedCode = scratch.highs.byteOffset
    for (let first = from; first < to; first += step) {
      const count = Math.min(step, to - first)
      readVectors(thread.disk, vectors, shape, first, scratch.vectors.subarray(0, count * bytes))
      for (let at = 0; at < count; at++) {
        const {centre, heads} = codesOfList(index, assignment.lists[first + at] ?? 0).at
        const head = heads + (slots[first + at] ?? 0) * headBytes(dimension)
        scratch.kernels.useCodes(dimension, isInnerProduct, centre, head, unusedCode)
        scratch.kernels.encodeRows(scratch.vectors.byteOffset + at * bytes, 0, 1)
      }
      await thread.pause()
    }
  },
}

export const listsTasks: readonly AnyTask[] = [...trainingTasks, groupTask, encodeTask]
