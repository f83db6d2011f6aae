/**
 * Runs the chaos test on a program with a planted bug, to show that the test detects it. The chosen bug appears when
 * processes die. Most bugs that the simulator finds need a power failure instead.
 */
import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {cp, mkdir, rm, symlink} from 'node:fs/promises'
import {join} from 'node:path'
import {afterAll, expect} from 'vitest'
import {describe, it} from '../harness/with-etcd.js'
import {plant} from '../sim/mutants/apply.js'
import {planted} from '../sim/mutants/planted.js'

const root = join(import.meta.dirname, '..', '..')
const copy = join(root, 'dist', 'mutants', 'chaos')
const plan = join(import.meta.dirname, '..', 'chaos', 'plans', 'every-server-dies.json')
const minutes = 60_000

/** Copies the built package, and puts the bug into the copy. */
async function packaged(bug: string): Promise<void> {
  const mutant = planted.find(({name}) => name.startsWith(bug))
  if (mutant === undefined) throw new Error(`no bug '${bug}' is planted`)
  await rm(copy, {recursive: true, force: true})
  await mkdir(copy, {recursive: true})
  await plant(join(root, 'dist'), join(copy, 'dist'), mutant)
  // The bundles are not copied, so the program loads the modules that have the bug.
  const built = ['command-names.json', 'commands', 'manifest.json', 'kernels.wasm', 'engine-worker.cjs', 'ui']
  for (const part of ['package.json', 'bin', ...built.map((name) => `dist/${name}`)]) {
    await cp(join(root, part), join(copy, part), {recursive: true})
  }
  await symlink(join(root, 'node_modules'), join(copy, 'node_modules'))
}

describe('the chaos test, on a program with a planted bug,', () => {
  afterAll(() => rm(copy, {recursive: true, force: true}))

  it(
    'detects that a restart drops the entries after the stored commit index',
    async () => {
      await packaged('truncate a committed entry')
      const main = join(copy, 'dist', 'test', 'chaos', 'main.js')
      const child = spawn(process.execPath, [main, '--seed', '5', '--plan', plan], {
        stdio: ['ignore', 'pipe', 'inherit'],
      })
      let said = ''
      child.stdout.setEncoding('utf8').on('data', (text: string) => {
        said += text
      })
      const [code] = await once(child, 'close')
      const [, kept] = /kept: (\S+)/.exec(said) ?? []
      if (kept !== undefined) await rm(kept, {recursive: true, force: true})
      expect(code, said).toBe(1)
      expect(said).toMatch(/^P[12]: /m)
    },
    10 * minutes,
  )
})
