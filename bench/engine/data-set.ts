/**
 * The vectors that are loaded and searched. A data set is three files, with the vectors in random order:
 *
 *     NAME.json        {"n": rows, "dim": dimensions, "metric": "l2", or "cosine" for vectors of length 1}
 *     NAME.base.f32    n x dim floats, little-endian
 *     NAME.query.f32   further vectors, which are not among those
 *
 * `embeddings.py` makes the real ones. `points-128` is made here.
 */
import {existsSync} from 'node:fs'
import {mkdir, readFile, rename, writeFile} from 'node:fs/promises'
import {dirname, join} from 'node:path'
import {SeededRandom} from '../../test/harness/random.js'
import {Points, dimension as pointDimension} from '../vectors.js'
import {progress, type Settings} from './settings.js'

export interface DataSet {
  /** With the number of documents; equal names mean equal vectors. */
  readonly name: string
  /** The path of its files without their endings. */
  readonly prefix: string
  readonly documents: number
  readonly dimension: number
  /** Whether the vectors have length 1. They are then compared by their inner product, and otherwise by L2. */
  readonly isEmbedding: boolean
  readonly queries: readonly Float32Array[]
  vector(row: number): Float32Array
}

const points = {name: 'points-128', n: 100_000, queries: 1_000}

/** The chosen sets that exist, each cut to the chosen number of documents. There is at least one. */
export async function dataSets({folder, sets, documents}: Settings): Promise<[DataSet, ...DataSet[]]> {
  const found: DataSet[] = []
  for (const name of sets) {
    const prefix = join(folder, name)
    if (name === points.name && !existsSync(`${prefix}.json`)) await writePoints(prefix)
    if (existsSync(`${prefix}.json`)) found.push(await readDataSet(prefix, documents))
    else progress(`${folder} has no ${name}: bench/engine/embeddings.py makes it, and BENCH_DATA names the folder`)
  }
  const [first, ...others] = found
  if (first === undefined) throw new Error(`none of the data sets ${sets.join(', ')} exists`)
  return [first, ...others]
}

export async function readDataSet(prefix: string, documentsMax: number | null): Promise<DataSet> {
  const {n, dim, metric} = JSON.parse(await readFile(`${prefix}.json`, 'utf8'))
  const [base, queries] = [await floatsIn(`${prefix}.base.f32`), await floatsIn(`${prefix}.query.f32`)]
  const documents = Math.min(n, documentsMax ?? n)
  return {
    name: `${prefix.slice(dirname(prefix).length + 1)}-${documents}`,
    prefix,
    documents,
    dimension: dim,
    isEmbedding: metric === 'cosine',
    queries: Array.from({length: queries.length / dim}, (_, row) => queries.subarray(row * dim, (row + 1) * dim)),
    vector: (row) => base.subarray(row * dim, (row + 1) * dim),
  }
}

/**
 * A set of any size, in which each vector is the sum of two of the given set, scaled to length 1. So are the queries. It
 * has no files, and its rows do not depend on its size: `vector` also gives those after the last.
 */
export function sumsOf(set: DataSet, documents: number): DataSet {
  const sum = (a: Float32Array, b: Float32Array) => {
    const vector = new Float32Array(a.length)
    for (let at = 0; at < a.length; at++) vector[at] = (a[at] as number) + (b[at] as number)
    const length = Math.sqrt(innerProduct(vector, vector))
    for (let at = 0; at < a.length; at++) vector[at] = (vector[at] as number) / length
    return vector
  }
  return {
    ...set,
    name: `${set.name}-sums-${documents}`,
    documents,
    isEmbedding: true,
    queries: set.queries.map((query, at) => sum(query, set.queries.at(at - 1) ?? query)),
    vector(row) {
      const random = new SeededRandom(Math.imul(row, 0x9e3779b1))
      return sum(set.vector(random.below(set.documents)), set.vector(random.below(set.documents)))
    },
  }
}

export function innerProduct(a: Float32Array, b: Float32Array): number {
  let sum = 0
  for (let at = 0; at < a.length; at++) sum += (a[at] as number) * (b[at] as number)
  return sum
}

/** Returns the integers in the file, which `make` computes if it does not exist. */
export async function cachedIntegers(path: string, make: () => Int32Array): Promise<Int32Array> {
  if (!existsSync(path)) {
    await mkdir(dirname(path), {recursive: true})
    await writeFile(`${path}.${process.pid}`, make())
    await rename(`${path}.${process.pid}`, path)
  }
  const bytes = await readFile(path)
  return new Int32Array(bytes.buffer, bytes.byteOffset, bytes.length / 4)
}

/** The path of something that was computed from the set, and may be deleted at any time between runs. */
export function cachePath(set: DataSet, name: string): string {
  return join(dirname(set.prefix), 'cache', set.name, name)
}

async function floatsIn(path: string): Promise<Float32Array> {
  const bytes = await readFile(path)
  return new Float32Array(bytes.buffer, bytes.byteOffset, bytes.length / 4)
}

async function writePoints(prefix: string): Promise<void> {
  const drawn = (seed: number, count: number) => {
    const [source, all] = [new Points(seed), new Float32Array(count * pointDimension)]
    for (let row = 0; row < count; row++) all.set(source.next(), row * pointDimension)
    return all
  }
  await mkdir(dirname(prefix), {recursive: true})
  await writeFile(`${prefix}.base.f32`, drawn(2, points.n))
  await writeFile(`${prefix}.query.f32`, drawn(3, points.queries))
  await writeFile(`${prefix}.json`, JSON.stringify({n: points.n, dim: pointDimension, metric: 'l2'}))
}
