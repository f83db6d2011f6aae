/** Moves the metadata of a stopped master from the embedded store to an etcd that the master runs. */
import type {Config} from '../../../config/config.js'
import type {Env} from '../../../env/env.js'
import type {Environment} from '../../../node/etcd-binary.js'
import {type MigratedMetadata, migrateToEtcd} from '../../../node/etcd-migration.js'
import {isLocalAddress} from '../../../node/local-address.js'
import {ownMaster} from '../../../node/own-master.js'
import {proposal} from '../../session/changes/proposal.js'
import type {PreparedAction} from '../nodes/prepared-action.js'

export interface MetadataMigration {
  readonly config: Config
  /** The name of the master's `[[masters]]` entry; by default the one with an address of this host. */
  readonly name: string | undefined
  readonly environment: Environment
  readonly signal: AbortSignal
}

/** Errors: see `migrateToEtcd`. */
export function prepareMigration(env: Env, {name, ...request}: MetadataMigration): PreparedAction<MigratedMetadata> {
  const master = ownMaster(request.config, name, isLocalAddress)
  const step = `move the embedded metadata of master ${master.name} to etcd`
  const subject = request.config.global.data[0] ?? ''
  return {
    plan: proposal('master etcd migrate', [{step, subject, before: 'embedded', after: 'etcd'}]),
    apply: async () => ({rows: [await migrateToEtcd(env, {...request, master})], source: null, warnings: []}),
  }
}
