/** The signkey of a running cluster is changed as `docs/accounts.md` says, while documents are written and read. */

import {readFile, writeFile} from 'node:fs/promises'
import {join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {afterAll, beforeAll, expect, test} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {runCli, untilHealthy} from '../harness/run-cli.js'
import {openStore} from '../meta/stores.js'

const at = {db_name: 'db', space_name: 'space'}

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start({embedded: true, withAuth: true, ps: 3, routers: 2})
  await cluster.createSpace({name: 'space', partition_num: 1, replica_num: 3, dimension: 2})
})
afterAll(() => cluster?.stop())

async function restart(nodes: TestCluster['all'], signkeys: string): Promise<void> {
  for (const {process} of nodes) {
    const conf = join(cluster.directory, process.label, 'config.toml')
    await writeFile(conf, (await readFile(conf, 'utf8')).replace(/(?:^(?:second_)?signkey = .*\n)+/m, `${signkeys}\n`))
    await process.end('SIGTERM')
    process.start()
    await cluster.whenReady()
  }
}

test('a rolling restart is refused if the first step was left out', async () => {
  const conf = join(cluster.directory, 'hasty.toml')
  const text = await readFile(cluster.conf, 'utf8')
  await writeFile(conf, text.replace('signkey = "secret"', 'signkey = "another secret"\nsecond_signkey = "secret"'))
  const {stderr} = await runCli(['node', 'restart', '--all', '--dry-run', '--conf', conf])
  expect(stderr).toContain('first add the new one as second_signkey')
})

test('the signkey changes while every request is answered', async () => {
  const failures: string[] = []
  let written = 0
  let isOver = false
  const traffic = (async () => {
    while (!isOver) {
      const _id = `d${written}`
      const ask = (path: string, body: object) => async (router: number) =>
        (await cluster.request('POST', path, {...at, ...body}, {router, quiet: true})).body
      for (const send of [
        ask('/document/upsert?timeout=20000', {documents: [{_id, v: [written, 0]}]}),
        ask('/document/query', {document_ids: [_id]}),
      ]) {
        // A client tries the other router while one restarts.
        const first = await send(0)
        const answer = first.code === 0 ? first : await send(1)
        if (answer.code !== 0) failures.push(JSON.stringify(answer))
      }
      written += 1
      await delay(40)
    }
  })()
  await restart(cluster.all, 'signkey = "secret"\nsecond_signkey = "another secret"')
  await restart(cluster.all, 'signkey = "another secret"\nsecond_signkey = "secret"')
  await restart(cluster.masters, 'signkey = "another secret"')
  isOver = true
  await traffic
  expect([written > 100, failures]).toEqual([true, []])

  // Users keep their passwords, and the metadata knows only the new key.
  await untilHealthy(cluster.conf)
  const mayRead = async (password: string) => {
    const store = openStore(cluster.masters[0]?.etcd ?? '', {user: 'root', password})
    return store
      .count('/test/')
      .then(
        (count) => count > 0,
        () => false,
      )
      .finally(() => store.close())
  }
  expect([await mayRead('another secret'), await mayRead('secret')]).toEqual([true, false])
})
