/**
 * Finds the centres of inverted lists by k-means (Lloyd's algorithm) on a sample, and the nearest centre of each row. Any centres
 * give right results; good ones let a search find more in fewer lists. The result does not depend on the number of threads.
 */
import type {EngineRuntime, Task, TaskThread} from '../runtime/runtime.js'
import {type CodesBuild, lengthOf} from './build-codes.js'
import {paddedDimension, useCodesOf} from './index-layout.js'
import {centreCodes, homeList} from './lists-layout.js'
import {scratchOf} from './scratch.js'
import {codeMicros, readMicros, scoreMicros, screenMicros} from './search-costs.js'
import {type BuildTurn, buildInSlices, type Slice} from './slices.js'
import {readVectors, storedVectorBytes} from './stored-vectors.js'

/** The lists of all rows, or of a sample if it has fewer items. Both arrays are shared between threads. */
export interface Assignment {
  readonly lists: Uint32Array
  /** For L2, the squared distance to the centre. For inner products, the length of the vector. */
  readonly sizes: Float64Array
}

interface Round extends CodesBuild {
  /** Shared between threads. */
  readonly centres: Float32Array
  readonly sample: Assignment | null
  readonly number: number
}

const samplePerList = 40
const rounds = 6
/** A vector does not move its centre if its squared distance is so many times that within which nine tenths are. */
const outlierFactor = 16
/** Tasks pause after about so many bytes of vectors. */
const stepBytes = 64 * 1024

/** Writes the codes of the centres into the index, whose own centre is set, and returns them one after the other. */
export async function trainCentres(runtime: EngineRuntime, build: CodesBuild, turn: BuildTurn): Promise<Float32Array> {
  const {index, vectors, shape} = build
  const centres = new Float32Array(
    new SharedArrayBuffer(index.lists * index.dimension * Float32Array.BYTES_PER_ELEMENT),
  )
  const items = Math.min(index.rows, samplePerList * (index.lists - 1))
  const expectedMicros = items * (readMicros(vectors) + 2 * scoreMicros(vectors, shape))
  for (let number = 0; number <= rounds; number++) {
    const sample = number === 0 ? null : await assignLists(runtime, build, items, turn)
    await runtime.build(moveTask, {centres, sample, number, ...build}, {expectedMicros, ...turn})
  }
  return centres
}

/** Finds the nearest centre for a sample of so many rows, which may be all. */
export async function assignLists(
  runtime: EngineRuntime,
  build: CodesBuild,
  items: number,
  turn: BuildTurn,
): Promise<Assignment> {
  const assignment = {
    lists: new Uint32Array(new SharedArrayBuffer(items * Uint32Array.BYTES_PER_ELEMENT)),
    sizes: new Float64Array(new SharedArrayBuffer(items * Float64Array.BYTES_PER_ELEMENT)),
  }
  await buildInSlices(
    runtime,
    assignTask,
    {assignment, ...build},
    {from: 0, to: items, itemMicros: assignMicros(build)},
    turn,
  )
  return assignment
}

function assignMicros({index: {dimension, lists}}: CodesBuild): number {
  return 2 + paddedDimension(dimension) / 100 + lists * (screenMicros(dimension) + codeMicros(dimension) / 4)
}

/** A sample has one row from each of `items` equal parts of the segment, so it is fair to sorted and to periodic input. */
function sampledRow(item: number, items: number, rows: number): number {
  const from = Math.floor((item * rows) / items)
  return from + (hashOf(item) % (Math.floor(((item + 1) * rows) / items) - from))
}

function hashOf(value: number): number {
  const mixed = Math.imul(value + 1, 0x9e3779b1)
  return Math.imul(mixed ^ (mixed >>> 15), 0x85ebca6b) >>> 8
}

