/**
 * Chromium for tests of the web page. Without it on the path, those tests are skipped.
 *
 * A visit fails its test if the page throws, breaks its content policy, or asks any server but its own.
 */
import {existsSync} from 'node:fs'
import {createRequire} from 'node:module'
import {delimiter, join} from 'node:path'
import {type Browser, type BrowserContextOptions, chromium, type Page} from 'playwright-core'
import {expect} from 'vitest'
import {SeededRandom, testSeed} from './random.js'
import {allowedMs} from './repeatable.js'

const path = (process.env.PATH ?? '').split(delimiter).map((directory) => join(directory, 'chromium'))
const executablePath = path.find((file) => existsSync(file))
export const hasBrowser = executablePath !== undefined

export function startBrowser(): Promise<Browser> {
  if (executablePath === undefined) throw new Error('there is no chromium on the path')
  // In containers, the sandbox of Chromium lacks the rights that it needs.
  return chromium.launch({executablePath, args: ['--no-sandbox']})
}

export interface Visit {
  readonly page: Page
  /** What the page did wrong so far. */
  readonly faults: readonly string[]
}

export async function visit(browser: Browser, url: string, options: BrowserContextOptions = {}): Promise<Visit> {
  const context = await browser.newContext({viewport: {width: 1280, height: 860}, locale: 'en-GB', ...options})
  // The page chooses random documents.
  await context.addInitScript(
    `{const random = new (${SeededRandom})(${testSeed()}); Math.random = () => random.next()}`,
  )
  const page = await context.newPage()
  const faults: string[] = []
  const {origin} = new URL(url)
  page.on('request', (request) => {
    if (!request.url().startsWith(origin) && !request.url().startsWith('data:')) faults.push(`asked ${request.url()}`)
  })
  page.on('pageerror', ({message}) => faults.push(message))
  page.on('dialog', (dialog) => {
    faults.push(`dialog ${dialog.message()}`)
    void dialog.dismiss()
  })
  page.on('console', (message) => {
    // An answer that is an error is logged by the browser, and shown by the page.
    if (message.type() === 'error' && !/Failed to load resource/.test(message.text())) faults.push(message.text())
  })
  page.setDefaultTimeout(allowedMs(30_000))
  await page.goto(url)
  return {page, faults}
}

const axe = createRequire(import.meta.url)('axe-core') as {readonly source: string}

interface AxeReport {
  readonly violations: readonly {readonly id: string; readonly nodes: readonly {readonly html: string}[]}[]
}

/** Contrast, labels and roles, as axe-core judges them. */
export async function expectAccessible(page: Page): Promise<void> {
  await page.evaluate(axe.source)
  const {violations} = (await page.evaluate('axe.run()')) as AxeReport
  expect(violations.map(({id, nodes}) => `${id}: ${nodes.map(({html}) => html).join(' ')}`)).toEqual([])
}
