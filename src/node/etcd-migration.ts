/**
 * Moves the embedded metadata of a master to an etcd that this master runs. The master is stopped meanwhile.
 *
 * 1. A new etcd member starts in a directory of its own, on a port that no node asks, and gets every record.
 * 2. Its records are compared with the source, and it asks for the same login.
 * 3. Its directory is renamed to the one where the master looks for its etcd, and then the embedded store is renamed.
 *
 * The master uses the embedded store as long as that has its name. So the last rename decides, and whatever fails before it
 * changes nothing. Records that live by a lease are left out: the lease would end with the move, and their owners write them
 * again when they reach the new etcd.
 */
import {dirname, join} from 'node:path'
import type {Config, MasterConfig} from '../config/config.js'
import {sentence} from '../entity/sentence.js'
import type {Env} from '../env/env.js'
import {CodedError, notFound} from '../errors/coded-error.js'
import {EmbeddedStore} from '../meta/embedded/embedded-store.js'
import {EtcdStore} from '../meta/etcd-store.js'
import {EtcdMaintenance} from '../meta/etcd-store-maintenance.js'
import type {KeyValue, MetaStore, Operation} from '../meta/store.js'
import {probePort} from '../ps/server/ports.js'
import type {Environment} from './etcd-binary.js'
import {etcdSpecFor} from './etcd-spec.js'
import {EtcdSupervisor} from './etcd-supervisor.js'
import {embeddedDirectory} from './metadata.js'
import {embeddedLogin, etcdAccounts} from './metadata-login.js'

export interface MigrationRequest {
  readonly config: Config
  readonly master: MasterConfig
  readonly environment: Environment
  readonly signal: AbortSignal
}

export interface MigratedMetadata {
  readonly master: string
  readonly records: number
  /** Where the new etcd has its data. */
  readonly etcd: string
  /** Where the metadata is kept as it was. Nothing uses it. */
  readonly before: string
}

const operationsMax = 128
/** Far below the size at which etcd refuses a request. */
const transactionBytesMax = 1024 * 1024

/** Errors: NOT_FOUND without embedded metadata, DATA_DIR_LOCKED while the master runs, ETCD_MISSING. */
export async function migrateToEtcd(env: Env, request: MigrationRequest): Promise<MigratedMetadata> {
  const {config, master, signal} = request
  const source = embeddedDirectory(config)
  if (!(await env.disk.exists(source))) {
    throw notFound(
      sentence`there is no embedded metadata in ${source}`,
      sentence`run this on the machine of the master, with the configuration file of the master`,
    )
  }
  const embedded = new EmbeddedStore({directory: source}, env)
  await embedded.start()
  try {
    const {dataDir} = etcdSpecFor(config, master.name)
    const copy = `${dataDir}.new`
    await env.disk.remove(copy)
    const records = await copyInto(copy, embedded, env, request).catch(async (thrown: unknown) => {
      await env.disk.remove(copy)
      throw thrown
    })
    signal.throwIfAborted()
    const before = await replace(env, source, copy, dataDir)
    return {master: master.name, records, etcd: dataDir, before}
  } finally {
    await embedded.stop()
  }
}

/** Returns the number of records. */
async function copyInto(
  directory: string,
  embedded: EmbeddedStore,
  env: Env,
  {config, master, environment, signal}: MigrationRequest,
): Promise<number> {
  const spec = etcdSpecFor(config, master.name)
  const supervisor = new EtcdSupervisor(
    {
      ...spec,
      dataDir: directory,
      pidFile: `${directory}.pid`,
      restartMarker: `${directory}.ready`,
      clientPort: await probePort(env.network, spec.bindHost, 0),
      // The configuration may already name the masters that will join later.
      initialCluster: spec.initialCluster.filter(({name}) => name === master.name),
      clusterState: 'new',
    },
    env,
    environment,
  )
  try {
    await supervisor.start()
    const etcd = new EtcdStore({endpoints: [supervisor.endpoint]}, env)
    try {
      const records = await copyRecords(embedded, etcd, signal)
      await requireEqual(embedded, etcd, signal)
      if (embeddedLogin(config) !== null) {
        const users = new EtcdMaintenance({endpoints: [supervisor.endpoint]}, env)
        await users.requireLogin(etcdAccounts(config), {signal}).finally(() => users.close())
      }
      return records
    } finally {
      await etcd.close()
    }
  } finally {
    await supervisor.stop()
    await env.disk.remove(`${directory}.ready`)
  }
}

async function copyRecords(from: MetaStore, to: MetaStore, signal: AbortSignal): Promise<number> {
  let records = 0
  let batch: Operation[] = []
  let bytes = 0
  const write = async () => {
    if (batch.length > 0) await to.transact({then: batch}, {signal})
    batch = []
    bytes = 0
  }
  for await (const {key, value} of permanentRecords(from, signal)) {
    if (batch.length === operationsMax || bytes + value.length > transactionBytesMax) await write()
    batch.push({type: 'put', key, value})
    bytes += value.length
    records += 1
  }
  await write()
  return records
}

async function requireEqual(from: MetaStore, to: MetaStore, signal: AbortSignal): Promise<void> {
  const copied = permanentRecords(to, signal)
  for await (const {key, value} of permanentRecords(from, signal)) {
    const next = await copied.next()
    if (next.done === true || next.value.key !== key || !Buffer.from(next.value.value).equals(value))
      throw new CodedError('INTERNAL_ERROR', sentence`the copy of key ${key} differs, so the metadata was not moved`)
  }
  const further = await copied.next()
  if (further.done !== true) {
    throw new CodedError(
      'INTERNAL_ERROR',
      sentence`the copy has the additional key ${further.value.key}, so the metadata was not moved`,
    )
  }
}

/** In key order. */
async function* permanentRecords(store: MetaStore, signal: AbortSignal): AsyncGenerator<KeyValue, void, void> {
  for await (const {kvs} of store.pages('', {signal})) {
    for (const kv of kvs) if (kv.lease === null) yield kv
  }
}

/** Returns the new place of the embedded metadata. */
async function replace({disk, clock}: Env, source: string, copy: string, dataDir: string): Promise<string> {
  const ending = `replaced-${clock.wallMs()}`
  // An earlier move that was interrupted between the two renames left this directory.
  if (await disk.exists(dataDir)) await disk.rename(dataDir, `${dataDir}.${ending}`)
  await disk.syncTree(copy)
  await disk.rename(copy, dataDir)
  await disk.syncDirectory(dirname(dataDir))
  const before = join(dirname(source), `metadata.${ending}`)
  await disk.rename(source, before)
  await disk.syncDirectory(dirname(source))
  return before
}
