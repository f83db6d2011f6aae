import type {ConfigKey, RoleName} from './key.js'
import {type SectionName, schema} from './schema.js'

/** Optional sections. Their keys are commented out. */
const optional: readonly SectionName[] = ['etcd', 'tracer', 'tls']

/**
 * Returns a configuration file for one role or for all, with every key that is read and its meaning. Keys that have a default
 * are commented out; required keys are left to be filled in.
 */
export function configTemplate(role: RoleName | null): string {
  const sections = (Object.keys(schema) as SectionName[]).map((name) => sectionText(name, role))
  return sections.filter((text) => text !== '').join('\n')
}

function sectionText(name: SectionName, role: RoleName | null): string {
  const rows = Object.entries(schema[name]) as [string, ConfigKey<unknown>][]
  const used = rows.filter(([, {usedBy}]) => role === null || usedBy.includes(role))
  if (used.length === 0) return ''
  const header = name === 'masters' ? '[[masters]]' : `[${name}]`
  const isOptional = optional.includes(name)
  const lines = used.flatMap(([key, row]) => [`# ${row.note}`, keyLine(key, row, isOptional)])
  return `${isOptional ? '# ' : ''}${header}\n${lines.join('\n')}\n`
}

function keyLine(key: string, {fallback, expects, standIn}: ConfigKey<unknown>, isOptional: boolean): string {
  if (fallback !== undefined && fallback !== '') return `# ${key} = ${literal(fallback)}`
  // The signkey is required unless passwords are turned off.
  if ((fallback === '' && key !== 'signkey') || isOptional) return `# ${key} = ${literal(standIn)}  # ${expects}`
  return `${key} = ${literal(standIn)}  # ${expects}`
}

function literal(value: unknown): string {
  return Array.isArray(value) ? `[${value.map(literal).join(', ')}]` : JSON.stringify(value)
}
