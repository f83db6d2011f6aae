import {readFile} from 'node:fs/promises'
import {expect, test} from 'vitest'
import {understand} from '../../src/cli/command-line.js'
import {habitHint} from '../../src/cli/help/habits.js'
import {runCli} from '../harness/run-cli.js'

const hints = [
  ['ls', /^vearchctl db list\nvearchctl space list\n/],
  ['ls nodes', /^vearchctl node list$/],
  ['show tables;', /^vearchctl space list$/],
  ['SHOW DATABASES', /^vearchctl db list$/],
  ['select * from servers where id = 1', /^vearchctl node list$/],
  ['select * from items', /^vearchctl documents search DB\/SPACE --like ID\n/],
  ['import products.csv', /^vearchctl documents import products\.csv --into DB\/SPACE$/],
  ['export', /^vearchctl documents export DB\/SPACE --to FILE$/],
  ['search', /^vearchctl documents search DB\/SPACE --like ID$/],
  ['count shop/items', /^vearchctl documents count shop\/items$/],
  ['describe shop/items', /^vearchctl space show shop\/items$/],
  ['cd', /^vearchctl context list$/],
  ['use prod', /^vearchctl context use prod$/],
  ['pwd', /^vearchctl context show$/],
  ['start', /^vearchctl node start all$/],
  ['serve', /^vearchctl node start all$/],
  ['ui', /web page at \/ui\nvearchctl router list$/],
  ['collection list', /^vearchctl space list$/],
  ['man node drain', /^vearchctl help node drain$/],
] as const

test.each(hints)('%s is answered with the command for it', async (line, expected) => {
  const hint = String(habitHint(line.split(' ')))
  expect(hint).toMatch(expected)
  const ids = Object.keys(
    (JSON.parse(await readFile(new URL('../../dist/manifest.json', import.meta.url), 'utf8')) as {commands: object})
      .commands,
  )
  const known = {commands: new Set(ids), suggestions: ids}
  for (const suggested of hint.split('\n').filter((each) => each.startsWith('vearchctl '))) {
    expect(understand(suggested.split(' ').slice(1), known).type, suggested).not.toBe('unknown')
  }
})

test('other words keep the suggestion of the most similar command', async () => {
  expect(habitHint(['partitoin', 'list'])).toBeNull()
  expect((await runCli(['partitoin', 'lst'])).stderr).toContain('did you mean vearchctl partitions list?')
  expect(await runCli(['show', 'tables'])).toMatchObject({
    code: 2,
    stderr: 'error: unknown command: show tables\nhint: vearchctl space list\n',
  })
})
