/**
 * The keys of the configuration file as tables of Markdown, from the schema: what is documented is what is read. The rest of
 * `docs/configuration-keys.md` is written by hand and stays as it is.
 */
import type {ConfigKey} from '../../src/config/key.js'
import {deadAnywhere, deadKeys, type SectionName, schema} from '../../src/config/schema.js'
import {markdownRows, withGenerated} from './markdown-rows.js'

/** The page with its generated parts as they ought to be. Throws if it has no place for one of them. */
export function withConfigurationKeys(page: string): string {
  return withGenerated(withGenerated(page, 'keys', keySections()), 'old keys', oldKeys())
}

function keySections(): string {
  const names = Object.keys(schema) as SectionName[]
  return names
    .map((name) => {
      const rows = Object.entries(schema[name]) as [string, ConfigKey<unknown>][]
      const header = name === 'masters' ? '[[masters]]' : `[${name}]`
      const lines = rows.map(([key, {fallback, expects, note}]) => [
        `\`${key}\``,
        fallback === undefined ? 'required' : `\`${JSON.stringify(fallback)}\``,
        expects.startsWith('one of') ? `${sentence(note)} ${sentence(expects)}` : sentence(note),
      ])
      return `### ${header}\n\n${markdownRows(['key', 'default', 'meaning'], lines)}`
    })
    .join('\n\n')
}

function oldKeys(): string {
  const list = (keys: object) =>
    Object.keys(keys)
      .map((key) => `\`${key}\``)
      .join(', ')
  const tables = Object.entries(deadKeys).map(([section, keys]) => `- in \`[${section}]\`: ${list(keys)}`)
  return [...tables, `- in any table: ${list(deadAnywhere)}`].join('\n')
}

/** Notes begin in lower case and end without a stop, because they stand within other sentences, too. */
function sentence(note: string): string {
  const text = marked(note)
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`
}

/** Names of keys, tables and variables as code. */
function marked(text: string): string {
  return text.replace(/\[[a-z]+\]|\b\w+_\w+\b(?: = true)?|\b(?:true|false)(?=:)|(?<= )\*(?= )/g, '`$&`')
}