const assignTask: Task<Slice & {readonly input: CodesBuild & {readonly assignment: Assignment}}, void> = {
  name: 'vectors.assign-lists',
  async run({from, to, input}, thread) {
    const {index, vectors, shape, assignment} = input
    const scratch = scratchOf(thread.attach(index.region))
    const {kernels, distances} = scratch
    const codes = centreCodes(index)
    const bytes = storedVectorBytes(shape)
    const items = assignment.lists.length
    const step = items < index.rows ? 1 : Math.ceil(Math.min(stepBytes / bytes, 1_000 / assignMicros(input)))
    for (let first = from; first < to; first += step) {
      const count = Math.min(step, to - first)
      const row = sampledRow(first, items, index.rows)
      readVectors(thread.disk, vectors, shape, row, scratch.vectors.subarray(0, count * bytes))
      useCodesOf(scratch, codes)
      for (let at = 0; at < count; at++) {
        const vector = scratch.vectors.byteOffset + at * bytes
        kernels.useQuery(vector)
        assignment.lists[first + at] = homeList(scratch, index)
        if (index.isInnerProduct) kernels.innerProducts(vector, vector, 1, index.dimension, distances.byteOffset)
        const size = distances[0] ?? 0
        assignment.sizes[first + at] = index.isInnerProduct ? Math.sqrt(size) : Math.max(0, size)
      }
      if (step > 1 || first % 32 === 0) await thread.pause()
    }
  },
}

/** Moves each centre to the mean of its part of the sample. One without any, as all are at first, begins at some row. */
const moveTask: Task<Round, void> = {
  name: 'vectors.move-centres',
  async run(round, thread) {
    const {index, vectors, shape, centres} = round
    const {dimension} = index
    const {sums, counts} = await sumsOfLists(round, thread)
    const scratch = scratchOf(thread.attach(index.region))
    const bytes = scratch.vectors.subarray(0, storedVectorBytes(shape))
    const vector = new Float32Array(scratch.buffer, bytes.byteOffset, dimension)
    const trained = index.lists - 1
    for (let list = 0; list < trained; list++) {
      const sum = sums.subarray(list * dimension, (list + 1) * dimension)
      if (counts[list] === 0) {
        const row = round.number === 0 ? sampledRow(list, trained, index.rows) : hashOf(list + round.number * trained)
        readVectors(thread.disk, vectors, shape, row % index.rows, bytes)
        sum.set(vector)
      }
      const divisor = index.isInnerProduct ? lengthOf(sum) : counts[list]
      for (let at = 0; at < dimension; at++) vector[at] = (sum[at] ?? 0) / (divisor || 1)
      centres.set(vector, list * dimension)
      useCodesOf(scratch, centreCodes(index))
      scratch.kernels.encodeRows(bytes.byteOffset, list, 1)
      if (list % 32 === 31) await thread.pause()
    }
  },
}

/** For inner products, it is the directions that are summed. */
async function sumsOfLists({index, vectors, shape, sample}: Round, thread: TaskThread) {
  const {dimension, isInnerProduct} = index
  const sums = new Float64Array(index.lists * dimension)
  const counts = new Uint32Array(index.lists)
  if (sample === null) return {sums, counts}
  const items = sample.lists.length
  const sizeMax = outlierFactor * (sample.sizes.slice().sort()[Math.floor(0.9 * items)] ?? 0)
  const vector = new Float32Array(dimension)
  const bytes = new Uint8Array(vector.buffer)
  const step = Math.ceil(stepBytes / bytes.length)
  for (let item = 0; item < items; item++) {
    const [list = 0, size = 0] = [sample.lists[item], sample.sizes[item]]
    if (isInnerProduct ? size === 0 : size > sizeMax) continue
    readVectors(thread.disk, vectors, shape, sampledRow(item, items, index.rows), bytes)
    addScaled(sums, list * dimension, vector, isInnerProduct ? 1 / size : 1)
    counts[list] = (counts[list] ?? 0) + 1
    if (item % step === 0) await thread.pause()
  }
  return {sums, counts}
}

function addScaled(sums: Float64Array, first: number, vector: Float32Array, factor: number): void {
  for (let at = 0; at < vector.length; at++) sums[first + at] = (sums[first + at] ?? 0) + factor * (vector[at] ?? 0)
}

export const trainingTasks = [assignTask, moveTask]
