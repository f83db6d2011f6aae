/** A partition server with one partition that it alone has, on any disk and engine. */
import {join} from 'node:path'
import type {OldEngine} from '../../src/conversion/old-engine.js'
import type {OpenReplicaEngine} from '../../src/engine/engine.js'
import {type NodeId, partitionId} from '../../src/entity/ids.js'
import type {Space} from '../../src/entity/space.js'
import type {Clock} from '../../src/env/clock.js'
import type {Disk} from '../../src/env/disk.js'
import type {Log} from '../../src/env/log.js'
import {ConversionTurns} from '../../src/ps/conversion/conversion-turns.js'
import {Partitions} from '../../src/ps/partitions.js'
import {partitionsOnDisk} from '../../src/ps/replica/partition-files.js'
import type {PartitionHost} from '../../src/ps/replica/partition-opening.js'
import type {PartitionReplica} from '../../src/ps/replica/partition-replica.js'
import type {LogDamage} from '../../src/raftstore/wal/log-damage.js'
import {openSharedLog} from '../../src/raftstore/wal/open-shared-log.js'
import type {WriteAheadLog} from '../../src/raftstore/wal/write-ahead-log.js'
import type {PsCaller} from '../../src/rpc/ps-api.js'
import {inlineEngines} from '../harness/engines.js'
import {SeededRandom, testSeed} from '../harness/random.js'
import {alone, here, testConfig, testEnv, testSpace} from './fixtures.js'

const id = partitionId(1)

export interface OneServer {
  readonly log: WriteAheadLog
  readonly damage: LogDamage
  readonly partitions: Partitions
  /** Throws the errors of `Partitions.get`. */
  partition(): PartitionReplica
  stop(): Promise<void>
}

export interface OneServerOptions {
  readonly openEngine?: OpenReplicaEngine
  readonly clock?: Clock
  /** Of a partition that is created. */
  readonly space?: Space
  readonly ps?: Partial<PartitionHost['config']['ps']>
  readonly oldEngine?: OldEngine
  readonly segmentBytes?: number
  /** Further data directories. */
  readonly otherRoots?: readonly string[]
  /** `resource_limit_rate`. */
  readonly rate?: number
  readonly rpc?: PsCaller
  readonly events?: Log
  /** The other members of the group. `rpc` reaches all of them. */
  readonly others?: readonly NodeId[]
  readonly isRemoved?: PartitionHost['isRemoved']
  readonly settingsOf?: PartitionHost['settingsOf']
  readonly raft?: Partial<PartitionHost['raft']>
  /** False if the metadata does not list the partition, which then stays closed. */
  readonly isListed?: boolean
}

/** Opens the partition, or creates it if the disk has none. */
export async function serverOn(root: string, disk: Disk, options: OneServerOptions = {}): Promise<OneServer> {
  // The salts of the log are part of the bytes that tests damage, so they are seeded too.
  const random = new SeededRandom(testSeed())
  const env = {...testEnv, disk, random, clock: options.clock ?? testEnv.clock, log: options.events ?? testEnv.log}
  const {log, damage} = await openSharedLog(env, {
    directory: join(root, 'raft'),
    segmentBytes: options.segmentBytes ?? 64 * 1024,
    partitions: async () => (await partitionsOnDisk(disk, [root])).map(partitionId),
  })
  const config = testConfig([root, ...(options.otherRoots ?? [])])
  const partitions = new Partitions({
    ...alone,
    ...(options.rpc === undefined ? {} : {rpc: options.rpc}),
    ...(options.others === undefined ? {} : membersWith(options.others)),
    ...(options.settingsOf === undefined ? {} : {settingsOf: options.settingsOf}),
    raft: {...alone.raft, ...options.raft},
    isRemoved: options.isRemoved ?? alone.isRemoved,
    env,
    config: {
      ...config,
      global: {...config.global, resource_limit_rate: options.rate ?? 1},
      ps: {...config.ps, ...options.ps},
    },
    nodeId: here,
    sharedLog: log,
    openEngine: options.openEngine ?? inlineEngines(disk, env.clock),
    damage,
    conversions: options.oldEngine && new ConversionTurns(options.oldEngine, env.clock),
  })
  const isThere = await disk.exists(join(root, 'meta', '1'))
  await partitions.recover({ip: '127.0.0.1', p_ids: isThere && options.isListed !== false ? [id] : [], spaces: []})
  if (!isThere) await partitions.create(id, options.space ?? testSpace())
  return {
    log,
    damage,
    partitions,
    partition: () => partitions.get(id),
    async stop() {
      await partitions.stop()
      await log.close()
    },
  }
}

function membersWith(others: readonly NodeId[]): Pick<PartitionHost, 'membersOf' | 'peers'> {
  return {membersOf: async () => [here, ...others], peers: {rpc: (node) => ({host: `node ${node}`, port: 1})}}
}

export async function idsIn(partition: PartitionReplica): Promise<string[]> {
  const query = {filter: null, offset: 0, limit: 100_000, projection: {fields: [], vectors: []}}
  return (await partition.reads.query(query)).map((document) => document.id)
}
