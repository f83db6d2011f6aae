/**
 * Returns the arguments of the first help example of every command in the manifest. A new command is included
 * automatically.
 */
import {readFileSync} from 'node:fs'

interface Manifest {
  readonly commands: Readonly<
    Record<string, {readonly examples?: readonly string[]; readonly hiddenAliases?: readonly string[]}>
  >
}

/**
 * By command, such as `partitions:list`. Shell pipes and redirections are left out, and so are flags that decide how
 * long a command runs. A hidden alias gets the arguments of its command.
 */
export function exampleLines(): ReadonlyMap<string, readonly string[]> {
  const path = new URL('../../dist/manifest.json', import.meta.url)
  const {commands} = JSON.parse(readFileSync(path, 'utf8')) as Manifest
  const lines = new Map<string, readonly string[]>()
  for (const [id, {examples, hiddenAliases = []}] of Object.entries(commands)) {
    const words = wordsOf(examples?.[0] ?? '')
    lines.set(id, words)
    for (const alias of hiddenAliases) lines.set(alias, [...alias.split(':'), ...words.slice(id.split(':').length)])
  }
  return lines
}

function wordsOf(example: string): string[] {
  const line = example.replace('vearchctl ', '').replace(/ [|>].*$| --timeout \S+| --watch\b| --yes\b/g, '')
  const words = line.matchAll(/'([^']*)'|"([^"]*)"|(\S+)/g)
  return [...words].map(([, single, double, bare]) => single ?? double ?? bare ?? '')
}
