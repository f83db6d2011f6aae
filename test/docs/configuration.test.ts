/** That the manual has every key of the configuration file and every variable that the program reads. */
import {readdir, readFile} from 'node:fs/promises'
import {join} from 'node:path'
import {describe, expect, test} from 'vitest'
import {withConfigurationKeys} from '../../bin/manual/configuration-reference.js'
import {loadConfig} from '../../src/config/load.js'

const page = await readFile('docs/configuration-keys.md', 'utf8')
const guide = await readFile('docs/configuration.md', 'utf8')
const commands = await readFile('docs/commands.md', 'utf8')

describe('the page on configuration', () => {
  test('has the keys as the schema has them (npm run docs)', () => {
    expect(page).toBe(withConfigurationKeys(page))
  })

  test('shows files that load without a finding', () => {
    const files = [...guide.matchAll(/```toml\n(.*?)```/gs)].flatMap(([, text = '']) =>
      text.startsWith('[global]') ? [text] : [],
    )
    expect(files).toHaveLength(3)
    for (const text of files) expect(loadConfig(text, 'cluster.toml').findings).toEqual([])
  })

  test('names every variable of the environment', async () => {
    const names = await Promise.all(['src', 'commands'].map((folder) => variablesIn(folder)))
    const internal = new Set(['VEARCHCTL_READY_FD', 'VEARCHCTL_PROCESS', 'VEARCHCTL_DETACHED', 'VEARCHCTL_START_CHECK'])
    const isNamed = (name: string) => [page, commands].some((text) => text.includes(`\`${name}\``))
    expect([...new Set(names.flat())].filter((name) => !internal.has(name) && !isNamed(name))).toEqual([])
  })
})

async function variablesIn(folder: string): Promise<readonly string[]> {
  const files = (await readdir(folder, {recursive: true})).filter((name) => name.endsWith('.ts'))
  const texts = await Promise.all(files.map((name) => readFile(join(folder, name), 'utf8')))
  return texts.flatMap((text) => text.match(/\b(?:VEARCH|VEARCHCTL|XDG)_[A-Z_]+\b/g) ?? [])
}
