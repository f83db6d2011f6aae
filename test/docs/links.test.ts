/**
 * That links lead somewhere: those between the pages, and those from the source to the pages. Nothing outside this folder is asked.
 */
import {existsSync} from 'node:fs'
import {readdir, readFile} from 'node:fs/promises'
import {join, posix} from 'node:path'
import {describe, expect, test} from 'vitest'
import {anchorsOf} from '../../bin/manual/page-contents.js'
import {type Page, readPage} from './page.js'

const sourceFolders = ['src', 'commands', 'bin', 'demo', 'bench', 'test']
/** Its examples are no pages. */
const ownFolder = join('test', 'docs')

const top = (await readdir('.')).filter((name) => /^(README|SECURITY).*\.md$/.test(name))
const docs = (await readdir('docs')).filter((name) => name.endsWith('.md')).map((name) => `docs/${name}`)
const pages = new Map<string, Page>()
for (const path of [...top, ...docs]) pages.set(path, readPage(await readFile(path, 'utf8')))
const {files} = JSON.parse(await readFile('package.json', 'utf8')) as {files: readonly string[]}

/** What npm packs, named or not. */
function isPacked(path: string): boolean {
  return /^(README|LICENSE|package\.json)/i.test(path) || files.some((file) => `${path}/`.startsWith(`${file}/`))
}

/** What is wrong with a link, or null. */
function fault(from: string, link: string): string | null {
  if (/^[a-z][a-z+.-]*:/i.test(link)) return null
  const [target = '', anchor] = decodeURIComponent(link).split('#')
  const path = target === '' ? from : posix.join(posix.dirname(from), target)
  if (!existsSync(path)) return `${from}: ${link}: there is no ${path}`
  if (isPacked(from) && !isPacked(path)) return `${from}: ${link}: ${path} is not in the package`
  if (anchor === undefined || pages.get(path)?.anchors.has(anchor) === true) return null
  return `${from}: ${link}: ${path} has no such heading`
}

test.each([...pages.keys()])('%s links to what there is', (path) => {
  const links = pages.get(path)?.links ?? []
  expect(links.flatMap((link) => fault(path, link) ?? [])).toEqual([])
})

test('the index links to every page', () => {
  const linked = ['README.md', ...(pages.get('docs/README.md')?.links ?? [])]
  expect(docs.filter((path) => !linked.includes(posix.basename(path)))).toEqual([])
})

test.each([...pages.keys()])('%s names files that exist', async (path) => {
  const named =
    (await readFile(path, 'utf8')).match(/(?<![\w/.])(?:src|commands|bin|demo|bench|test)\/[\w/.-]*\w/g) ?? []
  // Capitals stand for a name that the reader chooses.
  expect(named.filter((file) => !/[A-Z]/.test(file) && !exists(file))).toEqual([])
})

/** Commands may name a test file without its ending, and the compiled files have the ending `.js`. */
function exists(file: string): boolean {
  return ['', '.test.ts', '.deep.test.ts'].some((ending) => existsSync(file + ending))
}

test('comments and messages name pages and headings that there are', async () => {
  const faults = await Promise.all(sourceFolders.map((folder) => faultsIn(folder)))
  expect(faults.flat()).toEqual([])
})

async function faultsIn(folder: string): Promise<readonly string[]> {
  const names = (await readdir(folder, {recursive: true})).filter((name) => /\.(ts|js|cjs)$/.test(name))
  const paths = names.map((name) => join(folder, name)).filter((path) => !path.startsWith(ownFolder))
  const faults = await Promise.all(
    paths.map(async (path) => {
      const mentions = (await readFile(path, 'utf8')).match(/\bdocs\/[\w.-]+\.md(?:#[\p{L}\p{N}_-]+)?/gu) ?? []
      return mentions.flatMap((mention) => fault('README.md', mention)?.replace('README.md', path) ?? [])
    }),
  )
  return faults.flat()
}

describe('a link is found wrong', () => {
  test.each([
    ['README.md', 'docs/nowhere.md', 'there is no docs/nowhere.md'],
    ['docs/metadata.md', 'SECURITY.md', 'there is no docs/SECURITY.md'],
    ['docs/metadata.md', '#nowhere', 'docs/metadata.md has no such heading'],
    ['README.md', 'docs/metadata.md#Locks', 'docs/metadata.md has no such heading'],
    ['README.md', 'src/index.ts', 'src/index.ts is not in the package'],
  ])('in %s: %s', (from, link, reason) => {
    expect(fault(from, link)).toBe(`${from}: ${link}: ${reason}`)
  })

  test.each([['docs/metadata.md#locks'], ['#vearchctl'], ['LICENSE'], ['https://example.org/nowhere']])(
    'but not %s',
    (link) => {
      expect(fault('README.md', link)).toBeNull()
    },
  )
})

describe('a page', () => {
  test('has the anchors that GitHub gives it', () => {
    const headings = ['[[masters]]', 'What is `P/id/node`?', 'A – b', 'See [Keys](#keys)', 'snake_case', 'Keys', 'keys']
    expect(anchorsOf(headings)).toEqual([
      'masters',
      'what-is-pidnode',
      'a--b',
      'see-keys',
      'snake_case',
      'keys',
      'keys-1',
    ])
  })

  test('has the links of its text, and none of its code', () => {
    const text =
      '# A\n[a](b.md) ![c](d.png "e") `[f](g)`\n```sh\n# no heading\n[h](i)\n```\n<a href="j">k</a>\n\n[l]: m.md\n'
    expect(readPage(text)).toEqual({anchors: new Set(['a']), links: ['b.md', 'd.png', 'm.md', 'j']})
  })
})
