import {expect, test} from 'vitest'
import {documentFields} from '../../src/admin/topics/documents/document-schema.js'
import {hitsText} from '../../src/cli/views/hits-text.js'

const fields = documentFields([{name: 'text', type: 'string', index: {type: 'FTS'}}], [])
const schema = {db: 'd', space: 's', documents: 1, fields}
const layout = {colors: false, truncate: true, width: 44}

test('a long text shows the passage with the words, in whole words and within the width', async () => {
  const text = `a ${'before '.repeat(100)}zebra ${'after '.repeat(100)}`
  const hit = {
    _id: 'x',
    _score: 1.23456,
    text,
    price: 3,
    _matches: {
      text: [
        [0, 1],
        [702, 707],
      ],
    },
  }
  const shown = await hitsText([hit], schema, layout)
  expect(shown).toMatch(/^1\. {2}x {2}\(1\.23\)\n {4}… (before\s+){5}zebra\s+(after\s+)+…\n {4}price: 3\n$/)
  expect(Math.max(...shown.split('\n').map(({length}) => length))).toBeLessThanOrEqual(44)
  expect((await hitsText([hit], schema, {...layout, truncate: false})).match(/before|after/g)).toHaveLength(200)
})

test('words are marked by code points, also after the heading of a chunk', async () => {
  const hit = {
    _id: 'a.md#1',
    _score: 1,
    source: 'a.md',
    line: 7,
    heading: '😀',
    text: '# 😀\n😀 备份',
    _matches: {text: [[6, 8]]},
  }
  const shown = await hitsText([hit], schema, {...layout, colors: true})
  expect(shown.split('\n')).toEqual([expect.stringContaining('a.md:7'), '    😀 \x1b[33m备份\x1b[0m', ''])
})

test('lines are broken without losing a character, and a long address stays in one piece', async () => {
  const address = `https://example.com/${'a'.repeat(60)}`
  const text = `${'“ 备份（ a|b ||，'.repeat(9)} ${address} 《`
  const [, ...lines] = (await hitsText([{_id: 'x', _score: 1, text}], schema, layout)).split('\n')
  expect(lines.join('').replaceAll(' ', '')).toBe(text.replaceAll(' ', ''))
  expect(lines.filter(({length}) => length > 44)).toEqual([`    ${address}`])
})
