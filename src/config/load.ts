/**
 * Reads the text of a TOML file into the configuration that is in force.
 *
 * Pure: the caller reads the file. Never throws: every fault becomes a finding with its key, its line and what to do, and all
 * findings of a file are reported together. Files that Vearch accepts are accepted and come to the same values: keys match in any
 * case, unknown keys have no effect, and neither has a value that Vearch replaces with another one. Unlike Vearch, this is reported.
 *
 * Reading order: `schema.ts` (the keys), `toml-syntax.ts`, `written.ts` (what the file contains), this file, `ports.ts` (port
 * clashes), `lint.ts` (settings that are allowed but unwise).
 */

import {stringifyJson} from '../entity/json.js'
import {lookAlike} from '../entity/look-alike.js'
import {Sentence, sentence, type Text} from '../entity/sentence.js'
import type {Config, ConfigTable, GlobalConfig, MasterConfig} from './config.js'
import type {ConfigKey, Reading} from './key.js'
import type {ConfigFinding, ConfigValue, LoadedConfig, Origin} from './loaded.js'
import {portClashes} from './ports.js'
import {type SectionName, schema} from './schema.js'
import {tomlPlaces} from './toml-lines.js'
import {parseToml, plainToml, type TomlFault} from './toml-syntax.js'
import {WrittenFile, type WrittenSection, type WrittenValue} from './written.js'

/** With `isStrict`, a value that Vearch would replace is an error, because nobody should write one anew. */
export function loadConfig(text: string, path: string, {isStrict = false} = {}): LoadedConfig {
  const {content, fault} = parseToml(text)
  if (fault !== null) return {path, config: null, values: [], findings: [syntaxFault(fault)]}
  const loader = new Loader(new WrittenFile(content, tomlPlaces(plainToml(text)).lines), isStrict)
  const config = loader.config()
  const findings = [...loader.file.findings].sort((a, b) => (a.line ?? 0) - (b.line ?? 0))
  const isUsable = findings.every(({severity}) => severity !== 'error')
  return {path, config: isUsable ? config : null, values: [...loader.values.values()], findings}
}

function syntaxFault({line, text, hint}: TomlFault): ConfigFinding {
  const first = sentence`correct this first; the rest of the file has not been checked`
  return {severity: 'error', key: '', line, text: sentence`invalid TOML: ${text}`, hint: hint ?? first}
}

class Loader {
  /** Values by key, without the faulty ones. */
  readonly values = new Map<string, ConfigValue>()
  /** Whether the table [etcd] has an effect. */
  #usesOwnEtcd = false

  constructor(
    readonly file: WrittenFile,
    private readonly isStrict: boolean,
  ) {}

