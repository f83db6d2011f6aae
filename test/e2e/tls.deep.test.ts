/** A cluster whose servers and routers use mutual TLS. */
import {readFile, writeFile} from 'node:fs/promises'
import {expect, it} from 'vitest'
import {Authority} from '../harness/certificates.js'
import {TestCluster} from '../harness/cluster.js'
import {runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'

async function swapAddresses(servers: TestCluster['servers']): Promise<void> {
  await Promise.all(servers.map(({process}) => process.end()))
  const parts = await Promise.all(servers.map(async ({conf}) => (await readFile(conf, 'utf8')).split('[ps]')))
  for (const [at, {conf, process}] of servers.entries()) {
    await writeFile(conf, `${parts[at]?.[0]}[ps]${parts[1 - at]?.[1]}`)
    process.start()
  }
}

it('a cluster with mutual TLS replicates documents, answers requests, and works after two servers have swapped their addresses and one is lost', async () => {
  const authority = await Authority.make()
  const {cert_file, key_file} = await authority.sign('node')
  const files = Object.entries({cert_file, key_file, ca_file: authority.ca_file})
  const tls = files.map(([key, path]) => `${key} = "${path}"`).join('\n')
  const cluster = await TestCluster.start({ps: 3, global: `[tls]\n${tls}\nmutual = true`})
  try {
    await cluster.createSpace({name: 'kept', partition_num: 1, replica_num: 3, dimension: 2})
    const at = {db_name: 'db', space_name: 'kept'}
    const write = (id: string) =>
      cluster.request('POST', '/document/upsert?timeout=2000', {...at, documents: [{_id: id, v: [1, 2]}]})
    const isWritten = async (id: string) => {
      const {body} = await write(id)
      return ((body.data ?? {}) as {total?: number}).total === 1
    }
    await until('the first document is written', () => isWritten('first'), 20_000)
    const {code, body: ping} = await runJson(['node', 'ping', '--conf', cluster.conf])
    const ok = {word: 'ok'}
    expect([code, ping.data]).toMatchObject([0, Array(3).fill({rpc: ok, heartbeat: ok, replicate: ok})])
    await swapAddresses(cluster.servers.slice(0, 2))
    await cluster.whenReady()
    // The server that has stayed must reach the one that is left.
    await cluster.servers[0]?.process.end('SIGKILL')
    await until('another is written without one of the servers', () => isWritten('second'), 20_000)
    const query = {...at, document_ids: ['first', 'second'], load_balance: 'leader'}
    expect(await cluster.ask('POST', '/document/query', query)).toMatchObject({total: 2})
  } finally {
    await cluster.stop()
    await authority.remove()
  }
})
