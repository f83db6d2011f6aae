import {execFileSync} from 'node:child_process'
import {existsSync, readFileSync} from 'node:fs'
import {mkdtemp, readdir, rm} from 'node:fs/promises'
import {getPriority, release, tmpdir} from 'node:os'
import {join} from 'node:path'
import {describe, expect, onTestFinished, test} from 'vitest'
import {packageRoot} from '../../src/env/process/package-root.js'
import {hasThreadPriorities} from '../../src/env/process/threads.js'
import {until} from '../harness/until.js'
import {WholeCluster} from '../harness/whole-cluster.js'

const shortSlice = 300_000
/** Linux 6.12 is the first that lets a thread choose its slice, and some kernels do not show it. */
const hasSlices =
  existsSync('/proc/self/sched') &&
  release().localeCompare('6.12', 'en', {numeric: true}) >= 0 &&
  sliceOf(process.pid) > 0

function sliceOf(thread: number | string): number {
  return Number(/^se\.slice\s*:\s*(\d+)/m.exec(readFileSync(`/proc/${thread}/sched`, 'utf8'))?.[1])
}

async function startServer(): Promise<number> {
  const directory = await mkdtemp(join(tmpdir(), 'priorities-'))
  const {process} = await WholeCluster.start({directory})
  onTestFinished(async () => {
    await process.end('SIGKILL')
    await rm(directory, {recursive: true, force: true})
  })
  return process.pid as number
}

test.runIf(hasThreadPriorities && getPriority() < 19)(
  'a server lowers the priority of the four threads of V8, and of no other',
  async () => {
    const pid = await startServer()
    const lowered = async () =>
      (await readdir(`/proc/${pid}/task`)).filter((id) => getPriority(Number(id)) > getPriority())
    await until('threads have a lower priority', async () => (await lowered()).length >= 4)
    expect(await lowered()).toHaveLength(4)
  },
)

describe.runIf(hasSlices && getPriority() >= 0)('the time slice', () => {
  /** Shortens the slice of a new process, and returns its scheduler statistics and those of its child. */
  function shortenedUnder(...launcher: [string, ...string[]]): string[] {
    const script = `
      const {shortenTimeSlice} = await import(${JSON.stringify(join(packageRoot, 'dist/src/env/process/time-slice.js'))})
      shortenTimeSlice()
      child_process.execFileSync('cat', ['/proc/' + process.pid + '/sched', '/proc/self/sched'], {stdio: 'inherit'})`
    const [program, ...words] = launcher
    return String(execFileSync(program, [...words, process.execPath, '-e', script])).split(/^cat \(/m)
  }
  const short = new RegExp(`^se\\.slice\\s*:\\s*${shortSlice}$`, 'm')

  test('of a server is short for the thread that answers, and for no other', async () => {
    const pid = await startServer()
    const threads = await readdir(`/proc/${pid}/task`)
    expect(threads.filter((id) => sliceOf(id) === shortSlice)).toEqual([`${pid}`])
  })

  test('is not inherited, and leaves the niceness as it was', () => {
    const [own, child] = shortenedUnder('nice', '-n', '19')
    expect(own).toMatch(short)
    expect(child).not.toMatch(short)
    for (const each of [own, child]) expect(each).toMatch(/^prio\s*:\s*139$/m)
  })

  test('stays as it is under a policy that the operator has chosen', () => {
    const [own] = shortenedUnder('chrt', '--batch', '0')
    expect(own).not.toMatch(short)
    expect(own).toMatch(/^policy\s*:\s*3$/m)
  })
})
