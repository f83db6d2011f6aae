import {createHash} from 'node:crypto'
import type {Config} from './config.js'
import type {ConfigKey} from './key.js'
import {type SectionName, schema} from './schema.js'

export interface ValueInForce {
  /** The value as `config show` prints it. */
  readonly key: string
  /** For a secret this is a digest, which is enough to tell whether two nodes have the same one. */
  readonly value: unknown
  readonly isSecret: boolean
}

/** Returns every value that is in force, whichever file or flag it comes from. */
export function valuesInForce(config: Config): ValueInForce[] {
  return (Object.keys(schema) as SectionName[]).flatMap((name) => {
    const section = config[name]
    if (Array.isArray(section)) return section.flatMap((each, at) => sectionValues(name, `${name}[${at}]`, each))
    return section === null ? [] : sectionValues(name, name, section)
  })
}

function sectionValues(name: SectionName, path: string, section: object): ValueInForce[] {
  const rows: Readonly<Record<string, ConfigKey<unknown>>> = schema[name]
  return Object.entries(rows).map(([key, {isSecret}]) => {
    const value: unknown = Reflect.get(section, key) ?? null
    return {key: `${path}.${key}`, value: isSecret ? digestOf(value) : value, isSecret}
  })
}

function digestOf(secret: unknown): string {
  if (secret === null || String(secret) === '') return ''
  return createHash('sha256').update(String(secret)).digest('hex')
}
