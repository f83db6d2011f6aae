/**
 * Programs that were written against a released version keep working: commands, flags, arguments, log events and the exported
 * names of the library stay. `released-interface.json` lists them; `GOLDEN=write` brings it up to date for a release.
 */
import {readdir, readFile, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {expect, test} from 'vitest'
import type {Manifest} from '../../src/cli/manifest.js'

interface Interface {
  readonly commands: Readonly<Record<string, {readonly flags: readonly string[]; readonly args: readonly string[]}>>
  readonly exports: readonly string[]
  readonly logEvents: readonly string[]
}

const root = join(import.meta.dirname, '..', '..')
const released = join(import.meta.dirname, 'released-interface.json')
const read = (path: string) => readFile(join(root, path), 'utf8')
const namesIn = (value: object | undefined) => Object.keys(value ?? {}).toSorted()

async function currentInterface(): Promise<Interface> {
  const {commands} = JSON.parse(await read('dist/manifest.json')) as Manifest
  const exported = [...(await read('src/index.ts')).matchAll(/^export (?:type |const )?\{([^}]*)\}/gm)]
  const names = exported
    .flatMap(([, list = '']) => list.split(','))
    .map((name) => name.trim().replace(/^.* /, ''))
    .filter(Boolean)
  const files = await readdir(join(root, 'src'), {recursive: true})
  const texts = await Promise.all(files.filter((file) => file.endsWith('.ts')).map((file) => read(join('src', file))))
  const events = texts.flatMap((text) => [...text.matchAll(/\.(?:debug|info|warn|error)\('([a-z\d.-]+)'/g)])
  return {
    commands: Object.fromEntries(
      Object.values(commands).flatMap(({id, hiddenAliases = [], flags, args}) =>
        [id, ...hiddenAliases].map((name) => [name, {flags: namesIn(flags), args: namesIn(args)}]),
      ),
    ),
    exports: names.toSorted(),
    logEvents: [...new Set(events.map(([, name = '']) => name))].toSorted(),
  }
}

test('everything that a released version offered to programs is still there', async () => {
  const current = await currentInterface()
  if (process.env.GOLDEN === 'write') await writeFile(released, `${JSON.stringify(current, null, 2)}\n`)
  const {commands, exports, logEvents} = JSON.parse(await readFile(released, 'utf8')) as Interface
  for (const [id, {flags, args}] of Object.entries(commands)) {
    expect(current.commands[id]?.flags, `flags of ${id}`).toEqual(expect.arrayContaining([...flags]))
    // A program gives arguments by their place, not by their name.
    expect(current.commands[id]?.args.length, `arguments of ${id}`).toBeGreaterThanOrEqual(args.length)
  }
  expect(current.exports).toEqual(expect.arrayContaining([...exports]))
  expect(current.logEvents).toEqual(expect.arrayContaining([...logEvents]))
})
