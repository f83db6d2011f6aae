/** Requests that wait in the sockets of a frozen router or master until their clients give up. */
import {setTimeout as delay} from 'node:timers/promises'
import {Client} from 'undici'
import {expect, onTestFinished, test} from 'vitest'
import {TestCluster} from '../harness/cluster.js'

test.each([false, true])('take no effect when it resumes (TLS: %s)', async (withTls) => {
  const cluster = await TestCluster.start({embedded: true, withTls})
  onTestFinished(() => cluster.stop())
  await cluster.createSpace({name: 's', partition_num: 1, replica_num: 1, dimension: 2})
  for (const db of ['a', 'b']) await cluster.ask('POST', `/dbs/${db}`)
  const space = {db_name: 'db', space_name: 's'}
  const upsert = (name: string, length: number) =>
    JSON.stringify({...space, documents: Array.from({length}, (_, at) => ({_id: name + at, v: [0, 0]}))})
  const [router, master] = [cluster.routers[0], cluster.masters[0]]

  /** Returns a function that sends the request on a connection that is open already, and waits for `timeoutMs`. */
  const prepared = async (url = '', method: string, path: string, body: string | null, timeoutMs = 1_000) => {
    const client = new Client(url, {connect: {rejectUnauthorized: false}})
    await (await client.request({method: 'GET', path: '/dbs'})).body.dump()
    return () =>
      client
        .request({method, path, body, signal: AbortSignal.timeout(timeoutMs)})
        .then(({statusCode}) => statusCode, String)
        .finally(() => client.destroy())
  }
  const requests = await Promise.all([
    prepared(router?.url, 'POST', '/document/upsert', upsert('patient', 1), 30_000),
    prepared(router?.url, 'POST', '/document/upsert', upsert('small', 2)),
    prepared(router?.url, 'POST', '/document/upsert', upsert('large', 3_000)),
    prepared(router?.url, 'DELETE', '/dbs/a', null),
    prepared(master?.url, 'DELETE', '/dbs/b', null),
  ])
  for (const node of [router, master]) node?.process.signal('SIGSTOP')
  const answers = Promise.all(requests.map((send) => send()))
  await delay(3_000)
  for (const node of [router, master]) node?.process.signal('SIGCONT')
  expect(await answers).toEqual([200, ...Array(4).fill(expect.stringContaining('TimeoutError'))])

  // The time in which the others would take effect.
  await delay(1_000)
  expect(await cluster.ask('POST', '/document/count', space)).toEqual({total: 1})
  expect(await cluster.ask('GET', '/dbs')).toHaveLength(3)
})
