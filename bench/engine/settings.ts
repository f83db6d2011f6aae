/** What the flags and the environment say about a run of `npm run bench -- engine`. */
import {homedir} from 'node:os'
import {join} from 'node:path'

export const engineFlags = {
  /** Small sizes, which show in a few minutes that everything runs. The goals are not meant for them. */
  quick: {type: 'boolean'},
  /** Instead of the size that each section chooses. */
  documents: {type: 'string'},
  queries: {type: 'string'},
  /** The number of steps of 1 %. */
  steps: {type: 'string'},
  /** `nlinks` of the graphs that are compared. */
  links: {type: 'string'},
  /** These three are lists with commas. The sections with servers take the first set. */
  sets: {type: 'string'},
  contenders: {type: 'string'},
  types: {type: 'string'},
} as const

export type EngineFlags = {
  readonly [Name in keyof typeof engineFlags]?: (Name extends 'quick' ? boolean : string) | undefined
}

export interface Settings {
  /** Holds the data sets, and in `cache` the exact neighbours and the indexes of peers. */
  readonly folder: string
  readonly python: string
  readonly sets: readonly string[]
  /** Null: all that this machine has. */
  readonly contenders: readonly string[] | null
  readonly types: readonly string[]
  /** Null: all vectors of the data set. */
  readonly documents: number | null
  /** For the sections about a large partition. */
  readonly manyDocuments: number
  readonly queries: number
  readonly steps: number
  readonly links: number | null
}

export function settingsOf(flags: EngineFlags, environment = process.env): Settings {
  const count = (name: 'documents' | 'queries' | 'steps' | 'links', quick: number | null) => {
    const text = flags[name]
    if (text === undefined) return flags.quick ? quick : null
    if (!/^[1-9]\d*$/.test(text)) throw new Error(`--${name} must be a positive integer, not ${text}`)
    return Number(text)
  }
  return {
    folder: environment.BENCH_DATA ?? join(homedir(), '.cache', 'vearchctl-bench'),
    python: environment.BENCH_PYTHON ?? 'python3',
    sets: flags.sets?.split(',') ?? ['sentences-384', 'tokens-768', 'points-128'],
    contenders: flags.contenders?.split(',') ?? null,
    types: flags.types?.split(',') ?? ['IVFPQ', 'IVFRABITQ', 'DISKANN'],
    documents: count('documents', 5_000),
    manyDocuments: count('documents', 20_000) ?? 1_000_000,
    queries: count('queries', 100) ?? 1_000,
    steps: count('steps', 3) ?? 20,
    links: count('links', null),
  }
}

/** Tells a person who waits what is being done. */
export function progress(text: string): void {
  process.stderr.write(`${new Date().toTimeString().slice(0, 8)} ${text}\n`)
}
