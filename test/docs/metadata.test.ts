/** That `docs/metadata.md` has every kind of record, under the keys where they are. */
import {readFile} from 'node:fs/promises'
import {expect, test} from 'vitest'
import {kindOf, metaKinds} from '../../src/admin/session/records/record-kinds.js'
import {Keys} from '../../src/meta/keys.js'

const page = await readFile('docs/metadata.md', 'utf8')
const keys = new Keys('prod')

/** From a row such as ``| `P/id/db`, `P/id/space` | sequences | …``: each key with its kind. */
const rows = [...page.matchAll(/^\| (`P\/[^|]+?) +\| ([a-z-]+) +\|/gm)].flatMap(([, cell = '', kind = '']) =>
  [...cell.matchAll(/`P([^`]+)`/g)].map(([, key = '']) => [`P${key}`, kind, keys.root + key] as const),
)

test.each(rows)('%s is one of the %s', (_, kind, pattern) => {
  const key = pattern
    .replace('<cluster>', 'prod')
    .replace('…', 'space/1')
    .replaceAll(/<[^>]+>/g, '1')
  expect(kindOf(keys.parse(key))).toBe(kind)
})

test('no kind is missing', () => {
  const told = new Set<string>(rows.map(([, kind]) => kind))
  expect(metaKinds.filter((kind) => !told.has(kind))).toEqual([])
})