  /** The whole configuration. Stand-ins replace faulty values, so that every check can run. */
  config(): Config {
    const {file} = this
    const etcd = file.section('etcd')
    const tracer = file.section('tracer')
    const tls = file.section('tls')
    const global = this.#read('global', file.section('global'))
    this.#usesOwnEtcd = global.self_manage_etcd
    const config: Config = {
      global,
      etcd: etcd === null ? null : this.#read('etcd', etcd),
      masters: file.masters().map((section) => this.#read('masters', section)),
      router: this.#read('router', file.section('router')),
      ps: this.#read('ps', file.section('ps')),
      tracer: tracer === null ? null : this.#read('tracer', tracer),
      tls: tls === null ? null : this.#read('tls', tls),
    }
    return this.#checkTogether({
      ...config,
      global: this.#completeGlobal(config.global),
      masters: this.#completeMasters(config.masters),
    })
  }

  /** Reads one table, row by row. */
  #read<Name extends SectionName>(name: Name, section: WrittenSection | null): ConfigTable<Name> {
    const path = section?.path ?? name
    const rows: Readonly<Record<string, ConfigKey<unknown>>> = schema[name]
    return Object.fromEntries(
      Object.entries(rows).map(([key, row]) => [key, this.#value(`${path}.${key}`, row, section?.values.get(key))]),
    ) as ConfigTable<Name>
  }

  #value(key: string, row: ConfigKey<unknown>, written: WrittenValue | undefined): unknown {
    if (written === undefined) return this.#absent(key, row)
    const reading = row.read(written.value)
    if (reading === null || reading.isInstead) return this.#wrong(key, row, written.value, reading)
    if (this.#isLegible(key, written.value)) {
      return this.#keep(key, row, reading.value, {from: 'file', line: written.line})
    }
    return row.fallback ?? row.standIn
  }

  #absent(key: string, row: ConfigKey<unknown>): unknown {
    if (row.fallback !== undefined) return this.#keep(key, row, row.fallback, {from: 'default', why: row.note})
    this.file.fault(key, sentence`missing`, sentence`add it; its meaning: ${new Sentence([row.note])}`)
    return row.standIn
  }

  /** Reports a value that is not allowed, and returns the one in its place. */
  #wrong(key: string, row: ConfigKey<unknown>, value: unknown, reading: Reading<unknown> | null): unknown {
    const text = sentence`must be ${new Sentence([row.expects])}, not ${row.isSecret ? 'another type' : show(value)}`
    const hint = wayToWrite(row, value)
    if (reading === null || this.isStrict) {
      this.file.fault(key, text, hint)
      return row.fallback ?? row.standIn
    }
    // nobody is misled by a table that has no effect
    const severity = key.startsWith('etcd.') && !this.#usesOwnEtcd ? 'note' : 'warning'
    this.file.report(severity, key, sentence`${text}, so ${stringifyJson(reading.value)} is used`, hint)
    return this.#derive(key, row, reading.value, 'the value in the file is not allowed')
  }

  /** Whether the texts in a value are what its author wrote. Also reports characters that nobody can see. */
  #isLegible(key: string, value: unknown): boolean {
    const texts = [value].flat().filter((each) => typeof each === 'string')
    if (texts.some((text) => text.includes('\ufffd'))) {
      const text = sentence`contains �, which stands for letters that were lost when the file was converted`
      this.file.fault(key, text, sentence`write the value again, and save the file as UTF-8`)
      return false
    }
    const blank = [...texts.join('')].map(lookAlike).find((found) => found?.isBlank)
    if (blank) this.file.report('warning', key, sentence`contains ${blank.what}`, blank.fix)
    else if (texts.some((text) => text !== text.trim())) {
      this.file.report(
        'warning',
        key,
        sentence`begins or ends with a space, which is part of the value`,
        sentence`remove the space`,
      )
    }
    return true
  }

  #keep(key: string, row: ConfigKey<unknown>, value: unknown, origin: Origin): unknown {
    this.values.set(key, {key, value, origin, isPort: row.isPort, isSecret: row.isSecret})
    return value
  }

  #derive<T>(key: string, row: ConfigKey<T>, value: T, why: string): T {
    this.#keep(key, row, value, {from: 'derived', why})
    return value
  }

  #completeGlobal(global: GlobalConfig): GlobalConfig {
    const {log, resource_name, signkey} = schema.global
    const misplaced = this.file.misplaced.find(({name, value}) => name === 'signkey' && typeof value === 'string')
    return {
      ...global,
      log:
        global.log ||
        this.#derive('global.log', log, `${global.data[0] ?? '.'}/logs`, 'logs in the first data directory'),
      resource_name:
        global.resource_name ||
        this.#derive('global.resource_name', resource_name, 'default', 'default, because it is empty in the file'),
      signkey:
        global.signkey ||
        (misplaced === undefined
          ? ''
          : this.#derive('global.signkey', signkey, String(misplaced.value), `taken from ${misplaced.key}`)),
    }
  }

  #completeMasters(masters: readonly MasterConfig[]): MasterConfig[] {
    const names: string[] = []
    return masters.map((master, index) => {
      const key = `masters[${index}].name`
      const name =
        master.name || this.#derive(key, schema.masters.name, `m${index + 1}`, 'number of the master in the file')
      names.push(name)
      const first = names.indexOf(name)
      if (first < index) {
        this.file.fault(
          key,
          sentence`"${name}" is already the name of masters[${first}]`,
          sentence`give each master its own name`,
        )
      }
      return {...master, name}
    })
  }

  /** Checks that involve more than one key. */
  #checkTogether(config: Config): Config {
    const {global, etcd} = config
    if (global.signkey === '' && !global.skip_auth && this.values.has('global.signkey')) {
      this.file.fault(
        'global.signkey',
        sentence`missing or empty; it authenticates the nodes and is the initial password of the user root`,
        sentence`set it to a secret, or set skip_auth = true to run without authentication`,
      )
    }
    if (global.self_manage_etcd && (etcd === null || etcd.address.length === 0)) {
      this.file.fault(
        'etcd.address',
        sentence`missing, but needed for self_manage_etcd = true`,
        sentence`set it to the hosts of your etcd`,
      )
    }
    const takesSignkey = !global.self_manage_etcd && global.signkey !== ''
    if (global.support_etcd_auth && (etcd === null || etcd.user_name === '') && !takesSignkey) {
      this.file.fault(
        'etcd.user_name',
        sentence`missing, but needed for support_etcd_auth = true`,
        sentence`set user_name and password of an etcd user`,
      )
    }
    const clashes = portClashes(config.masters, [...this.values.values()], this.isStrict)
    const located = clashes.map((finding) => ({...finding, line: finding.line ?? this.file.lineOf(finding.key)}))
    this.file.findings.push(...located, ...this.#misplaced(global), ...this.#dashed())
    return config
  }

  /** Keys with a dash. That they have no effect would surprise the author unless the value is the one in force. */
  #dashed(): ConfigFinding[] {
    return this.file.dashed.map(({key, proper, value, line}) => {
      const name = proper.slice(proper.lastIndexOf('.') + 1)
      const used = this.values.get(proper)
      const inForce = used === undefined ? null : stringifyJson(used.value)
      const isHarmless = inForce === stringifyJson(value)
      if (used?.origin.from === 'default') {
        const why = `${key.slice(key.lastIndexOf('.') + 1)} in line ${line} is ignored, as in Vearch`
        this.values.set(proper, {...used, origin: {from: 'default', why}})
      }
      return {
        severity: isHarmless ? 'note' : 'warning',
        key,
        line,
        text:
          inForce === null || used?.isSecret
            ? sentence`ignored because of the dash, as in Vearch`
            : sentence`ignored because of the dash, as in Vearch; ${name} is ${inForce}`,
        hint:
          isHarmless || used?.origin.from === 'file'
            ? sentence`you can remove it`
            : sentence`to use this value, write ${name}`,
      }
    })
  }

  /** Keys of [global] that are in another table. A warning is given only if their effect would surprise the author. */
  #misplaced({skip_auth, signkey}: GlobalConfig): ConfigFinding[] {
    return this.file.misplaced.map(({key, name, value, line}) => {
      const isHarmless = value === (name === 'skip_auth' ? skip_auth : signkey)
      return {
        severity: isHarmless ? 'note' : 'warning',
        key,
        line,
        text: sentence`ignored here, because ${name} is only read from [global]`,
        hint: isHarmless
          ? sentence`you can remove it; [global] has the same value`
          : sentence`to use this value, move it to [global]`,
      }
    })
  }
}

/** What to do about a value of the wrong type. Most such values only have quotes too many or too few. */
function wayToWrite({note, isSecret, read}: ConfigKey<unknown>, value: unknown): Text {
  const isRight = (other: unknown) => {
    const reading = read(other)
    return reading !== null && reading.isInstead !== true
  }
  if (typeof value === 'string') {
    const bare = value.trim().toLowerCase()
    const meant = /^(?:true|false)$/.test(bare) ? bare === 'true' : /^[\d.-]+$/.test(bare) ? Number(bare) : null
    if (meant !== null && isRight(meant)) return sentence`write ${bare} without quotes`
    const several = value.split(',').map((each) => each.trim())
    if (isRight(several)) return sentence`write ${JSON.stringify(isSecret ? ['…'] : several)}`
  } else if (typeof value !== 'object' && isRight(String(value))) {
    return isSecret ? sentence`write it in quotes` : sentence`write "${String(value)}"`
  }
  return sentence`correct the value; its meaning: ${new Sentence([note])}`
}

function show(value: unknown): string {
  if (value instanceof Date) return value.toISOString()
  if (typeof value === 'bigint') return String(value)
  if (typeof value === 'object') return Array.isArray(value) ? 'a list' : 'a table'
  return JSON.stringify(value)
}
