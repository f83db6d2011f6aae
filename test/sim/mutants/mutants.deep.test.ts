/**
 * Searches for an eighth of the planted bugs, each with the plan that targets it and with a few seeds. The first run finds most
 * of them. The soak test tries more seeds and must find all of them.
 */
import {execFile} from 'node:child_process'
import {join} from 'node:path'
import {promisify} from 'node:util'
import {expect, test} from 'vitest'

const program = join(import.meta.dirname, '..', '..', '..', 'dist', 'test', 'sim', 'mutants', 'main.js')
const minutes = 60_000
/** Few seeds miss a bug now and then. */
const missedMax = 1

test('the simulator finds planted bugs', {timeout: 25 * minutes}, async () => {
  const args = [program, '--every', '8', '--seeds', '7', '--seconds', '40']
  const {stdout} = await promisify(execFile)(process.execPath, args).catch((thrown: {stdout: string}) => thrown)
  const [found = 0, tried = 0] = (/^mutants: (\d+) of (\d+) found/m.exec(stdout) ?? []).slice(1).map(Number)
  expect(tried, stdout).toBeGreaterThan(6)
  expect(found, stdout).toBeGreaterThanOrEqual(tried - missedMax)
})
