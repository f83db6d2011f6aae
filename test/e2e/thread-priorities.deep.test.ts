import {mkdtemp, readdir, rm} from 'node:fs/promises'
import {getPriority, tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, onTestFinished, test} from 'vitest'
import {hasThreadPriorities} from '../../src/env/process/threads.js'
import {until} from '../harness/until.js'
import {WholeCluster} from '../harness/whole-cluster.js'

test.runIf(hasThreadPriorities && getPriority() < 19)(
  'a server lowers the priority of the four threads of V8, and of no other',
  async () => {
    const directory = await mkdtemp(join(tmpdir(), 'priorities-'))
    const {process} = await WholeCluster.start({directory})
    onTestFinished(async () => {
      await process.end('SIGKILL')
      await rm(directory, {recursive: true, force: true})
    })
    const lowered = async () =>
      (await readdir(`/proc/${process.pid}/task`)).filter((id) => getPriority(Number(id)) > getPriority())
    await until('threads have a lower priority', async () => (await lowered()).length >= 4)
    expect(await lowered()).toHaveLength(4)
  },
)
