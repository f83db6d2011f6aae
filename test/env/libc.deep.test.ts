import {spawnSync} from 'node:child_process'
import {join} from 'node:path'
import {describe, expect, test} from 'vitest'
import {packageRoot} from '../../src/env/process/package-root.js'
import {canTrace} from '../chaos/strace.js'
import {advisedSizes, givesHugePagesOnRequest} from '../harness/huge-pages.js'

const hasGlibc = 'glibcVersionRuntime' in (process.report.getReport() as {header: object}).header

const moduleOf = (name: string) => `await import(${JSON.stringify(join(packageRoot, 'dist/src/env/process', name))})`

function run(script: string, [program, ...words]: [string, ...string[]] = [process.execPath]) {
  return spawnSync(program, [...words, '-e', script], {encoding: 'utf8', timeout: 30_000, killSignal: 'SIGKILL'})
}

describe.runIf(hasGlibc)('freed memory', () => {
  /** Frees 200 MB between buffers that stay, and prints the log, or `released` when half of it has left the process. */
  const script = `
    const {MemoryRelease} = ${moduleOf('memory-release.js')}
    const {collectGarbage} = ${moduleOf('v8-settings.js')}
    const clock = {after: (_, run) => {
      const timer = setTimeout(run, 50)
      return {cancel: () => clearTimeout(timer)}
    }}
    const release = new MemoryRelease({clock, log: {info: (event) => console.log(event)}})
    globalThis.buffers = Array.from({length: 4_000}, () => Buffer.alloc(50_000, 1))
    buffers = buffers.filter((_, at) => at % 20 === 19)
    collectGarbage('all')
    await timers.promises.setTimeout(200)
    const before = process.memoryUsage.rss()
    release.start()
    setInterval(() => {
      if (before - process.memoryUsage.rss() < 100e6) return
      console.log('released')
      process.exit()
    }, 10).unref()`

  test('is returned to the system, without a warning', () => {
    expect(run(script)).toMatchObject({status: 0, stdout: 'released\n', stderr: ''})
  })

  test('is kept without node:ffi, which is logged once', () => {
    const ended = run(script, [process.execPath, '--no-experimental-ffi'])
    expect(ended).toMatchObject({status: 0, stdout: 'memory.release.unavailable\n'})
  })

  test.runIf(canTrace)('is returned by a process that can still exit while every fsync fails', () => {
    const failing = ['-f', '-o', '/dev/null', '-e', 'trace=fsync', '-e', 'inject=fsync:error=EIO']
    // Unlike strace itself, `timeout` also ends the traced process.
    const ended = run(script, ['timeout', '--signal=KILL', '20', 'strace', ...failing, process.execPath])
    expect(ended).toMatchObject({status: 0, stdout: 'released\n'})
  })
})

test.runIf(givesHugePagesOnRequest)('huge pages are requested for exactly the given part of a shared memory', () => {
  const {stdout, stderr} = run(`
    const {preferHugePages} = ${moduleOf('huge-pages.js')}
    const {buffer} = new WebAssembly.Memory({initial: 200, maximum: 200, shared: true})
    preferHugePages(new Uint8Array(buffer, 65_536, 9_000 * 1_024))
    console.log(fs.readFileSync('/proc/self/smaps', 'utf8'))`)
  expect(advisedSizes(stdout)).toContain(9_000 * 1_024)
  expect(stderr).toBe('')
})
