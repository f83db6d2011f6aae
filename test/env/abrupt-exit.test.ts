import {execFileSync, spawnSync} from 'node:child_process'
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, onTestFinished, test} from 'vitest'

const compiled = join(import.meta.dirname, '..', '..', 'dist', 'src', 'env', 'abrupt-exit.js')

/** The usual clean-up waits for every thread, and one that opens a named pipe without a writer never ends. */
const program = `
  import {open} from 'node:fs'
  const {skipNativeCleanupAtExit} = await import(process.argv[1])
  skipNativeCleanupAtExit()
  open(process.argv[2], () => {})
  console.error('last words')
  setTimeout(() => process.exit(24), 100)
`

test.runIf(process.platform === 'linux')('a process ends with its exit code although a thread hangs', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'abrupt-exit-'))
  onTestFinished(() => rm(directory, {recursive: true}))
  const pipe = join(directory, 'pipe')
  execFileSync('mkfifo', [pipe])
  const words = ['--input-type=module', '-e', program, compiled, pipe]
  const {status, stderr} = spawnSync(process.execPath, words, {
    encoding: 'utf8',
    timeout: 60_000,
    killSignal: 'SIGKILL',
  })
  expect([status, stderr]).toEqual([24, 'last words\n'])
})
