/** The two ways to run a cluster on one machine, each with one partition server. */
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {basic, TestCluster} from '../test/harness/cluster.js'
import {WholeCluster} from '../test/harness/whole-cluster.js'

export interface Shape extends Pick<TestCluster, 'ask'> {
  readonly url: string
  readonly headers: Readonly<Record<string, string>>
  /** Runs `task` with the data directory of the partition server, which is stopped meanwhile. */
  whileStopped(task: (data: string) => Promise<void>): Promise<void>
  stop(): Promise<void>
}

export const shapes: Readonly<Record<string, () => Promise<Shape>>> = {
  async 'one node'() {
    const directory = await mkdtemp(join(tmpdir(), 'bench-node-'))
    let cluster = await WholeCluster.start({directory})
    return {
      get url() {
        return cluster.url
      },
      headers: {authorization: basic('root', 'secret')},
      ask: (method, path, body) => cluster.ask(method, path, body),
      async whileStopped(task) {
        await cluster.process.end()
        await task(join(directory, 'data'))
        cluster = await WholeCluster.start({directory})
      },
      async stop() {
        await cluster.process.end('SIGKILL')
        await rm(directory, {recursive: true, force: true, maxRetries: 5})
      },
    }
  },

  async 'separate roles'() {
    const cluster = await TestCluster.start({})
    return {
      url: cluster.routers[0]?.url ?? '',
      headers: {},
      ask: (method, path, body) => cluster.ask(method, path, body),
      async whileStopped(task) {
        for (const {process, data} of cluster.servers) {
          await process.end('SIGTERM')
          await task(data)
          process.start()
        }
        await cluster.whenReady()
      },
      stop: () => cluster.stop(),
    }
  },
}
