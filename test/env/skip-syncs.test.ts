import {execFileSync} from 'node:child_process'
import {join} from 'node:path'
import {expect, test} from 'vitest'
import {packageRoot} from '../../src/env/package-root.js'

/** A sync of a descriptor that is not open fails, unless the kernel never looks at it. */
const script = `
import {closeSync, fdatasyncSync, fsyncSync} from 'node:fs'
const {skipSyncs} = await import(process.argv[1])
const outcomes = () => [fsyncSync, fdatasyncSync, closeSync].map((call) => {
  try { call(999); return 'done' } catch ({code}) { return code }
})
console.log(JSON.stringify([outcomes(), skipSyncs(), outcomes()]))
`

test.runIf(process.platform === 'linux')('syncs are skipped, and other system calls are not', () => {
  const module = join(packageRoot, 'dist', 'src', 'env', 'skip-syncs.js')
  const printed = execFileSync(process.execPath, ['--input-type=module', '-e', script, module], {encoding: 'utf8'})
  expect(JSON.parse(printed)).toEqual([['EBADF', 'EBADF', 'EBADF'], true, ['done', 'done', 'EBADF']])
})
