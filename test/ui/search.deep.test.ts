/** The search of the web page in a real browser: texts in two languages, pictures, the code to copy, requests, and a phone. */
import {execFile, spawn, spawnSync} from 'node:child_process'
import {once} from 'node:events'
import {mkdir, writeFile} from 'node:fs/promises'
import {createServer} from 'node:http'
import type {AddressInfo} from 'node:net'
import {join} from 'node:path'
import {json} from 'node:stream/consumers'
import {promisify} from 'node:util'
import type {Browser, Page} from 'playwright-core'
import {afterAll, beforeAll, describe, expect, onTestFinished, test} from 'vitest'
import {expectAccessible, hasBrowser, startBrowser, visit} from '../harness/browser.js'
import {binary, TestCluster} from '../harness/cluster.js'
import {SeededRandom} from '../harness/random.js'
import {home} from '../harness/run-cli.js'

const filler = 'Nothing of interest stands in this sentence. '.repeat(20)
const notes = [
  ['restore', 'Restore', `${filler}😀😀 To restore a backup, name it. ${filler}`, "Ann O'Neil"],
  ['daily', 'Every night', '## Every night\n\nA [backup](backup.md) is made `daily`.', 'Bo'],
  ['check', 'Checks', 'The backup is checked.', "Ann O'Neil"],
  ['chinese', '副本', `${'这一句没有什么内容。'.repeat(40)}每个分区有三个副本。`, '王小明'],
  ['link', `https://example.com/${'path'.repeat(50)}`, 'x'.repeat(500), 'Bo'],
] as const
const env = {...process.env, VEARCH_PASSWORD: 'secret', XDG_CONFIG_HOME: home, XDG_STATE_HOME: home}
const hasRequests = spawnSync('python3', ['-c', 'import requests']).status === 0

