import {sentence, type Text} from '../entity/sentence.js'
import {shellWord} from '../entity/shell-word.js'
import {CodedError} from '../errors/coded-error.js'
import type {Config} from './config.js'

export interface ConfigFinding {
  /** `error`: the file cannot be used. `warning`: it may not do what its author expects. `note`: for information. */
  readonly severity: 'error' | 'warning' | 'note'
  /** The key's path in the file, for example `masters[0].api_port`; empty if the finding concerns the whole file. */
  readonly key: string
  readonly line: number | null
  readonly text: Text
  /** What to do. */
  readonly hint: Text
}

/** A finding as programs get it. */
export interface EnglishFinding extends ConfigFinding {
  readonly text: string
  readonly hint: string
}

export function englishFinding(finding: ConfigFinding): EnglishFinding {
  return {...finding, text: String(finding.text), hint: String(finding.hint)}
}

export type Origin =
  | {readonly from: 'file'; readonly line: number | null}
  /** `why` is the meaning of the key, or what the value was derived from. */
  | {readonly from: 'default' | 'derived'; readonly why: string}

export interface ConfigValue {
  readonly key: string
  readonly value: unknown
  readonly origin: Origin
  readonly isPort: boolean
  readonly isSecret: boolean
}

/** The result of reading one configuration file. */
export interface LoadedConfig {
  readonly path: string
  /** Null if any finding has severity `error`. */
  readonly config: Config | null
  /** Every value in force, in the order of the schema. */
  readonly values: readonly ConfigValue[]
  /** Ordered by line. */
  readonly findings: readonly ConfigFinding[]
}

/** Returns the configuration, or throws CONFIG_ERROR with all faults of the file. */
export function requireConfig(loaded: LoadedConfig): Config {
  if (loaded.config !== null) return loaded.config
  const faults = loaded.findings.filter(({severity}) => severity === 'error')
  const lines = faults.map((fault) => `\n  ${describeFinding(fault)}`)
  const count = faults.length === 1 ? '1 error' : `${faults.length} errors`
  throw new CodedError('CONFIG_ERROR', `${loaded.path} has ${count}:${lines.join('')}`, {
    hint: sentence`to check the file again: vearchctl config lint ${shellWord(loaded.path)}`,
    facts: {path: loaded.path, faults: faults.map(englishFinding)},
  })
}

export function describeFinding({key, line, text, hint}: ConfigFinding): string {
  const place = line === null ? '' : `line ${line}: `
  const subject = key === '' ? '' : `${key}: `
  return `${place}${subject}${text}; ${hint}`
}
