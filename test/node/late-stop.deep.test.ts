/** The timeouts of a stop add up if etcd is frozen. The process ends in time all the same (P13). */
import {once} from 'node:events'
import {readFile} from 'node:fs/promises'
import {request} from 'node:http'
import {join} from 'node:path'
import {expect, onTestFinished} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {test} from '../harness/with-etcd.js'

test('a master with a frozen etcd and an unfinished request ends without waiting for both', async () => {
  const cluster = await TestCluster.start({ps: 0, routers: 1})
  onTestFinished(() => cluster.stop())
  const [master] = cluster.masters
  const pid = Number.parseInt(await readFile(join(cluster.directory, 'm1', 'data', 'etcd-m1.pid'), 'utf8'), 10)
  const headers = {expect: '100-continue', 'content-length': '2'}
  const unfinished = request(`${master?.url}/dbs/shop`, {method: 'POST', headers}).on('error', () => {})
  await once(unfinished, 'continue')
  process.kill(pid, 'SIGSTOP')
  // On Linux, etcd ends with its master. Elsewhere it has to run again to take its SIGTERM.
  if (process.platform !== 'linux') onTestFinished(() => void process.kill(pid, 'SIGCONT'))
  const code = await master?.process.end('SIGTERM')
  expect([code, master?.process.output]).toEqual([0, expect.stringContaining('the orderly stop took too long')])
})