describe.skipIf(!hasBrowser)('the search of the page', () => {
  let browser: Browser
  let cluster: TestCluster

  beforeAll(async () => {
    cluster = await TestCluster.start({ps: 1, embedded: true, withAuth: true})
    const index = {type: 'INVERTED'}
    const shape = {partition_num: 1, replica_num: 1, dimension: 64, index: 'HNSW'} as const
    const fields = [
      {name: 'title', type: 'string'},
      {name: 'text', type: 'string', index: {type: 'FTS', params: {analyzer: 'english'}}},
      {name: 'source', type: 'string'},
      {name: 'serial', type: 'long', index},
      {name: 'open', type: 'bool', index},
      {name: 'meta', type: 'json', index},
    ]
    await cluster.createSpace({name: 'notes', fields, ...shape})
    const v = {name: 'v', type: 'vector', dimension: 64, index: {type: 'HNSW'}}
    await cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {name: 'bars', replica_num: 1, fields: [v]})
    const random = new SeededRandom(1)
    const upsert = (space_name: string, documents: readonly object[]) =>
      cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name, documents})
    await upsert(
      'notes',
      notes.map(([_id, title, text, author], at) => ({
        ...{
          _id,
          title,
          text,
          source: `${_id}.md`,
          serial: `900719925474099${3 + (at % 2)}`,
          open: at < 3,
          meta: {author},
        },
        v: Array.from({length: 64}, () => random.below(100)),
      })),
    )
    const bar = (column: number) => Array.from({length: 64}, (_, at) => (at % 8 <= column ? 1 : 0))
    await upsert(
      'bars',
      [0, 1, 2, 3, 4].map((column) => ({_id: `bar${column}`, v: bar(column)})),
    )
    browser = await startBrowser()
  })
  afterAll(async () => {
    await browser?.close()
    await cluster?.stop()
  })

  const open = (view: string, options = {}) => signedIn(`${cluster.routers[0]?.url}/ui#/${view}`, options)
  async function signedIn(url: string, options = {}) {
    const visited = await visit(browser, url, options)
    await visited.page.locator('[type=password]').fill('secret')
    await visited.page.keyboard.press('Enter')
    return visited
  }
  const texts = (page: Page, selector: string) => expect.poll(() => page.locator(selector).allInnerTexts())
  const idsOn = (page: Page) => page.locator('.hits dl div:last-child dd').allInnerTexts()

  test('is at the address that the router has printed', async () => {
    const [router] = cluster.routers
    await router?.process.whenReady()
    expect(router?.process.output).toContain(`page ${router?.url}/ui`)
  })

  test('marks the words in the part of a text that has them, and facets narrow the hits', async () => {
    const {page, faults} = await open('data/db/notes/search')
    await page.getByRole('heading', {name: 'The first documents'}).waitFor()
    await page.getByRole('searchbox').fill('restoring a backup')
    await page.getByText('3 hits in').waitFor()
    await texts(page, '.hits li:has-text("restore.md") mark').toEqual(['restore', 'backup'])
    await texts(page, '.hits .origin').toEqual(['words', 'words', 'words'])
    await texts(page, '.hits .text').toContain('A backup is made daily.')
    await texts(page, '.facet:has-text("meta.author") small').toEqual(['2', '1'])
    expect(await page.locator('canvas').count()).toBe(0)
    await expectAccessible(page)
    await page.getByRole('button', {name: 'more', exact: true}).click()
    expect(await page.locator('.hits .opened').textContent()).toContain(notes[0][2])
    await page.getByRole('checkbox', {name: 'Bo'}).check()
    await page.getByText('1 hit in').waitFor()
    expect(await idsOn(page)).toEqual(['daily'])
    await page.getByRole('button', {name: 'JSON', exact: true}).click()
    const stored = (await page.getByRole('region', {name: 'JSON: daily'}).textContent()) ?? ''
    expect(stored).toContain('"serial": 9007199254740994')
    expect(JSON.parse(stored)).toMatchObject({_id: 'daily', meta: {author: 'Bo'}, v: {length: 64}})
    await page.getByRole('checkbox', {name: 'Bo'}).uncheck()
    await page.getByRole('searchbox').fill('分区')
    await texts(page, 'mark').toEqual(['分区'])
    await page.reload()
    await texts(page, 'mark').toEqual(['分区'])
    await page.getByRole('searchbox').fill('[1, 2]')
    expect(await page.getByRole('alert').textContent()).toMatch(/64/)
    expect(faults).toEqual([])
  })

  test('every form of the code finds what the page shows, and has no password', async () => {
    const {page, faults} = await open(`data/db/notes/search?id=link&q=${encodeURIComponent(`--"it's" $HOME backup`)}`)
    for (const name of ["Ann O'Neil", '王小明', 'true', '9007199254740993'])
      await page.getByRole('checkbox', {name}).check()
    await page.getByRole('button', {name: 'Add a filter'}).click()
    await page.getByLabel('Operator').selectOption('<')
    await page.getByLabel('Value').fill('9007199254740994')
    await texts(page, '.found').toEqual([expect.stringContaining('2 of the 2 that an exact search finds')])
    await page.locator('.results[aria-busy=false]').waitFor()
    await texts(page, '.hits .origin').toEqual(['both', 'both'])
    await page.getByRole('button', {name: 'Copy as code'}).click()
    await expectAccessible(page)
    const shell = `vearchctl() { "${process.execPath}" "${binary}" "$@" -q; }; curl() { command curl "$@" -u root:secret; };`
    const programs = {
      curl: (code: string) => ['sh', '-c', shell + code.replace('-u root', '')],
      vearchctl: (code: string) => ['sh', '-c', shell + code],
      JavaScript: (code: string) => [process.execPath, '--input-type=module', '-e', code],
      ...(hasRequests ? {Python: (code: string) => ['python3', '-c', code]} : {}),
    }
    for (const [name, wordsFor] of Object.entries(programs)) {
      await page.getByRole('button', {name, exact: true}).click()
      const code = (await page.getByRole('region', {name}).textContent()) ?? ''
      expect(code).not.toContain('secret')
      const [program = '', ...words] = wordsFor(code)
      const {stdout} = await promisify(execFile)(program, words, {env})
      expect(stdout.match(/(?<=^|"_id": ?")\w+/gm), code).toEqual(await idsOn(page))
    }
    await page.getByRole('link', {name: 'Edit the request'}).click()
    await page.getByRole('button', {name: 'Send'}).click()
    await page.getByRole('region', {name: 'Answer'}).getByText('9007199254740993').first().waitFor()
    await expectAccessible(page)
    expect(faults).toEqual([])
  })

  test('with the command that embeds queries, says whether a hit is from words, meaning or both', async () => {
    // The model knows two topics.
    const model = createServer(async (request, response) => {
      const {input} = (await json(request)) as {input: readonly string[]}
      const data = input.map((text, index) => ({index, embedding: /cat|kitten/i.test(text) ? [1, 0] : [0, 1]}))
      response.end(JSON.stringify({data}))
    }).listen(0, '127.0.0.1')
    onTestFinished(() => void model.close())
    await once(model, 'listening')
    const folder = join(cluster.directory, 'pets')
    await mkdir(folder)
    await writeFile(join(folder, 'cats.md'), '# Cats\n\nA cat sleeps.\n\n# Young ones\n\nA kitten plays.\n')
    const documents = (...words: string[]) => [binary, 'documents', ...words, '--conf', cluster.conf]
    const embedding = [
      '--embed',
      'text',
      '--model',
      'pets',
      '--embed-url',
      `http://127.0.0.1:${(model.address() as AddressInfo).port}`,
    ]
    await promisify(execFile)(
      process.execPath,
      documents('import', folder, '--into', 'zoo/pets', '--create', '--yes', ...embedding),
      {env},
    )

    const plain = await open('data/zoo/pets/search?q=kitten')
    await plain.page.getByText('vearchctl documents search zoo/pets --page').waitFor()
    await texts(plain.page, '.hits .origin').toEqual(['words'])

    const command = spawn(process.execPath, documents('search', 'zoo/pets', '--page'), {
      env,
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    onTestFinished(() => void command.kill())
    const {page, faults} = await signedIn(String(await once(command.stdout, 'data')).trim())
    await page.getByRole('searchbox').fill('kitten')
    await texts(page, '.hits .origin').toEqual(['both', 'meaning'])
    await texts(page, '.hits .text').toEqual(['A kitten plays.', 'A cat sleeps.'])
    await expectAccessible(page)
    await page.getByRole('button', {name: 'meaning'}).click()
    await texts(page, '.hits .origin').toEqual(['meaning', 'meaning'])
    await page.getByRole('button', {name: 'Copy as code'}).click()
    await page.getByRole('button', {name: 'vearchctl'}).click()
    await texts(page, 'pre').toEqual([
      expect.stringContaining(`--text kitten --by meaning --limit 12 --router ${cluster.routers[0]?.url}`),
    ])
    expect(faults).toEqual([])
  })

  test('sends no request that changes something', async () => {
    const {page, faults} = await open('rest')
    await page.getByRole('button', {name: 'Count and facets'}).click()
    await texts(page, 'pre').toEqual([expect.stringContaining('"facets"')])
    const asked: string[] = []
    page.on('request', (request) => asked.push(new URL(request.url()).pathname))
    for (const [method, path] of [
      ['POST', '/document/delete'],
      ['POST', '/dbs/other'],
      ['GET', '/clean_lock'],
      ['GET', '/dbs/../schedule/clean_task'],
      ['GET', 'dbs'],
      ['GET', '/servers'],
    ] as const) {
      await page.getByLabel('Method').selectOption(method)
      await page.getByLabel('Path').fill(path)
      await page.keyboard.press('Control+Enter')
    }
    await texts(page, 'pre').toEqual([expect.stringContaining('"servers"')])
    expect(asked).toEqual(['/servers'])
    expect(faults).toEqual([])
  })

  test('draws vectors that are images, beginning with a random one', async () => {
    const {page, faults} = await open('data/db/bars/search')
    await page.getByText('4 of the 4 that an exact search finds').waitFor()
    await texts(page, 'canvas').toHaveLength(5)
    await page.getByRole('searchbox').fill('bar0')
    await page.keyboard.press('Enter')
    await texts(page, '.hits .name').toEqual(['bar1', 'bar2', 'bar3', 'bar4'])
    await page.getByRole('button', {name: 'Measure'}).click()
    await page.getByRole('row', {name: /^512 .*100 %/}).waitFor()
    await expectAccessible(page)
    await page.getByRole('searchbox').fill('bar0 ')
    await page.keyboard.press('Enter')
    await page.getByText('The document "bar0 " does not exist.').waitFor()
    expect(faults).toEqual([])
  })

  test('shows what the index has missed, and that a partition has not answered', async () => {
    const {page} = await open('data/db/bars/schema')
    // An index of five vectors misses nothing, so its answer loses a hit on the way.
    await page.route('**/document/search', async (route) => {
      const answer = await (await route.fetch()).json()
      if (route.request().postDataJSON().is_brute_search === undefined) {
        answer.data.documents[0].splice(1, 1)
        answer.data.failed_partitions = [{partition_id: 1}]
      }
      await route.fulfill({json: answer})
    })
    await page.evaluate(`location.hash = '#/data/db/bars/search?id=bar0'`)
    await page.getByText('3 of the 4 that an exact search finds').waitFor()
    await texts(page, '.hits li:nth-child(2).missed .name').toEqual(['bar2'])
    await texts(page, '[role=alert]').toEqual(['Hits may be missing: 1 partition did not answer.'])
    await expectAccessible(page)
  })

  test('the schema has metric, analyser and sizes', async () => {
    const {page} = await open('data/db/notes/schema')
    await texts(page, 'tr:has-text("FTS")').toEqual([expect.stringContaining('english')])
    await texts(page, 'tr:has-text("HNSW")').toEqual([expect.stringMatching(/L2\s+64 dimensions\s+256 B a vector/)])
    await texts(page, '.spaces [aria-current] small').toEqual(['5 documents, 1 partition'])
  })

  test.each(['en-GB', 'zh-CN'])('fits a phone, in %s', async (locale) => {
    const options = {
      locale,
      viewport: {width: 390, height: 800},
      colorScheme: locale === 'zh-CN' ? 'dark' : 'light',
    } as const
    const {page, faults} = await open('cluster', options)
    const isTooHigh = `[...document.querySelectorAll('.bar a, .tabs a, dt')].some((each) => each.offsetHeight > 40)`
    for (const [view, selector] of [
      ['cluster', '.server'],
      ['data/db/notes/search?id=restore&q=分区', '.hits'],
      ['data/db/notes/documents', '.long'],
      ['data/db/notes/schema', '.figures'],
      ['rest', '.examples'],
    ] as const) {
      await page.evaluate(`location.hash = '#/${view}'`)
      await page.locator(selector).first().waitFor()
      expect(await page.evaluate(`[document.documentElement.scrollWidth, ${isTooHigh}]`), view).toEqual([390, false])
      await expectAccessible(page)
    }
    expect(faults).toEqual([])
  })
})
