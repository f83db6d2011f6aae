/**
 * The contents of a file under the names of the schema, each with its line. Keys match in any case. Keys that the schema does not
 * have are kept apart and reported.
 */

import {ownField} from '../entity/json.js'
import {Sentence, sentence, type Text} from '../entity/sentence.js'
import type {ConfigFinding} from './loaded.js'
import {didYouMean} from './nearest.js'
import {deadAnywhere, deadKeys, type SectionName, schema} from './schema.js'

export type TomlSection = Readonly<Record<string, unknown>>

export interface WrittenValue {
  readonly value: unknown
  readonly line: number | null
}

export interface WrittenSection {
  /** For example `ps` or `masters[0]`. */
  readonly path: string
  readonly values: ReadonlyMap<string, WrittenValue>
}

/** A key of [global] in another table. */
export interface Misplaced extends WrittenValue {
  readonly key: string
  readonly name: 'skip_auth' | 'signkey'
}

/** A key with dashes in place of underscores. Vearch ignores it. */
export interface Dashed extends WrittenValue {
  readonly key: string
  /** The path of the key that its author had in mind. */
  readonly proper: string
}

const definedTwice = sentence`defined twice (upper and lower case are the same)`
const removeOne = sentence`remove one of the two`

export class WrittenFile {
  readonly findings: ConfigFinding[] = []
  readonly misplaced: Misplaced[] = []
  readonly dashed: Dashed[] = []
  readonly #sections: Partial<Record<SectionName, unknown>> = {}

  constructor(
    file: TomlSection,
    readonly lines: ReadonlyMap<string, number>,
  ) {
    for (const [as, value] of Object.entries(file)) {
      const name = as.toLowerCase()
      if (!isSectionName(name)) this.#setAside('', as, value, Object.keys(schema))
      else if (Object.hasOwn(this.#sections, name)) this.fault(as, definedTwice, removeOne)
      else this.#sections[name] = value
    }
  }

  /** Returns the table, or null if the file has none. */
  section(name: Exclude<SectionName, 'masters'>): WrittenSection | null {
    const value = this.#sections[name]
    if (value === undefined) return null
    if (isSection(value)) return this.#read(name, name, value)
    this.fault(name, sentence`must be a table`, sentence`write [${name}] on a line of its own`)
    return {path: name, values: new Map()}
  }

  masters(): WrittenSection[] {
    const value = this.#sections.masters
    const addOne = sentence`add a [[masters]] entry for each master`
    if (!Array.isArray(value)) {
      if (value === undefined) this.fault('masters', sentence`missing`, addOne)
      else this.fault('masters', sentence`must be a list of tables`, sentence`write [[masters]], with two brackets`)
      return []
    }
    if (value.length === 0) this.fault('masters', sentence`the list is empty`, addOne)
    return value.flatMap((element: unknown, index) => {
      const path = `masters[${index}]`
      if (isSection(element)) return [this.#read('masters', path, element)]
      this.fault(path, sentence`must be a table`, sentence`write [[masters]]`)
      return []
    })
  }

  fault(key: string, text: Text, hint: Text): void {
    this.report('error', key, text, hint)
  }

  /** The line of the key, or of its table if the key is absent. */
  lineOf(key: string): number | null {
    const section = key.slice(0, Math.max(0, key.lastIndexOf('.')))
    return this.lines.get(key.toLowerCase()) ?? this.lines.get(section.toLowerCase()) ?? null
  }

  #read(section: SectionName, path: string, content: TomlSection): WrittenSection {
    const values = new Map<string, WrittenValue>()
    for (const [as, value] of Object.entries(content)) {
      const [key, name] = [`${path}.${as}`, as.toLowerCase()]
      const underscored = name.replaceAll('-', '_')
      const line = this.lineOf(key)
      if (Object.hasOwn(schema[section], name)) {
        if (values.has(name)) this.fault(key, definedTwice, removeOne)
        else values.set(name, {value, line})
      } else if (Object.hasOwn(schema[section], underscored)) {
        this.dashed.push({key, proper: `${path}.${underscored}`, value, line})
      } else this.#setAside(path, as, value, Object.keys(schema[section]), section)
    }
    return {path, values}
  }

  /** A key that the schema does not have in this table. */
  #setAside(path: string, as: string, value: unknown, known: readonly string[], section?: SectionName): void {
    const key = path === '' ? as : `${path}.${as}`
    const name = as.toLowerCase()
    if (name === 'skip_auth' || name === 'signkey') {
      this.misplaced.push({key, name, value, line: this.lineOf(key)})
      return
    }
    // Only own properties count, because a key may be called `constructor`.
    const dead = ownField(deadAnywhere, name) ?? ownField((section && deadKeys[section]) ?? {}, name)
    if (dead !== undefined) this.report('note', key, new Sentence([dead]), sentence`you can remove it`)
    else this.report('warning', key, sentence`unknown name, ignored`, suggestion(name, known))
  }

  report(severity: ConfigFinding['severity'], key: string, text: Text, hint: Text): void {
    this.findings.push({severity, key, line: this.lineOf(key), text, hint})
  }
}

function suggestion(name: string, known: readonly string[]): Text {
  const home = Object.entries(schema).find(([, rows]) => Object.hasOwn(rows, name))
  return didYouMean(name, known) ?? (home === undefined ? sentence`remove it` : sentence`move it to [${home[0]}]`)
}

export function isSection(value: unknown): value is TomlSection {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Date)
}

function isSectionName(name: string): name is SectionName {
  return Object.hasOwn(schema, name)
}
