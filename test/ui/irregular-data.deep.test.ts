/** The web page in a real browser, on a space with several vector fields, absent values, and JSON of mixed kinds. */
import {execFile} from 'node:child_process'
import {promisify} from 'node:util'
import type {Browser, Page} from 'playwright-core'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import type {SpaceInfo} from '../../src/entity/report.js'
import {expectAccessible, hasBrowser, startBrowser, visit} from '../harness/browser.js'
import {binary, TestCluster} from '../harness/cluster.js'
import {home} from '../harness/run-cli.js'

const index = {type: 'INVERTED'}
const vector = (name: string, dimension: number, type?: string) => ({
  ...{name, type: 'vector', dimension, nullable: name !== 'a'},
  ...(type !== undefined && {index: {name, type}}),
})
const bar = (column: number) => Array.from({length: 64}, (_, at) => (at % 8 <= column % 7 ? 1 : 0))
const spaces = {
  odd: {
    fields: [
      {name: 'year', type: 'integer', index, nullable: true},
      {name: 'code', type: 'string'},
      {name: 'meta', type: 'json', index},
      ...[vector('a', 64, 'HNSW'), vector('b', 4, 'IVFFLAT'), vector('none', 4, 'FLAT')],
    ],
    documents: Array.from({length: 15}, (_, n) => ({
      ...{_id: `d${n}`, code: `c${n}`, a: bar(n)},
      ...(n < 14 && {year: 2011 + n}),
      ...(n === 3 && {b: [1, 2, 3, 4]}),
      meta: {n: n === 0 || n === 14 ? 'none' : n, 'first name': n < 2 ? 'Ann' : 'Bo'},
    })),
  },
  words: {
    fields: [{name: 'text', type: 'string', index: {type: 'FTS'}}, vector('a', 4, 'HNSW'), vector('raw', 4)],
    documents: [{_id: 'w', text: 'Report [2024]', a: [1, 2, 3, 0]}],
  },
}

