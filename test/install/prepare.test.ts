/** `bin/prepare.js` in a clone whose build notes each run, and ends when the file `go` exists. */
import {execFile} from 'node:child_process'
import {existsSync} from 'node:fs'
import {cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {promisify} from 'node:util'
import {afterEach, beforeEach, expect, test} from 'vitest'
import {until} from '../harness/until.js'

const root = join(import.meta.dirname, '..', '..')
const build = 'echo built >> builds; until [ -e go ]; do sleep 0.05; done; mkdir dist'
let clone: string
const inClone = (...path: string[]) => join(clone, ...path)
const prepare = () => promisify(execFile)(process.execPath, [inClone('bin', 'prepare.js')])
const needNode = (node: string) =>
  writeFile(inClone('package.json'), JSON.stringify({type: 'module', engines: {node}, scripts: {build}}))

beforeEach(async () => {
  clone = await mkdtemp(join(tmpdir(), 'prepare-'))
  await mkdir(inClone('src'))
  await cp(join(root, 'bin'), inClone('bin'), {recursive: true})
  await symlink(join(root, 'node_modules'), inClone('node_modules'))
  await needNode('>=26.10')
})
afterEach(() => rm(clone, {recursive: true}))

test('a second run waits for the build of the first, and does not repeat it', async () => {
  const first = prepare()
  await until('the build runs', () => existsSync(inClone('builds')))
  const second = prepare()
  await new Promise((resolve) => second.child.stderr?.once('data', resolve))
  await writeFile(inClone('go'), '')
  await first
  expect((await second).stderr).toContain(`waiting for process ${first.child.pid},`)
  expect(await readFile(inClone('builds'), 'utf8')).toBe('built\n')
  expect(existsSync(inClone('.cache', 'prepare.lock'))).toBe(false)
})

test('the lock of a process that has ended holds nobody up', async () => {
  const aboveEveryPid = 2 ** 31 - 1
  await mkdir(inClone('.cache'))
  await writeFile(inClone('.cache', 'prepare.lock'), String(aboveEveryPid))
  await writeFile(inClone('go'), '')
  expect((await prepare()).stderr).not.toContain('waiting')
  expect(existsSync(inClone('dist', '.built'))).toBe(true)
})

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number)

test.each([
  ['prepare.js', `${major + 1}.0`],
  ['run.cjs', `${major}.${minor + 1}`],
])('%s refuses a Node.js older than %s', async (program, oldest) => {
  await needNode(`>=${oldest}`)
  await expect(promisify(execFile)(process.execPath, [inClone('bin', program)])).rejects.toMatchObject({
    code: 1,
    stderr: expect.stringContaining(
      `needs Node.js ${oldest} or newer, and ${process.execPath} is ${process.versions.node}`,
    ),
  })
  expect(existsSync(inClone('builds'))).toBe(false)
})
