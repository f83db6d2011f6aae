/** The web page of a real router, in a real browser: an account, a search, texts that try to be markup, a dead server. */
import type {Browser} from 'playwright-core'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import {expectAccessible, hasBrowser, startBrowser, visit} from '../harness/browser.js'
import {TestCluster} from '../harness/cluster.js'

const markup = '<img src=x onerror=alert(1)>'

describe.skipIf(!hasBrowser)('the page of a router', () => {
  let browser: Browser
  let cluster: TestCluster
  let url: string

  beforeAll(async () => {
    cluster = await TestCluster.start({ps: 3, embedded: true, withAuth: true})
    const fields = [{name: 'title', type: 'string', index: {name: 'title', type: 'INVERTED'}}]
    const shape = {partition_num: 2, replica_num: 3, dimension: 4, index: 'HNSW'} as const
    await cluster.createSpace({name: 'things', fields, ...shape})
    const documents = Array.from({length: 40}, (_, n) => ({
      _id: `${markup}${n}`,
      title: n % 2 === 0 ? 'even' : markup,
      v: [n, 0, 0, 0],
    }))
    await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: 'things', documents})
    url = `${cluster.routers[0]?.url}/ui`
    browser = await startBrowser()
  })
  afterAll(async () => {
    await browser?.close()
    await cluster?.stop()
  })

  async function signedIn(view: string) {
    const visited = await visit(browser, `${url}#/${view}`)
    const {page} = visited
    await page.getByLabel('Password').fill('secret')
    await page.keyboard.press('Enter')
    return visited
  }

  test('asks for an account, and refuses a wrong password', async () => {
    const {page, faults} = await visit(browser, url)
    await page.locator('[name=user]:focus').waitFor()
    await page.keyboard.type('bo')
    await page.getByLabel('Password').fill('wrong')
    await page.keyboard.press('Enter')
    expect(await page.getByRole('alert').textContent()).toBe('The user name or the password is wrong.')
    expect(await page.getByLabel('User').inputValue()).toBe('bo')
    await expectAccessible(page)
    expect(faults).toEqual([])
  })

  test('finds the neighbours of a document, which a filter and a click change', async () => {
    const id = `${markup}20`
    const {page, faults} = await signedIn(`data/db/things/search?id=${encodeURIComponent(id)}`)
    await page.getByText('12 of the 12 that an exact search finds').waitFor()
    const neighbours = page.locator('.hits li')
    expect(await neighbours.first().textContent()).toContain(markup)
    expect(await page.locator('canvas').count()).toBe(0)
    await page.getByRole('button', {name: 'Add a filter'}).click()
    await page.getByLabel('Value').fill('even')
    await expect
      .poll(() => neighbours.allTextContents().then((texts) => texts.every((text) => /even/.test(text))))
      .toBe(true)
    await expectAccessible(page)
    await neighbours.first().getByRole('link').click()
    await page
      .getByRole('region', {name: 'Similar to'})
      .getByText(/(18|22)$/)
      .waitFor()
    expect(faults).toEqual([])
  })

  test('lists documents, fields and requests, and draws a map', async () => {
    const {page, faults} = await signedIn('data/db/things/documents')
    await page.getByText('40 documents shown').waitFor()
    expect(await page.getByRole('button', {name: 'Show more'}).count()).toBe(0)
    await expectAccessible(page)
    await page.getByRole('link', {name: 'Schema'}).click()
    await page.getByRole('cell', {name: 'HNSW'}).waitFor()
    await expectAccessible(page)
    await page.getByRole('link', {name: 'Map'}).click()
    await page.getByText('40 random documents').waitFor()
    await expectAccessible(page)
    await page.getByRole('link', {name: 'Requests'}).click()
    await page.getByRole('heading', {name: 'Slow ones'}).waitFor()
    await expectAccessible(page)
    expect(faults).toEqual([])
  })

  test('draws the map of a space with one partition, however few documents it has', async () => {
    const index = {name: 'v', type: 'FLAT'}
    const fields = [{name: 'v', type: 'vector', dimension: 3, index}]
    await cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {name: 'few', partition_num: 1, replica_num: 1, fields})
    const {page, faults} = await signedIn('data/db/few/map')
    const isDrawn = `document.querySelector('.scatter canvas').getContext('2d').getImageData(0, 0, 720, 720).data.some(Boolean)`
    await page.getByText('This space has no documents yet.').waitFor()
    // With a step of 0, all vectors are equal.
    for (const [count, step] of [
      [1, 1],
      [2, 1],
      [3, 1],
      [4, 0],
      [50, 1],
    ] as const) {
      const documents = Array.from({length: count}, (_, n) => ({_id: `${n}`, v: [1, n * step, 0]}))
      await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: 'few', documents})
      await page.getByRole('link', {name: 'Schema'}).click()
      await page.getByRole('link', {name: 'Map'}).click()
      await page.getByText(`${count} random document`).waitFor()
      await expect.poll(() => page.evaluate(isDrawn), {message: `${count} documents`}).toBe(true)
      expect(await page.getByRole('alert').count()).toBe(0)
    }
    expect(faults).toEqual([])
  })

  test('says that a space does not exist, and shows it once it does', async () => {
    const {page, faults} = await signedIn('data/db/late/schema')
    await page.getByText('There is no space db/late').waitFor()
    await expectAccessible(page)
    const index = {type: 'INVERTED'}
    const fields = [
      {name: 'city', type: 'string', index},
      {name: 'meta', type: 'json', index},
      {name: 'v', type: 'vector', dimension: 2, index: {type: 'FLAT'}},
    ]
    await cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {name: 'late', partition_num: 1, replica_num: 3, fields})
    await page.goto(`${url}#/data/db/late/documents`)
    await page.getByText('No documents match.').waitFor()
    expect(faults).toEqual([])
  })

  test('filters by a text with a comma and by a long integer in JSON, and drops a page of an earlier filter', async () => {
    const documents = Array.from({length: 120}, (_, n) => ({
      _id: `${n}`,
      city: n === 7 ? 'Paris, TX' : 'Paris',
      meta: {serial: n < 3 ? 'odd' : 'even'},
      v: [n, 0],
    }))
    const body = JSON.stringify({db_name: 'db', space_name: 'late', documents})
      .replaceAll('"odd"', '9007199254740993')
      .replaceAll('"even"', '9007199254740992')
    const headers = {authorization: `Basic ${btoa('root:secret')}`}
    await fetch(`${cluster.routers[0]?.url}/document/upsert`, {method: 'POST', headers, body})
    const {page, faults} = await signedIn('data/db/late/documents')
    await page.getByText('50 documents shown').waitFor()
    // Only requests for a later page get no answer.
    await page.route('**/document/scroll', (route) => route.request().postDataJSON().cursor ?? route.continue())
    const dropped = page.waitForEvent('requestfailed')
    await page.getByRole('button', {name: 'Show more'}).click()
    await page.getByRole('button', {name: 'Add a filter'}).click()
    await page.getByLabel('Operator').selectOption('=')
    await page.getByLabel('Value').fill('Paris, TX')
    await page.getByText('1 document shown').waitFor()
    expect((await dropped).postDataJSON()).toMatchObject({cursor: expect.any(String)})

    // A document is not its own neighbour, so the search begins at one that the filter does not match.
    await page.goto(`${url}#/data/db/late/search?id=60`)
    await page.getByRole('checkbox', {name: '9007199254740993'}).check()
    await expect.poll(() => page.locator('.hits li').count()).toBe(3)
    expect(faults).toEqual([])
  })

  test('loads the spaces again after a failure', async () => {
    const {page, faults} = await signedIn('cluster')
    await page.getByRole('heading', {name: 'Server 3'}).waitFor()
    await page.route('**/dbs', (route) => route.abort(), {times: 1})
    await page.getByRole('link', {name: 'Data'}).click()
    await page.getByRole('button', {name: 'Try again'}).click()
    await page.getByRole('heading', {name: 'Spaces'}).waitFor()
    expect(faults).toEqual([])
  })

  test('says that the state is old while the router is frozen', async () => {
    const {page, faults} = await signedIn('cluster')
    await page.getByRole('heading', {name: 'Server 3'}).waitFor()
    await page.route('**/ui/cluster?*', () => {})
    await page.getByText('There is no newer one: the router does not answer').waitFor()
    expect(faults).toEqual([])
  })

  test('shows a confined role its own spaces, and nothing of the others', async () => {
    const fields = [{name: 'v', type: 'vector', dimension: 2, index: {name: 'v', type: 'FLAT'}}]
    await cluster.ask('POST', '/dbs/db/spaces?timeout=30000', {name: 'own', partition_num: 1, replica_num: 2, fields})
    await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: 'own', documents: [{v: [1, 2]}]})
    const read = ['Cluster', 'DB', 'Space', 'Document'].map((name) => [`Resource${name}`, 'ReadOnly'])
    await cluster.ask('POST', '/roles', {name: 'team', privileges: Object.fromEntries(read), confined_to: ['db/own']})
    await cluster.ask('POST', '/users', {name: 'ann', password: 'her own', role_name: 'team'})
    const {page, faults} = await visit(browser, url)
    const answers: Promise<string>[] = []
    page.on('response', (answer) => answers.push(answer.text().catch(() => '')))
    await page.getByLabel('User').fill('ann')
    await page.getByLabel('Password').fill('her own')
    await page.keyboard.press('Enter')
    await page.getByText('Your spaces in test').waitFor()
    await page.getByText('1 of 1 writable').waitFor()
    await page.getByText('2 of 2 up').waitFor()
    expect(await page.getByRole('main').textContent()).not.toMatch(/doctor|Masters|127\.0\.0\.1|disk/)
    await expectAccessible(page)
    await page.getByRole('link', {name: 'Data'}).click()
    await page.getByRole('heading', {name: /own/}).waitFor()
    expect(String(await Promise.all(answers))).not.toContain('"things"')
    expect(String(await Promise.all(answers))).not.toContain('db/things')
    expect(await cluster.ask('GET', '/ui/cluster')).toMatchObject({spaces: expect.arrayContaining(['db/things'])})
    expect(faults).toEqual([])
  })

  test('tells a role without spaces that others may be hidden', async () => {
    const privileges = {ResourceCluster: 'ReadOnly', ResourceDB: 'ReadOnly', ResourceSpace: 'ReadOnly'}
    await cluster.ask('POST', '/roles', {name: 'newcomer', privileges, confined_to: ['later']})
    await cluster.ask('POST', '/users', {name: 'cy', password: 'his own', role_name: 'newcomer'})
    const {page, faults} = await visit(browser, url)
    await page.getByLabel('User').fill('cy')
    await page.getByLabel('Password').fill('his own')
    await page.keyboard.press('Enter')
    expect(await page.locator('.figures b').first().textContent()).toBe('0')
    await page.getByRole('link', {name: 'Data'}).click()
    await page.getByText('other spaces are hidden').waitFor()
    await page.goto(`${url}#/data/db/things`)
    await page.getByText('There is no space db/things').waitFor()
    await page.getByText('other spaces are hidden').waitFor()
    expect(faults).toEqual([])
  })

  test('a role with nothing but the documents of one space can search it', async () => {
    const privileges = {ResourceDocument: 'ReadOnly'}
    await cluster.ask('POST', '/roles', {name: 'searcher', privileges, confined_to: ['db/things']})
    await cluster.ask('POST', '/users', {name: 'di', password: 'her own', role_name: 'searcher'})
    const {page, faults} = await visit(browser, url)
    await page.getByLabel('User').fill('di')
    await page.getByLabel('Password').fill('her own')
    await page.keyboard.press('Enter')
    await page.getByRole('link', {name: 'Search a space'}).click()
    await page.getByText('lacks the privilege ResourceDB').waitFor()
    await expectAccessible(page)
    await page.getByLabel('Space').fill('db/own')
    await page.keyboard.press('Enter')
    await page.getByRole('alert').getByText('The role of your account is confined to db/things.').waitFor()
    await page.getByLabel('Space').fill('db/things')
    await page.keyboard.press('Enter')
    await page.getByText('12 hits in').waitFor()
    await page.getByRole('link', {name: 'Map'}).click()
    await page.getByText('40 random documents').waitFor()
    await page.getByRole('link', {name: 'Schema'}).click()
    await expect.poll(() => page.locator('.figures b').allInnerTexts()).toEqual(['40', '2', '3'])
    expect(await page.getByRole('alert').count()).toBe(0)
    expect(faults).toEqual([])
  })

  test('says why it asks for an account again, and then returns to the view', async () => {
    await cluster.ask('POST', '/users', {name: 'ed', password: 'his first', role_name: 'defaultClusterAdmin'})
    const {page, faults} = await visit(browser, url)
    await page.getByLabel('User').fill('ed')
    await page.getByLabel('Password').fill('his first')
    await page.keyboard.press('Enter')
    await page.getByRole('heading', {name: 'Server 3'}).waitFor()
    await cluster.ask('PUT', '/users', {name: 'ed', password: 'his second'})
    await page.getByText('no longer accepts the account ed.').waitFor()
    await page.getByLabel('Password').fill('his second')
    await page.keyboard.press('Enter')
    await page.getByRole('heading', {name: 'Server 3'}).waitFor()
    await cluster.ask('DELETE', '/users/ed')
    await page.getByText('no longer accepts the account ed.').waitFor()
    expect(await page.evaluate('sessionStorage.length')).toBe(0)
    expect(faults).toEqual([])
  })

  test('shows no space of another database than the address names', async () => {
    const {page, faults} = await signedIn('data/other')
    await page.getByText('There is no space other/*').waitFor()
    expect(faults).toEqual([])
  })

  test.each([
    ['reader', 'ReadOnly', {}, 'lacks the right to write ResourceCluster.'],
    ['tenant', 'WriteRead', {confined_to: ['db/things']}, 'is confined to some spaces'],
  ])('tells a %s why it may not see requests', async (name, right, more, why) => {
    await cluster.ask('POST', '/roles', {name, privileges: {ResourceCluster: right}, ...more})
    await cluster.ask('POST', '/users', {name, password: 'its own', role_name: name})
    const {page, faults} = await visit(browser, `${url}#/requests`)
    await page.getByLabel('User').fill(name)
    await page.getByLabel('Password').fill('its own')
    await page.keyboard.press('Enter')
    expect(await page.getByRole('region', {name: 'Slow ones'}).getByRole('alert').textContent()).toContain(why)
    expect(faults).toEqual([])
  })

  test('shows that a server has died, and what to do', async () => {
    const {page, faults} = await signedIn('cluster')
    await page.getByRole('heading', {name: 'Server 3'}).waitFor()
    await cluster.servers[2]?.process.end('SIGKILL')
    await page
      .getByText(/node \d is down/)
      .first()
      .waitFor()
    await page.getByText('vearchctl node start ps').first().waitFor()
    await expectAccessible(page)
    expect(faults).toEqual([])
  })

  test('says that the master has died, also to somebody who signs in then', async () => {
    const {page, faults} = await signedIn('cluster')
    await page.getByRole('heading', {name: 'Server 3'}).waitFor()
    await cluster.masters[0]?.process.end('SIGKILL')
    await page.getByText('Check that the masters run.').waitFor()
    await page.getByRole('heading', {name: 'The state is not known'}).waitFor()
    const late = await signedIn('cluster')
    await late.page.getByText('Check that the masters run.').waitFor()
    await late.page.goto(`${url}#/data/db/things/schema`)
    await late.page.getByText('The list of spaces and the sizes are missing').waitFor()
    expect([...faults, ...late.faults]).toEqual([])
  })
})
