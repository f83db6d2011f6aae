/** The web page with the overview of a simulated cluster of 10,000 partitions, in a real browser. */
import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {gzipSync} from 'node:zlib'
import type {Browser, Page} from 'playwright-core'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import type {ClusterOverview} from '../../src/admin/topics/console/cluster-overview.js'
import {chinese} from '../../src/chinese/catalogue.js'
import {stringifyJson} from '../../src/entity/json.js'
import {systemClock} from '../../src/env/clock.js'
import {silentLog} from '../../src/env/log.js'
import {systemRandom} from '../../src/env/random.js'
import {App, closeApp, listen} from '../../src/http/app.js'
import {consoleRoutes} from '../../src/http/routes/console.js'
import {fixture, statsOf} from '../admin/cluster-fixture.js'
import {clusterOverview} from '../admin/console/whole-overview.js'
import {expectAccessible, hasBrowser, startBrowser, visit} from '../harness/browser.js'

const built = join(import.meta.dirname, '..', '..', 'dist', 'ui')
const contentTypes = {html: 'text/html', js: 'text/javascript', css: 'text/css'} as const
const partitions = 10_000
const markup = '<img src=x onerror=alert(1)>'

test('the page takes less than 150 KB', () => {
  const sizes = readdirSync(built).map((name) => gzipSync(readFileSync(join(built, name))).length)
  expect(sizes.reduce((sum, size) => sum + size, 0)).toBeLessThan(150_000)
})

describe.skipIf(!hasBrowser)('a cluster of 10,000 partitions with a dead server', () => {
  let browser: Browser
  let app: App
  let url: string

  beforeAll(async () => {
    const snapshot = fixture((cluster) => {
      cluster.addSpace(
        2,
        markup,
        Array.from({length: partitions}, (_, at) => at + 10),
      )
      cluster.fail(3)
      cluster.stats.set(1, statsOf(1, 1))
    })
    app = new App({log: silentLog, clock: systemClock, random: systemRandom, authenticator: null})
    const proxy = {forward: () => Promise.reject(new Error('there is no master'))} as never
    consoleRoutes(
      app,
      {proxy},
      {
        async file(name) {
          const contentType = contentTypes[name.split('.')[1] as keyof typeof contentTypes]
          return contentType === undefined ? null : {contentType, bytes: readFileSync(join(built, name)), tag: name}
        },
        overview: async (language) => stringifyJson(clusterOverview(snapshot, language === 'zh' ? chinese : {})),
      },
    )
    url = `http://127.0.0.1:${await listen(app, {host: '127.0.0.1', port: 0})}/ui`
    browser = await startBrowser()
  })
  afterAll(async () => {
    await browser?.close()
    if (app !== undefined) await closeApp(app)
  })

  async function changeOverview(page: Page, change: (overview: ClusterOverview) => Partial<ClusterOverview>) {
    const {data} = (await (await fetch(`${url}/cluster`)).json()) as {data: ClusterOverview}
    await page.route('**/ui/cluster?*', (route) => route.fulfill({json: {code: 0, data: {...data, ...change(data)}}}))
  }

  test('shows every server, the faults in a few lines, and a partition by its number', async () => {
    const {page, faults} = await visit(browser, url)
    await page.getByRole('heading', {name: 'Server 3'}).waitFor()
    const dead = page.getByRole('listitem').filter({has: page.getByRole('heading', {name: 'Server 3'})})
    expect(await dead.getByRole('img').getAttribute('aria-label')).toContain('10002 with a fault')
    expect(await page.getByText('and 9,999 more').count()).toBeGreaterThan(0)
    // Three partitions lack their replica on this server, and one command helps them all.
    expect(await page.getByText('vearchctl node start ps', {exact: false}).count()).toBe(1)
    // The keyboard is enough to choose a partition.
    await page.getByLabel('Find partition').focus()
    await page.keyboard.type('4711')
    await page.getByText(`of web/${markup}`).waitFor()
    await page.getByText('server 3: fault').waitFor()
    await expectAccessible(page)
    expect(faults).toEqual([])
  })

  test('says "at least" while the documents of a partition are not known', async () => {
    const {page, faults} = await visit(browser, url)
    for (const [docs, shown] of [
      [0, '305'],
      [null, 'at least 305'],
    ] as const) {
      await changeOverview(page, ({partitions}) => ({
        docs: 305,
        partitions: partitions.slice(0, 1).map((each) => ({...each, docs})),
      }))
      await page.getByText(shown, {exact: true}).waitFor()
    }
    expect(faults).toEqual([])
  })

  test('claims no health while there is no new overview', async () => {
    const {page, faults} = await visit(browser, url)
    const beWell = () =>
      changeOverview(page, ({health}) => ({
        ...{health: {...health, word: 'OK', reasons: []}, findings: [], partitions: []},
        ...{masters: [{address: 'm1'}], routers: []},
      }))
    await beWell()
    await page.getByRole('heading', {name: 'All is well'}).waitFor()
    await page.route('**/ui/cluster?*', (route) => route.fulfill({json: {code: 1, msg: 'timeout'}}))
    await page.getByRole('heading', {name: 'The state is not known'}).waitFor()
    await page.getByText('vearchctl doctor', {exact: true}).waitFor()
    expect(await page.locator('.old .processes li').allInnerTexts()).toEqual(['m1 unknown'])
    await expectAccessible(page)
    await page.reload()
    await page.getByText('vearchctl doctor', {exact: true}).waitFor()
    await beWell()
    await page.getByRole('heading', {name: 'All is well'}).waitFor()
    expect(await page.locator('.old').count()).toBe(0)
    expect(faults).toEqual([])
  })

  test('a cordon does not hide that a server is dead', async () => {
    const {page, faults} = await visit(browser, url)
    await changeOverview(page, ({nodes}) => ({nodes: nodes.map((node) => ({...node, cordoned: true}))}))
    await page.getByText('failed · cordoned').waitFor()
    expect(faults).toEqual([])
  })

  test('is readable in Chinese, in the dark and on a phone', async () => {
    const phone = {locale: 'zh-CN', colorScheme: 'dark', viewport: {width: 390, height: 844}} as const
    const {page, faults} = await visit(browser, url, phone)
    await page.getByRole('heading', {name: '服务器 3'}).waitFor()
    await expectAccessible(page)
    const width = await page.evaluate('document.documentElement.scrollWidth')
    expect(width).toBeLessThanOrEqual(390)
    const copy = page.getByRole('button', {name: '复制'})
    const heights = await copy.evaluateAll((buttons) => buttons.map((button) => button.getBoundingClientRect().height))
    expect(Math.max(...heights)).toBeLessThan(40)
    expect(faults).toEqual([])
  })
})
