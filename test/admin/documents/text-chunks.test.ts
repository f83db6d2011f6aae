import * as fc from 'fast-check'
import {expect, test} from 'vitest'
import {textChunks} from '../../../src/admin/topics/documents/text/text-chunks.js'
import {property} from '../../harness/property.js'

test.each([
  ['levels', 'x\n# A\na\n## B ##\nb\n## C#\nc\n# D\nd', ['1 ', '2 A', '4 A > B', '6 A > C#', '8 D']],
  ['a heading without a text', '# A\n\n## B\n\nb', ['1 A > B']],
  ['underlined headings', 'A\r\n===\r\na\r\n\r\nB\r\n---\r\nb', ['1 A', '5 A > B']],
  ['comments in code', '# A\n````sh\n# no\n```\n# no\n````\n# B\nb', ['1 A', '7 B']],
  ['front matter', '---\n# no\n\ntitle: x\n---\n# A\na', ['1 A']],
  ['what only looks like a heading', '#tag\n\n- item\n---\n\n    # code', ['1 ']],
  ['nothing', ' \n\n', []],
])('lines and headings of %s', (_, text, expected) => {
  expect(textChunks(text, true).map(({line, heading}) => `${line} ${heading}`)).toEqual(expected)
})

test('plain text has no headings, and tables lose their padding', () => {
  expect(textChunks('\n# a\n| b   |', false)).toEqual([{text: '# a\n| b   |', heading: '', line: 2}])
  expect(textChunks('| a     |\n| ----- |', true)[0]?.text).toBe('| a |\n| --- |')
})

test('a long section is cut after paragraphs, or else after sentences', () => {
  const paragraph = 'word '.repeat(120).trim()
  expect(textChunks(`${paragraph}\n\n${paragraph}`, true).map(({text}) => text)).toEqual([paragraph, paragraph])
  expect(textChunks('这是一个句子。'.repeat(100), true).map(({text}) => text.at(-1))).toEqual(['。', '。', '。'])
})

const parts = fc.constantFrom('\n', '\n\n', '# h\n', '```\n', 'a. ', 'word '.repeat(90), '😀'.repeat(400), '---\n')
property('chunks are short, lose nothing, and begin on their line', [fc.array(parts, {maxLength: 40})], (all) => {
  const text = all.join('')
  const chunks = textChunks(text, true)
  expect(chunks.flatMap((chunk) => chunk.text.match(/\S/gu)).join('')).toBe(text.replace(/\s/g, ''))
  for (const chunk of chunks) {
    expect(Buffer.byteLength(chunk.text)).toBeLessThan(1_200)
    expect(text.split('\n')[chunk.line - 1]).toContain(chunk.text.split('\n')[0])
  }
})
