/** That the command lines in the pages and on the web page, also those that no test runs, name commands and flags that exist. */
import {readdirSync, readFileSync} from 'node:fs'
import {expect, test} from 'vitest'
import {understand} from '../../src/cli/command-line.js'
import type {Manifest} from '../../src/cli/manifest.js'

const manifest = JSON.parse(readFileSync('dist/manifest.json', 'utf8')) as Manifest
const ids = Object.keys(manifest.commands)
const pages = [
  'README.md',
  'SECURITY.md',
  ...readdirSync('docs').flatMap((name) => (name.endsWith('.md') ? `docs/${name}` : [])),
]

/** The words of a line that name no command, and the flags that its command lacks. */
function unknownIn(line: string): string[] {
  const words = line.split(/\s+/)
  const meaning = understand(words, {commands: new Set(ids), suggestions: ids})
  if (meaning.type !== 'command') return meaning.type === 'help' ? [] : [line]
  const flags = {...manifest.flags, ...manifest.commands[meaning.id]?.flags}
  const names = words.flatMap((word) => /^--([\w-]+)/.exec(word)?.[1] ?? [])
  return names.filter((name) => !(name in flags || name.replace(/^no-/, '') in flags)).map((name) => `${line}: ${name}`)
}

test.each(pages)('%s', (page) => {
  const lines = readFileSync(page, 'utf8').matchAll(/(?<=`|^|\$ |npx |^ +)vearchctl ([a-z][^`#|&;)\n]*)/gm)
  expect([...lines].flatMap(([, line = '']) => unknownIn(line.trim()))).toEqual([])
})

test('the web page', () => {
  const files = readdirSync('ui', {recursive: true, encoding: 'utf8'}).filter((name) => name.endsWith('.tsx'))
  const source = files.map((name) => readFileSync(`ui/${name}`, 'utf8')).join('\n')
  const lines = [...source.matchAll(/(?<=[`'"])vearchctl ([a-z][^`'"]*)/g)].map(([, line = '']) => line)
  expect(lines.length).toBeGreaterThan(3)
  expect(lines.flatMap(unknownIn)).toEqual([])
})

test('a wrong command or flag is found', () => {
  expect(['node lst', 'node list --nod 1', 'node list --json'].flatMap(unknownIn)).toEqual([
    'node lst',
    'node list --nod 1: nod',
  ])
})
