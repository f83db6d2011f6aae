/**
 * An engine that is compared, in a process of its own, so that the processor time of all its threads is its own.
 * `node-contender.ts` and `python-contender.py` are the other side. They talk in lines of JSON:
 *
 *     argument: ContenderSetup    it loads the documents, or opens what it has built before, and answers {"loadSeconds"}
 *     SearchRun                   it searches one query after the other, and answers a SearchResult
 *     end of input                it closes its files
 *
 * What a peer has built is kept in the cache of the data set. This build's engine is loaded anew in every run.
 */
import {type ChildProcessByStdio, spawn, spawnSync} from 'node:child_process'
import {once} from 'node:events'
import {existsSync} from 'node:fs'
import {cp, mkdtemp, rename, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join, resolve} from 'node:path'
import {createInterface} from 'node:readline'
import type {Readable, Writable} from 'node:stream'
import {fileURLToPath} from 'node:url'
import {cachePath, type DataSet} from './data-set.js'
import {type RankField, type RankRange, rankPath, rankValues} from './rank-filters.js'
import {topK} from './recall.js'
import {progress, type Settings} from './settings.js'

export interface ContenderSetup {
  readonly name: string
  readonly prefix: string
  readonly documents: number
  readonly rankPaths: Readonly<Record<RankField, string>>
  readonly links: number
  readonly efConstruction: number
  readonly topK: number
  /** It exists if the documents were loaded before. */
  readonly directory: string
}

export interface SearchRun {
  readonly effort: number
  readonly searches: readonly {readonly query: number; readonly range: RankRange | null}[]
}

export interface SearchResult {
  /** Processor time of all threads, for all searches. */
  readonly micros: number
  readonly rows: readonly (readonly number[])[]
}

export interface ContenderKind {
  readonly name: string
  readonly command: readonly [string, ...string[]]
  readonly hasFilters: boolean
}

export const ownName = 'own'
const efConstruction = 100

/** The chosen contenders that this machine has, with this build's engine first. */
export function contenderKinds({python, contenders}: Settings): ContenderKind[] {
  const here = (path: string) => fileURLToPath(new URL(path, import.meta.url))
  const inNode = [process.execPath, ...process.execArgv, here('node-contender.js')] as const
  const inPython = [python, here('../../../bench/engine/python-contender.py')] as const
  const baseline = process.env.BENCH_BASELINE
  const hasModule = (module: string) => () => spawnSync(python, ['-c', `import ${module}`]).status === 0
  const all = [
    {name: ownName, command: inNode, hasFilters: true, exists: () => true},
    {name: 'zvec', command: [...inNode, resolve(baseline ?? '')], hasFilters: true, exists: () => Boolean(baseline)},
    {name: 'qdrant', command: inPython, hasFilters: true, exists: hasModule('qdrant_edge')},
    {name: 'faiss', command: inPython, hasFilters: false, exists: hasModule('faiss')},
    {name: 'symphonyqg', command: inPython, hasFilters: false, exists: hasModule('rabitqlib')},
  ] as const
  const unknown = contenders?.find((name) => !all.some((kind) => kind.name === name))
  if (unknown) throw new Error(`no contender called ${unknown}; there are ${all.map(({name}) => name).join(', ')}`)
  return all.filter(({name, exists}) => {
    if (contenders !== null && !contenders.includes(name)) return false
    if (exists()) return true
    progress(`without ${name}, which ${name === 'zvec' ? 'needs BENCH_BASELINE' : `${python} (BENCH_PYTHON) lacks`}`)
    return false
  })
}

export class Contender {
  private constructor(
    readonly kind: ContenderKind,
    /** The processor time of loading and indexing; null if that was done in an earlier run. */
    readonly loadSeconds: number | null,
    /** Where the index is cached; null for this build's engine. */
    readonly cache: string | null,
    private readonly child: Child,
    private readonly scratch: string,
  ) {}

  static async start(kind: ContenderKind, set: DataSet, links: number): Promise<Contender> {
    await rankValues(set)
    const rankPaths = {random: rankPath(set, 'random'), correlated: rankPath(set, 'correlated')}
    const {prefix, documents} = set
    const childIn = (directory: string) =>
      new Child(kind, {name: kind.name, prefix, documents, rankPaths, links, efConstruction, topK, directory})
    const cache = kind.name === ownName ? null : cachePath(set, `${kind.name}-${links}`)
    const isCached = cache !== null && existsSync(cache)
    progress(`${set.name}: ${isCached ? 'opening' : 'loading'} ${kind.name}`)
    let loadSeconds: number | null = null
    if (cache !== null && !isCached) {
      await rm(`${cache}.partial`, {recursive: true, force: true})
      const loader = childIn(`${cache}.partial`)
      loadSeconds = await loader.loadSeconds()
      await loader.end()
      await rename(`${cache}.partial`, cache)
    }
    // A peer gets a copy, so that a run which is interrupted cannot damage the cache.
    const scratch = await mkdtemp(join(tmpdir(), 'bench-contender-'))
    if (cache !== null) await cp(cache, join(scratch, 'engine'), {recursive: true})
    const child = childIn(join(scratch, 'engine'))
    const seconds = await child.loadSeconds()
    return new Contender(kind, cache === null ? seconds : loadSeconds, cache, child, scratch)
  }

  search(run: SearchRun): Promise<SearchResult> {
    return this.child.ask(run)
  }

  async stop(): Promise<void> {
    await this.child.end().finally(() => rm(this.scratch, {recursive: true, force: true}))
  }
}

class Child {
  readonly #process: ChildProcessByStdio<Writable, Readable, null>
  readonly #lines: AsyncIterator<string>
  readonly #exit: Promise<unknown[]>

  constructor(
    private readonly kind: ContenderKind,
    setup: ContenderSetup,
  ) {
    const [program, ...args] = kind.command
    this.#process = spawn(program, [...args, JSON.stringify(setup)], {stdio: ['pipe', 'pipe', 'inherit']})
    this.#lines = createInterface(this.#process.stdout)[Symbol.asyncIterator]()
    this.#exit = once(this.#process, 'exit')
  }

  async loadSeconds(): Promise<number> {
    return (await this.#answer<{loadSeconds: number}>()).loadSeconds
  }

  ask(run: SearchRun): Promise<SearchResult> {
    this.#process.stdin.write(`${JSON.stringify(run)}\n`)
    return this.#answer()
  }

  async end(): Promise<void> {
    this.#process.stdin.end()
    const [code, signal] = await this.#exit
    if (code !== 0) throw new Error(`${this.kind.name} ended with ${code ?? signal}`)
  }

  async #answer<Answer>(): Promise<Answer> {
    const {done, value} = await this.#lines.next()
    if (done) throw new Error(`${this.kind.name} ended without an answer`)
    return JSON.parse(value)
  }
}
