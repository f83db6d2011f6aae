/** Binary vectors. Their index is a resident copy of them, and a search compares every accepted one, so its hits are exact. */

import type {EngineRuntime, Task} from '../runtime/runtime.js'
import type {Steps} from '../runtime/steps.js'
import type {CodesBuild} from './build-codes.js'
import type {IndexedPart, QuerySearch} from './query-search.js'
import {RowCursor} from './scans.js'
import {scratchOf} from './scratch.js'
import {scoreMicros} from './search-costs.js'
import {type BuildTurn, buildInSlices, type Slice} from './slices.js'
import {readVectors} from './stored-vectors.js'

/** Batches grow between these sizes, because the first rows set the limit that lets the kernel drop the later ones. */
const batchRowsMin = 64
const batchRowsMax = 4_096

/** The comparison of one resident vector of so many bytes. */
export function bitsMicros(bytes: number): number {
  return 0.002 + bytes / 10_000
}

export function* scanBits(search: QuerySearch, part: number, {index, accepted}: IndexedPart): Steps {
  const {shortlist} = search
  const bytes = index.dimension
  const scratch = scratchOf(search.thread.attach(index.region))
  const {kernels, query, rows, distances} = scratch
  const cursor = new RowCursor(index.rows, accepted?.bitmap ?? null)
  for (let batchRows = batchRowsMin; !cursor.isDone; batchRows = Math.min(2 * batchRows, batchRowsMax)) {
    search.putQuery(scratch)
    const count = cursor.fill(rows, batchRows)
    const [from, to] = [rows.byteOffset, distances.byteOffset]
    const kept = kernels.screenByBits(query.byteOffset, index.at.bits, bytes, from, count, shortlist.limit, to)
    for (let at = 0; at < kept; at++) shortlist.add(part, rows[at] ?? 0, distances[at] ?? 0)
    if (search.spend(count * bitsMicros(bytes) + kept / 10)) yield
  }
}

export function copyBits(runtime: EngineRuntime, build: CodesBuild, turn: BuildTurn): Promise<void> {
  const itemMicros = scoreMicros(build.vectors, build.shape)
  return buildInSlices(runtime, copyBitsTask, build, {from: 0, to: build.index.rows, itemMicros}, turn)
}

export const copyBitsTask: Task<Slice & {readonly input: CodesBuild}, void> = {
  name: 'vectors.copy-bits',
  async run({from, to, input: {index, vectors, shape}}, thread) {
    const length = index.dimension
    const step = Math.ceil((1024 * 1024) / length)
    const {buffer} = thread.attach(index.region)
    for (let row = from; row < to; row += step) {
      const target = new Uint8Array(buffer, index.at.bits + row * length, Math.min(step, to - row) * length)
      readVectors(thread.disk, vectors, shape, row, target)
      await thread.pause()
    }
  },
}
