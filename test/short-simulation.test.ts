/** Simulates a whole cluster in virtual time. The deep layer runs more seeds. */
import {execFile} from 'node:child_process'
import {join} from 'node:path'
import {promisify} from 'node:util'
import {expect, test} from 'vitest'

const program = join(import.meta.dirname, '..', 'dist', 'test', 'sim', 'main.js')

test('a simulated cluster breaks no promise', async () => {
  const {stdout} = await promisify(execFile)(process.execPath, [program, '--seed', '1', '--seconds', '40']).catch(
    (thrown: {stdout: string}) => thrown,
  )
  expect(stdout).toMatch(/^sim: .* 0 failures$/m)
})
