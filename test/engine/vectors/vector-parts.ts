/** Parts for `nearestRows` with real files, and the hits that it should find in them. */
import {addRow, emptyBitmap, hasRow, type RowSet, rowSetOf} from '../../../src/engine/bitmap.js'
import {BlockFile} from '../../../src/engine/files/block-file.js'
import {writeBlockFile} from '../../../src/engine/files/block-file-writer.js'
import {bytesOfArray} from '../../../src/engine/files/block-format.js'
import type {EngineRuntime} from '../../../src/engine/runtime/runtime.js'
import {buildVectorIndex, type VectorIndexBuild} from '../../../src/engine/vectors/build-vector-index.js'
import {type FoundRow, type NearestSearch, nearestRows, type VectorPart} from '../../../src/engine/vectors/nearest.js'
import {vectorBlockBytes} from '../../../src/engine/vectors/stored-vectors.js'
import type {VectorField} from '../../../src/engine/vectors/vector-field.js'
import {VectorIndex} from '../../../src/engine/vectors/vector-index.js'
import {systemClock} from '../../../src/env/clock.js'
import {systemDisk} from '../../../src/env/disk.js'
import {inlineRuntime} from '../../harness/inline-runtime.js'
import type {SeededRandom} from '../../harness/random.js'

export type PartKind = 'tail' | 'no index' | 'codes' | 'graph'

export interface TestPart extends VectorPart {
  readonly values: readonly Float32Array[]
}

export const times = <T>(count: number, make: (at: number) => T) => Array.from({length: count}, (_, at) => make(at))

export function graphField(length: number, metric: VectorField['metric'], links = 32): VectorField {
  const structure = {kind: 'GRAPH', links, efConstruction: 100} as const
  return {name: 'v', length, metric, isNormalised: false, type: 'HNSW', params: {}, structure}
}

export class PartMaker {
  readonly #files: BlockFile[] = []
  readonly #indexes: VectorIndex[] = []
  #names = 0

  constructor(
    readonly folder: string,
    readonly runtime: EngineRuntime = inlineRuntime({disk: systemDisk, clock: systemClock}),
  ) {}

  async part(
    field: VectorField,
    values: readonly Float32Array[],
    kind: PartKind,
    base: VectorIndexBuild['base'] = null,
  ): Promise<TestPart> {
    const rows = values.length
    const all = new Float32Array(new SharedArrayBuffer(4 * rows * field.length))
    for (const [row, vector] of values.entries()) all.set(vector, row * field.length)
    const part = {values, index: null, accepted: null}
    if (kind === 'tail') return {...part, vectors: {rows, memory: bytesOfArray(all)}}
    const segment = await this.file((writer) => writer.section('vectors', all, vectorBlockBytes(field)))
    const vectors = {rows, section: segment.section('vectors')}
    if (kind === 'no index') return {...part, vectors}
    const build = {
      folder: this.folder,
      name: `${this.#names++}.vectors`,
      field,
      vectors,
      isFull: kind === 'graph',
      base,
    }
    const summary = await buildVectorIndex(this.runtime, build, {caller: {aborted: false}, isUrgent: false})
    return {...part, vectors, index: await this.index(await this.#open(summary))}
  }

  async file(fill: Parameters<typeof writeBlockFile>[2]): Promise<BlockFile> {
    return this.#open(await writeBlockFile(systemDisk, `${this.folder}/${this.#names++}`, fill))
  }

  /** The file from which the part's index was loaded. */
  indexFile({index}: VectorPart): BlockFile {
    const file = this.#files.find(({path}) => path === index?.path)
    if (file === undefined) throw new Error('the part has no index')
    return file
  }

  async index(file: BlockFile): Promise<VectorIndex> {
    const index = await VectorIndex.open(this.runtime, file)
    this.#indexes.push(index)
    return index
  }

  /** Searches for one query; by default for ten hits. They are sorted as by `exactHits`. */
  async search(
    field: VectorField,
    parts: readonly VectorPart[],
    query: Float32Array,
    search: Partial<NearestSearch> = {},
  ): Promise<FoundRow[]> {
    const whole = {queries: [query], topK: 10, exact: false, params: {}, ...search}
    const [hits = []] = await nearestRows(this.runtime, field, parts, whole)
    return bestFirst(field, hits).slice(0, whole.topK)
  }

  async close(): Promise<void> {
    for (const index of this.#indexes.splice(0)) index.release()
    for (const file of this.#files.splice(0)) await file.close()
  }

  async #open(summary: BlockFile['summary']): Promise<BlockFile> {
    const file = await BlockFile.open(systemDisk, this.folder, summary)
    this.#files.push(file)
    return file
  }
}

export function accepting(part: TestPart, isAccepted: (row: number) => boolean): TestPart & {accepted: RowSet} {
  const bitmap = emptyBitmap(part.values.length)
  for (let row = 0; row < part.values.length; row++) if (isAccepted(row)) addRow(bitmap, row)
  return {...part, accepted: rowSetOf(bitmap)}
}

export function plainScore({metric}: VectorField, a: Float32Array, b: Float32Array): number {
  let sum = 0
  for (let at = 0; at < a.length; at++) {
    const left = a[at] ?? 0
    const right = b[at] ?? 0
    sum += metric === 'L2' ? (left - right) * (left - right) : left * right
  }
  return Math.abs(sum) > 1e-37 && Math.abs(sum) < 1e38 ? Math.fround(sum) : sum
}

export function exactHits(
  field: VectorField,
  parts: readonly TestPart[],
  query: Float32Array,
  {topK = 10, minScore = -Infinity, maxScore = Infinity}: Partial<NearestSearch> = {},
): FoundRow[] {
  const hits: FoundRow[] = []
  for (const [part, {values, accepted}] of parts.entries()) {
    for (const [row, vector] of values.entries()) {
      if (accepted !== null && !hasRow(accepted.bitmap, row)) continue
      const score = plainScore(field, query, vector)
      if (score >= minScore && score <= maxScore) hits.push({part, row, score})
    }
  }
  return bestFirst(field, hits).slice(0, topK)
}

function bestFirst({metric}: VectorField, hits: readonly FoundRow[]): FoundRow[] {
  const sign = metric === 'L2' ? 1 : -1
  return hits.toSorted((a, b) => sign * (a.score - b.score) || a.part - b.part || a.row - b.row)
}

/** Returns a source of vectors around some centres, as embeddings of topics are. */
export function topics(random: SeededRandom, dimension: number, count = 20): (topic?: number) => Float32Array {
  const centres = Array.from({length: count}, () => random.vector(dimension))
  return (topic = random.below(count)) => {
    const vector = new Float32Array(centres[topic] ?? [])
    for (let at = 0; at < dimension; at++) vector[at] = (vector[at] ?? 0) + 2 * random.next() - 1
    return vector
  }
}
