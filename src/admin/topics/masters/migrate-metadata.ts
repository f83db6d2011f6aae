/** Moves the metadata of a stopped master from the embedded store to an etcd that the master runs. */
import type {Config} from '../../../config/config.js'
import type {Env} from '../../../env/env.js'
import type {Environment} from '../../../node/etcd-binary.js'
import {type MigratedMetadata, migrateToEtcd} from '../../../node/etcd-migration.js'
import {isLocalAddress} from '../../../node/local-address.js'
import {ownMaster} from '../../../node/own-master.js'
import {type Proposal, proposal} from '../../session/changes/proposal.js'
import type {Listing} from '../../session/listing.js'

export interface MetadataMigration {
  readonly config: Config
  /** The name of the master's `[[masters]]` entry; by default the one with an address of this host. */
  readonly name: string | undefined
  readonly environment: Environment
  readonly signal: AbortSignal
}

export function migrationPlan({config, name}: MetadataMigration): Proposal {
  const master = ownMaster(config, name, isLocalAddress)
  const step = {
    step: `move the embedded metadata of master ${master.name} to etcd`,
    subject: config.global.data[0] ?? '',
    before: 'embedded',
    after: 'etcd',
  }
  return proposal('master etcd migrate', [step])
}

/** Errors: see `migrateToEtcd`. */
export async function migrateMetadata(
  env: Env,
  {config, name, ...request}: MetadataMigration,
): Promise<Listing<MigratedMetadata>> {
  const master = ownMaster(config, name, isLocalAddress)
  return {rows: [await migrateToEtcd(env, {config, master, ...request})], source: null, warnings: []}
}