describe.skipIf(!hasBrowser)('the page, with irregular data', () => {
  let browser: Browser
  let cluster: TestCluster

  const addSpace = (name: string, fields: readonly object[]) =>
    cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {name, partition_num: 1, replica_num: 1, fields})
  const upsert = (space_name: string, documents: readonly object[]) =>
    cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name, documents})

  beforeAll(async () => {
    cluster = await TestCluster.start({ps: 1, embedded: true})
    await cluster.ask('POST', '/dbs/db')
    for (const [name, {fields, documents}] of Object.entries(spaces)) {
      await addSpace(name, fields)
      await upsert(name, documents)
    }
    browser = await startBrowser()
  })
  afterAll(async () => {
    await browser?.close()
    await cluster?.stop()
  })

  const open = (view: string) => visit(browser, `${cluster.routers[0]?.url}/ui#/${view}`)
  const texts = (page: Page, selector: string) => expect.poll(() => page.locator(selector).allInnerTexts())
  async function changeSpaces(page: Page, change: (spaces: readonly SpaceInfo[]) => readonly SpaceInfo[]) {
    const data = change((await cluster.ask('GET', '/dbs/db/spaces')) as SpaceInfo[])
    await page.route('**/dbs/db/spaces', (route) => route.fulfill({json: {code: 0, data}}))
  }
  async function setFilter(page: Page, field: string, value: string) {
    await page.getByLabel('Field', {exact: true}).selectOption(field)
    await page.getByLabel('Value').fill(value)
  }
  async function idsOfCopiedCommand(page: Page) {
    await page.getByRole('button', {name: 'Copy as code'}).click()
    await page.getByRole('button', {name: 'vearchctl'}).click()
    const code = await page.getByRole('region', {name: 'vearchctl'}).textContent()
    const shell = `vearchctl() { "${process.execPath}" "${binary}" "$@" -q; }; ${code}`
    const env = {...process.env, XDG_CONFIG_HOME: home, XDG_STATE_HOME: home}
    return (await promisify(execFile)('sh', ['-c', shell], {env})).stdout.trim().split('\n')
  }

  test('measurements and effort belong to their search', async () => {
    const {page, faults} = await open('data/db/odd/search?id=d3')
    await page.getByRole('button', {name: 'Add a filter'}).click()
    await page.getByLabel('Effort (efSearch)').fill('2')
    for (const change of [
      () => page.getByRole('slider', {name: 'Hits'}).fill('5'),
      () => setFilter(page, 'year', '2012'),
      () => page.getByLabel('Vector field').selectOption('b'),
    ]) {
      await page.getByRole('button', {name: 'Measure'}).click()
      await page.locator('.curve table').waitFor()
      await change()
      await page.locator('.curve table').waitFor({state: 'detached'})
    }
    await texts(page, 'label:has-text("nprobe") b').toEqual(['80'])
    await page.getByLabel('Vector field').selectOption('a')
    await texts(page, 'label:has-text("efSearch") b').toEqual(['4'])
    expect(faults).toEqual([])
  })

  test('filters by JSON paths, in the search, its command and the documents', async () => {
    const {page, faults} = await open('data/db/odd/search?id=d0')
    await page.getByText('Counts are of all documents.').waitFor()
    await page.getByRole('button', {name: 'Add a filter'}).click()
    await setFilter(page, 'meta.first name', 'Ann')
    await page.getByText('Counts are of the documents that match the other filters.').waitFor()
    await page.getByText('1 hit in').waitFor()
    expect(await idsOfCopiedCommand(page)).toEqual(['d1'])
    await page.getByRole('link', {name: 'Documents', exact: true}).click()
    await page.getByText('15 documents shown').waitFor()
    await page.getByRole('button', {name: 'Add a filter'}).click()
    await setFilter(page, 'meta.n', '3')
    await page.getByText('1 document shown').waitFor()
    await setFilter(page, 'year', '99999999999')
    await page.getByRole('alert').waitFor()
    expect(await page.getByText('shown').count()).toBe(0)
    expect(faults).toEqual([])
  })

  test('a search outlasts a reload, a link and the back button', async () => {
    const {page, faults} = await open('data/db/odd/search?id=d0')
    await page.getByRole('checkbox', {name: 'Bo'}).check()
    await page.getByRole('button', {name: 'Add a filter'}).click()
    await page.getByLabel('Operator').selectOption('>')
    await page.getByLabel('Value').pressSequentially('2020')
    await page.getByLabel('Effort (efSearch)').fill('7')
    // More changes than a browser takes for its address.
    await page.getByRole('slider', {name: 'Hits'}).evaluate((slider) => {
      for (let n = 300; n >= 0; n--) Object.assign(slider, {value: 3 + (n % 40)}).dispatchEvent(new Event('input'))
    })
    await page.waitForURL(/limit=3$/)
    const expectSettings = async (shown: Page) => {
      await texts(shown, '.narrowing > label b').toEqual(['3', '128'])
      await texts(shown, '.hits .name').toEqual(Array(3).fill(expect.stringMatching(/^d1[0-3]$/)))
      expect(await shown.getByLabel('Value').inputValue()).toBe('2020')
      expect(await shown.getByRole('checkbox', {name: 'Bo'}).isChecked()).toBe(true)
    }
    await page.reload()
    await expectSettings(page)
    await expectSettings((await visit(browser, page.url())).page)
    await page.locator('.hits a').first().click()
    await page.waitForURL(/id=d1/)
    await expectSettings(page)
    await page.getByRole('link', {name: 'Map'}).click()
    await page.getByLabel('Colour by').selectOption('code')
    await page.waitForURL(/colour=code$/)
    await page.reload()
    expect(await page.getByLabel('Colour by').inputValue()).toBe('code')
    await page.goBack()
    await expectSettings(page)
    expect(faults).toEqual([])
  })

  test('says which parts of a link it cannot apply, and applies the others', async () => {
    const filter = '[["old","texts","=","x"],["year","number","<","2013"]]'
    const {page, faults} = await open(`data/db/odd/search?id=d3&filter=${filter}&picks=[["a&limit=0&field=lost&x=1`)
    const parts = ['picks=[["a', 'limit=0', 'x=1', '"lost"', 'The filter on "old" is not applied']
    await texts(page, '[role=alert]').toEqual(parts.map((part) => expect.stringContaining(part)))
    await page.getByText('2 hits in').waitFor()
    await expectAccessible(page)
    await page.getByRole('button', {name: 'Remove from the address'}).click()
    await texts(page, '[role=alert]').toEqual([])
    await page.getByText('2 hits in').waitFor()
    // No document of the sample has this path.
    await page.evaluate(`location.hash = '#/data/db/odd/documents?filter=[["meta.rare","number","=","1"]]'`)
    await page.getByText('No documents match.').waitFor()
    expect(await page.getByLabel('Field', {exact: true}).inputValue()).toBe('meta.rare')
    await page.evaluate(`location.hash = '#/data/db/odd/sear'`)
    await page.getByText('There is no view "sear".').waitFor()
    expect(faults).toEqual([])
  })

  test('a long vector stays out of the address', async () => {
    const v = Array.from({length: 1536}, (_, n) => n / 7)
    await addSpace('broad', [vector('a', v.length, 'FLAT')])
    await upsert('broad', [{_id: 'x', a: v}])
    const {page, faults} = await open('data/db/broad/search?id=x')
    await page.getByRole('searchbox').fill(JSON.stringify(v))
    await page.keyboard.press('Enter')
    await page.waitForURL(/search\?omitted=q$/)
    await page.getByRole('link', {name: 'Schema'}).click()
    await page.goBack()
    await page.getByText('1 hit in').waitFor()
    await page.reload()
    await page.getByText('1 hit in').waitFor()
    await (await visit(browser, page.url())).page.getByText('too long for a link').waitFor()
    expect(faults).toEqual([])
  })

  test('tells words from vectors in brackets', async () => {
    const {page, faults} = await open('data/db/words/search?q=[2024]')
    await texts(page, 'mark').toEqual(['2024'])
    await page.getByRole('searchbox').fill('[1,2,3,]')
    await texts(page, '[role=alert]').toEqual([expect.stringMatching(/\b3\b/)])
    await page.getByRole('searchbox').fill('[1,2,3,4,]')
    await page.getByText('1 of the 1 that an exact search finds').waitFor()
    expect(await idsOfCopiedCommand(page)).toEqual(['w'])
    expect(faults).toEqual([])
  })

  test('the map has a true legend, and leads to the search of its field', async () => {
    const {page, faults} = await open('data/db/odd/map')
    await texts(page, '.legend li').toEqual(['2011', '2017.5', '2024', '–'])
    await page.getByLabel('Colour by').selectOption('meta')
    await texts(page, '.legend li').toContainEqual(expect.stringContaining('"first name"'))
    // The only document with this vector is in the middle.
    const pointAtOnlyOne = async () => {
      await page.getByLabel('Vector field').selectOption('b')
      await page.getByText('1 random document').waitFor()
      await page.locator('.scatter > canvas').hover()
      await texts(page, '.pointed > b').toEqual(['d3'])
    }
    await pointAtOnlyOne()
    await page.getByLabel('Vector field').selectOption('none')
    await page.getByText('None of the random documents has this vector.').waitFor()
    expect(await page.locator('.pointed').count()).toBe(0)
    await pointAtOnlyOne()
    await page.locator('.scatter > canvas').click()
    await page.getByLabel('Effort (nprobe)').waitFor()
    await page.getByLabel('Vector field').selectOption('a')
    await page.getByRole('link', {name: 'Find similar: d10'}).click()
    await page.waitForURL(/id=d10&field=a$/)
    expect(faults).toEqual([])
  })

  test('the keyboard reaches every point of the map, and opens its search', async () => {
    const {page, faults} = await open('data/db/odd/map')
    await page.getByText('15 random documents').waitFor()
    await page.getByLabel('Colour by').press('Tab')
    await page.getByText('Arrow keys go from point to point.').waitFor()
    const announced = page.locator('[aria-live] .pointed > b')
    const press = async (key: string) => {
      await page.keyboard.press(key)
      const {x = 0, y = 0} = (await page.locator('.ring').boundingBox()) ?? {}
      return {id: await announced.textContent(), x, y}
    }
    const arrows = ['ArrowLeft', 'ArrowRight', 'ArrowUp', 'ArrowDown']
    // Walks to each point that it has seen, as a person would, and tries all four keys there.
    let here = await press('ArrowDown')
    const seen = new Map([[here.id, here]])
    for (const goal of seen.values()) {
      for (const arrow of arrows) {
        for (let steps = 0; here.id !== goal.id; steps++) {
          expect(steps).toBeLessThan(15)
          const [dx, dy] = [goal.x - here.x, goal.y - here.y]
          const [horizontal, vertical] = [dx < 0 ? 'ArrowLeft' : 'ArrowRight', dy < 0 ? 'ArrowUp' : 'ArrowDown']
          here = await press(Math.abs(dx) > Math.abs(dy) ? horizontal : vertical)
        }
        here = await press(arrow)
        seen.set(here.id, here)
      }
    }
    expect(seen.size).toBe(15)
    await expectAccessible(page)
    await page.keyboard.press('Enter')
    await page.waitForURL(new RegExp(`search\\?id=${here.id}&field=a$`))
    expect(faults).toEqual([])
  })

  test('says which partitions are missing from the counts and the map', async () => {
    const {page, faults} = await open('rest')
    const errors = ['space:[odd] partition:[5] node:[3] is not alive']
    await changeSpaces(page, (all) => all.map((each) => ({...each, partition_num: 3, errors})))
    await page.evaluate(`location.hash = '#/data/db/odd/schema'`)
    const atLeast = expect.stringMatching(/^at least /)
    await texts(page, '.figures b').toEqual(['at least 15', atLeast, atLeast, '3', '1'])
    await texts(page, '.spaces [aria-current] small').toEqual(['at least 15 documents, 3 partitions'])
    await expectAccessible(page)
    await changeSpaces(page, (all) => all.map((each) => ({...each, doc_num: 0, partitions: null, errors})))
    await page.getByRole('button', {name: 'Try again'}).click()
    await page.getByText('at least 0 documents').first().waitFor()
    await page.getByRole('link', {name: 'Map'}).click()
    await texts(page, '.map > .fine').toEqual([''])
    await texts(page, '[role=alert]').toEqual([expect.stringMatching(/may lack documents.*node:\[3\] is not alive/s)])
    expect(faults).toEqual([])
  })

  test('says that the counts are old if the spaces cannot be read again', async () => {
    const {page, faults} = await open('data/db/odd/documents')
    await page.getByText('15 documents shown').waitFor()
    await page.route('**/dbs', (route) => route.abort(), {times: 1})
    await page.getByRole('link', {name: 'Schema'}).click()
    await texts(page, '[role=alert]').toEqual([expect.stringContaining('out of date: the router does not answer')])
    await page.getByRole('button', {name: 'Try again'}).click()
    await texts(page, '[role=alert]').toEqual([])
    expect(faults).toEqual([])
  })

  test('sorts many spaces by their numbers, and shows the last one beside the list', async () => {
    const {page, faults} = await open('rest')
    const names = Array.from({length: 200}, (_, n) => `s${n}`)
    await changeSpaces(page, (all) =>
      all.slice(0, 1).flatMap((first) => names.toReversed().map((space_name) => ({...first, space_name}))),
    )
    await page.evaluate(`location.hash = '#/data/db/s0/schema'`)
    await texts(page, '.spaces b').toEqual(names.map((name) => `db/${name}`))
    await page.getByRole('link', {name: 'db/s199'}).click()
    for (const role of ['heading', 'link'] as const) {
      const place = async () => (await page.getByRole(role, {name: 'db/s199'}).boundingBox())?.y ?? -1
      await expect.poll(place).toSatisfy((y: number) => y >= 0 && y < 860)
    }
    await expectAccessible(page)
    expect(faults).toEqual([])
  })

  test('among many spaces, the chosen one is in sight, and the keyboard need not go through the list', async () => {
    const {page, faults} = await open('rest')
    await changeSpaces(page, (all) =>
      all.slice(0, 1).flatMap((first) => Array.from({length: 200}, (_, n) => ({...first, space_name: `s${n}`}))),
    )
    const expectTabToReachSpace = async () => {
      await page.locator('.space:focus').waitFor()
      await page.keyboard.press('Tab')
      await texts(page, '.tabs :focus').toEqual(['Search'])
    }
    await page.evaluate(`location.hash = '#/data/db/s150/schema'`)
    const place = async () => (await page.getByRole('link', {name: 'db/s150'}).boundingBox())?.y ?? -1
    await expect.poll(place).toSatisfy((y: number) => y >= 0 && y < 860)
    await page.getByRole('button', {name: 'Skip to the content'}).press('Enter')
    await expectTabToReachSpace()
    await page.getByLabel('Find a space').fill('S19')
    await texts(page, '.spaces b').toHaveLength(11)
    await page.keyboard.press('Tab')
    await page.keyboard.press('Enter')
    await expectTabToReachSpace()
    await expect.poll(() => page.title()).toBe('db/s19 – Vearch')
    expect(faults).toEqual([])
  })

  test('the same search is sent again, with its facets and its exact search', async () => {
    await addSpace('again', [
      {name: 'text', type: 'string', index: {type: 'FTS'}},
      {name: 'kind', type: 'string', index},
      vector('a', 2, 'HNSW'),
    ])
    const add = (kind: string) => upsert('again', [{_id: kind, text: 'two words', kind, a: [kind.length, 1]}])
    await add('a')
    const {page, faults} = await open('data/db/again/search')
    const searchAgain = () => page.getByRole('button', {name: 'Search', exact: true}).click()
    await texts(page, '.hits li').toHaveLength(1)
    await add('bb')
    await searchAgain()
    await texts(page, '.hits li').toHaveLength(2)
    await texts(page, '.facet label').toHaveLength(2)

    await page.route('**/document/{search,count}', (route) => route.abort())
    await page.evaluate(`location.hash = '#/data/db/again/search?q=two%20words&id=a'`)
    await page.locator('.found').getByText('the router does not answer').waitFor()
    await texts(page, '.facet label').toHaveLength(0)
    await page.unroute('**/document/{search,count}')
    await searchAgain()
    // The document that the search begins at is no hit.
    await page.getByText('1 of the 1 that an exact search finds').waitFor()
    await texts(page, '.facet label').toHaveLength(1)
    await add('ccc')
    await searchAgain()
    await page.getByText('2 of the 2 that an exact search finds').waitFor()
    await texts(page, '.facet label').toHaveLength(2)
    expect(faults).toEqual([])
  })

  test('searches while a scroll hangs, and adds pictures and JSON paths when it ends', async () => {
    const {page, faults} = await open('rest')
    let release = () => {}
    const released = new Promise<void>((resolve) => {
      release = resolve
    })
    await page.route('**/document/scroll', (route) => released.then(() => route.continue()))
    await page.evaluate(`location.hash = '#/data/db/odd/documents'`)
    await page.getByText('Reading the documents…').waitFor()
    await page.evaluate(`location.hash = '#/data/db/odd/search?id=d3'`)
    await page.getByText('12 hits in').waitFor()
    expect(await page.locator('canvas').count()).toBe(0)
    release()
    await texts(page, '.hits li:not(.missed) canvas').toHaveLength(12)
    await page.getByRole('checkbox', {name: 'Ann'}).waitFor()
    expect(faults).toEqual([])
  })

  test('the map says when it is of the oldest documents only', async () => {
    await addSpace('long', [vector('a', 1, 'FLAT')])
    await upsert(
      'long',
      Array.from({length: 10_001}, (_, n) => ({_id: `${n}`, a: [n]})),
    )
    const {page, faults} = await open('data/db/long/map')
    await page.getByText('among only 10,000 of the 10,001 documents: the oldest').waitFor()
    await page.getByRole('link', {name: 'db/odd'}).click()
    await page.getByText('15 random documents').waitFor()
    expect(await page.getByText('the oldest').count()).toBe(0)
    expect(faults).toEqual([])
  })

  test('lists the newest slow requests, says what is missing, and shows none as running after a failure', async () => {
    const {page, faults} = await open('rest')
    // The later a request is, the shorter it is.
    const requests = Array.from({length: 30}, (_, n) => ({
      ...{id: `${n}`, role: 'ps', node: '1', route: 'search', phases: {}},
      ...{since: new Date(n * 60_000).toISOString(), ms: 90 - n},
    }))
    const errors = [{role: 'ps', node: '3', error: 'timeout'}]
    await page.route(/ui\/requests/, (route) => route.fulfill({json: {code: 0, data: {requests, errors}}}))
    await page.getByRole('link', {name: 'Requests', exact: true}).click()
    const [running, slow] = ['.card[aria-label="Running now"]', '.card[aria-label="Slow ones"]']
    const times = requests.map(({ms}) => `${ms}`)
    await texts(page, `${running} tbody th`).toEqual(times.slice(0, 25))
    await texts(page, `${slow} tbody th`).toEqual(times.toReversed().slice(0, 25))
    await page.getByText('and 5 more: vearchctl requests list').waitFor()
    await page.getByText('and 5 more: vearchctl requests slow').waitFor()
    await texts(page, `${slow} [role=alert] li`).toEqual(['Server 3: timeout'])
    await page.route(/ui\/requests/, (route) => route.abort())
    await texts(page, 'p[role=alert]').toHaveLength(2)
    await texts(page, `${running} tbody th`).toEqual([])
    await texts(page, `${slow} tbody th`).toHaveLength(25)
    expect(faults).toEqual([])
  })

  test('a request follows the address, and outlasts a change of language', async () => {
    const {page, faults} = await open('rest?path=/servers')
    await page.getByLabel('Path').waitFor()
    await page.evaluate(`location.hash = '#/rest?path=/document/query&body={}'`)
    await page.getByLabel('Body').fill('{"mine": 1}')
    await page.getByRole('button', {name: '中文'}).click()
    expect(await page.getByLabel('路径').inputValue()).toBe('/document/query')
    expect(await page.getByLabel('请求体').inputValue()).toBe('{"mine": 1}')
    expect(faults).toEqual([])
  })

  test('a filter is applied as it was typed, or says that it is not', async () => {
    await addSpace('typed', [
      ...Object.entries({n: 'long', ok: 'bool', day: 'date', meta: 'json'}).map(([name, type]) => ({
        name,
        type,
        index,
      })),
      vector('a', 1, 'FLAT'),
    ])
    const days = ['2026-01-10', '2026-01-11', '2026-01-11']
    await upsert(
      'typed',
      days.map((day, n) => ({_id: `${n}`, n, day, ok: true, meta: {'a  b': n}, a: [n]})),
    )
    const {page, faults} = await open('data/db/typed/documents')
    await page.getByRole('button', {name: 'Add a filter'}).click()
    await setFilter(page, 'n', '1,000')
    await texts(page, '[role=alert]').toEqual([expect.stringContaining('not applied: type a number')])
    await expectAccessible(page)
    await setFilter(page, 'ok', 'yes')
    await texts(page, '[role=alert]').toEqual([expect.stringContaining('not applied: type true or false')])
    await setFilter(page, 'day', '1768089600')
    await texts(page, 'tbody th .excerpt').toEqual(['1', '2'])
    await page.getByLabel('Field', {exact: true}).selectOption({index: 3})
    await page.getByLabel('Value').fill('2')
    await texts(page, 'tbody th .excerpt').toEqual(['2'])
    const sent = page.waitForRequest((request) => /:9007199254740993\b/.test(request.postData() ?? ''))
    await setFilter(page, 'n', '+9007199254740993')
    await sent
    expect(faults).toEqual([])
  })

  test('shows no answer as the JSON of a document or a space that was deleted', async () => {
    await addSpace('gone', spaces.words.fields)
    await upsert(
      'gone',
      ['x', 'y'].map((_id) => ({_id, text: 'word', a: [1, 2, 3, 4]})),
    )
    const {page, faults} = await open('data/db/gone/search')
    await texts(page, '.hit .name').toEqual(['x', 'y'])
    await cluster.ask('POST', '/document/delete', {db_name: 'db', space_name: 'gone', document_ids: ['x']})
    await page.getByRole('button', {name: 'JSON'}).first().click()
    await page.getByRole('alert').getByText('The document "x" does not exist.').waitFor()
    await cluster.ask('DELETE', '/dbs/db/spaces/gone')
    await page.getByRole('button', {name: 'JSON'}).last().click()
    await texts(page, '[role=alert]').toHaveLength(2)
    expect(await page.locator('pre').count()).toBe(0)
    expect(faults).toEqual([])
  })

  test('goes on when the router is back', async () => {
    await addSpace('back', [vector('a', 1, 'FLAT')])
    await upsert(
      'back',
      Array.from({length: 60}, (_, n) => ({_id: `${n}`, a: [n]})),
    )
    const {page, faults} = await open('data/db/back/search?id=1')
    await page.getByText('12 hits in').waitFor()
    const failOnce = (verb: string) => page.route(`**/document/${verb}`, (route) => route.abort(), {times: 1})
    await failOnce('query')
    await page.getByRole('button', {name: 'Another document'}).click()
    await page.getByText('the router does not answer').waitFor()
    await page.getByRole('searchbox').fill('2')
    await page.keyboard.press('Enter')
    await page.getByText('12 hits in').waitFor()

    await failOnce('scroll')
    await page.getByRole('link', {name: 'Documents', exact: true}).click()
    await page.getByRole('button', {name: 'Try again'}).click()
    await page.getByText('50 documents shown').waitFor()
    await failOnce('scroll')
    await page.getByRole('button', {name: 'Show more'}).click()
    await page.getByRole('button', {name: 'Try again'}).click()
    await page.getByText('60 documents shown').waitFor()
    await texts(page, '[role=alert]').toEqual([])
    expect(faults).toEqual([])
  })

  test('offers every GET of the router that reads', async () => {
    const {page, faults} = await open('rest')
    const description = await fetch(`${cluster.routers[0]?.url}/openapi.json`)
    const {paths} = (await description.json()) as {paths: Record<string, object>}
    const refused = []
    for (const [path] of Object.entries(paths).filter(([, methods]) => 'get' in methods)) {
      await page.getByLabel('Path').fill(path)
      if (await page.getByRole('button', {name: 'Send'}).isDisabled()) refused.push(path)
    }
    expect(refused).toEqual(['/schedule/clean_task'])
    await page.getByLabel('Path').fill('dbs')
    await page.getByText('Begin the path with a slash').waitFor()
    expect(faults).toEqual([])
  })

  test('long names do not widen a narrow window', async () => {
    const name = 'w'.repeat(60)
    await addSpace('wide', [{name, type: 'string', index}, vector('a', 1, 'FLAT')])
    await upsert('wide', [{_id: 'x', [name]: name, a: [1]}])
    const {page, faults} = await open('rest')
    await page.setViewportSize({width: 360, height: 800})
    for (const [view, last] of Object.entries({search: '.hit dt', map: '.legend li', documents: 'td', schema: 'td'})) {
      await page.evaluate(`location.hash = '#/data/db/wide/${view}'`)
      await page.locator(last).first().waitFor()
      if (view === 'documents') await page.getByRole('button', {name: 'Add a filter'}).click()
      expect(await page.evaluate('document.documentElement.scrollWidth'), view).toBe(360)
    }
    expect(faults).toEqual([])
  })
})
