/**
 * The examples of the documentation, run in the order in which a reader meets them: in an empty directory, on a cluster
 * that the first page starts. How an example is written stands in `page-example.ts`.
 */
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {differenceOf, examplesOf} from './page-example.js'
import {Reader} from './reader.js'

const root = join(import.meta.dirname, '..', '..')
/** The pages of a row are read one after the other, on one cluster. */
const readings = [['README.md'], ['docs/spaces.md', 'docs/documents.md', 'docs/rest.md']].map((pages) => ({
  pages: pages.join(', '),
  examples: pages.flatMap((page) =>
    examplesIn(page).map((example) => ({...example, place: `${page}:${example.line}`})),
  ),
}))

function examplesIn(page: string) {
  return examplesOf(readFileSync(join(root, page), 'utf8'))
}

describe.each(readings)('$pages', ({examples}) => {
  let reader: Reader
  beforeAll(async () => {
    reader = await Reader.open()
  })
  afterAll(() => reader.close())

  it('has examples', () => expect(examples).not.toEqual([]))

  it.each(examples)('prints what is shown at $place', async ({command, output}) => {
    expect(differenceOf(output, await reader.run(command))).toBeNull()
  })
})

it('README.zh.md shows the examples of README.md', () => {
  const withoutLines = (page: string) => examplesIn(page).map(({command, output}) => ({command, output}))
  expect(withoutLines('README.zh.md')).toEqual(withoutLines('README.md'))
})

describe('an example', () => {
  it.each([
    ['is what it prints', 'a  b\n', 'a b', true],
    ['may be laid out otherwise', '{\n  "a": [1,\n 2]\n}', '{"a":[1,2]}', true],
    ['keeps the white space in quotes', '{"a": "b  c"}', '{"a":"b c"}', false],
    ['leaves out what it likes', '{"a": …, "c": 1}', '{"a":"b","c":1}', true],
    ['shows all that it does not leave out', '{"a": …, "c": 1}', '{"a":"b","c":1,"d":2}', false],
    ['does not count one thing twice', 'ab…ba', 'aba', false],
    ['says nothing of time', 'ready in 12 ms', 'ready in 345 ms', true],
    ['may leave out the request id', '{"code": 0}', '{"code":0,"request_id":"M2Y2NGUxNz"}', true],
  ])('%s', (_, shown, printed, isSame) => expect(differenceOf(shown, printed) === null).toBe(isSame))

  it('is a block to run and the block below it', () => {
    const [run, text, other] = ['```sh\nrun\n```\n', '```text\nprinted\n```\n', '```toml\nfile\n```\n']
    expect(examplesOf(`# Page\n\n${run}\n${other}\n${run}\n${text}\n${run}\nWords\n\n${text}`)).toEqual([
      {line: 12, command: 'run\n', output: 'printed\n'},
    ])
  })
})
