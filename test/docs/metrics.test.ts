import {readFile} from 'node:fs/promises'
import {expect, test} from 'vitest'
import {withMetrics} from '../../bin/manual/metric-reference.js'

test('the page on metrics has every one (npm run docs)', async () => {
  const page = await readFile('docs/metrics.md', 'utf8')
  expect(page).toBe(withMetrics(page))
})
