import {mkdtemp, readdir, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, beforeEach, expect} from 'vitest'
import {embeddedToml} from '../../src/config/embedded.js'
import {loadConfig} from '../../src/config/load.js'
import {requireConfig} from '../../src/config/loaded.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {EmbeddedStore} from '../../src/meta/embedded/embedded-store.js'
import {EtcdStore} from '../../src/meta/etcd-store.js'
import {migrateToEtcd} from '../../src/node/etcd-migration.js'
import {etcdSpecFor} from '../../src/node/etcd-spec.js'
import {EtcdSupervisor} from '../../src/node/etcd-supervisor.js'
import {freePorts} from '../harness/etcd.js'
import {describe, test} from '../harness/with-etcd.js'

const env = systemEnv(silentLog)
let directory: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'migration-test-'))
})
afterEach(() => rm(directory, {recursive: true, force: true}))

async function configWithRecords(records: number) {
  const [client, peer] = await freePorts(2)
  const text = embeddedToml(directory).replace(/2370|2390/g, (port) => String(port === '2370' ? client : peer))
  const config = requireConfig(loadConfig(text, 'test'))
  const store = new EmbeddedStore({directory: join(config.global.data[0] ?? '', 'metadata')}, env)
  await store.start()
  const {id} = await store.grantLease(60)
  await store.transact({then: [{type: 'put', key: '/vearch/server/1', value: 'x', lease: id}]})
  for (let at = 0; at < records; at += 1) {
    const value = at === 7 ? Buffer.alloc(3_000_000, 1) : Buffer.from([at % 256])
    await store.transact({then: [{type: 'put', key: `/vearch/space/1/${at}`, value}]})
  }
  await store.stop()
  const [master] = config.masters
  if (master === undefined) throw new Error('the embedded default has a master')
  return {config, master, environment: process.env, signal: new AbortController().signal}
}

const dataOf = ({config}: Awaited<ReturnType<typeof configWithRecords>>) => readdir(config.global.data[0] ?? '')

describe('migrateToEtcd', () => {
  test('copies everything except records with a lease', async () => {
    const request = await configWithRecords(300)
    const {records, before} = await migrateToEtcd(env, request)
    expect(records).toBe(300)
    expect((await dataOf(request)).toSorted()).toEqual(['etcd', before.replace(/.*\//, '')])

    const supervisor = new EtcdSupervisor(etcdSpecFor(request.config, request.master.name), env)
    await supervisor.start()
    const etcd = new EtcdStore({endpoints: [supervisor.endpoint]}, env)
    const {kvs} = await etcd.range('')
    expect(kvs.map(({value}) => value.length).toSorted((a, b) => b - a)).toEqual([3_000_000, ...Array(299).fill(1)])
    await etcd.close()
    await supervisor.stop()
  })

  test('changes nothing if it fails, and takes the place of what an interrupted one left', async () => {
    const request = await configWithRecords(3)
    const environment = {VEARCH_ETCD_BIN: '/nonexistent'}
    await expect(migrateToEtcd(env, {...request, environment})).rejects.toMatchObject({errorName: 'ETCD_MISSING'})
    await expect(migrateToEtcd(env, {...request, signal: AbortSignal.abort()})).rejects.toThrow()
    expect(await dataOf(request)).toContain('metadata')
    // As if the process had been killed between the two renames.
    const left = etcdSpecFor(request.config, request.master.name).dataDir
    await env.disk.makeDirectory(join(left, 'member'))
    expect((await migrateToEtcd(env, request)).records).toBe(3)
    await expect(migrateToEtcd(env, request)).rejects.toMatchObject({errorName: 'NOT_FOUND'})
  })
})
