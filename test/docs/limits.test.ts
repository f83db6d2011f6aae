import {readFile} from 'node:fs/promises'
import {expect, test} from 'vitest'
import {withLimits} from '../../bin/manual/limit-reference.js'

test('the page on requests has every limit (npm run docs)', async () => {
  const page = await readFile('docs/rest.md', 'utf8')
  expect(page).toBe(withLimits(page))
})
