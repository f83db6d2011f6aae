import {mkdtempSync, rmSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {buildSync} from 'esbuild'
import {onTestFinished} from 'vitest'
import {ThreadedRuntime} from '../../../src/engine/runtime/threaded-runtime.js'
import {type Clock, systemClock} from '../../../src/env/clock.js'
import {systemDisk} from '../../../src/env/disk.js'
import {type Log, silentLog} from '../../../src/env/log.js'

/** A runtime whose workers know the trial tasks. It stops with the test. Its timers run `speed` times as fast as real ones. */
export function trialRuntime({cores = 2, speed = 1} = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'vearchctl-worker-'))
  const program = join(folder, 'worker.cjs')
  const contents = `
    import {serveTasks} from '../../../src/engine/runtime/serve-tasks.js'
    import {trialTasks} from './trial-tasks.js'
    serveTasks(trialTasks)`
  const define = {'import.meta.url': 'programUrl'}
  buildSync({
    stdin: {contents, resolveDir: import.meta.dirname},
    bundle: true,
    platform: 'node',
    define,
    outfile: program,
  })
  const events: string[] = []
  const note = (event: string) => void events.push(event)
  const log: Log = {...silentLog, info: note, error: note}
  const clock: Clock = {...systemClock, after: (ms, callback) => systemClock.after(ms / speed, callback)}
  const runtime = new ThreadedRuntime({clock, disk: systemDisk, log}, {cores, program})
  // As after an upgrade, workers start without the file.
  rmSync(folder, {recursive: true})
  onTestFinished(() => runtime.stop())
  return {runtime, events, clock}
}
