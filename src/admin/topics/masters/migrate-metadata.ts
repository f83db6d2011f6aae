/** Changes to the metadata of a stopped master: its move from the embedded store to etcd, and the recovery of etcd. */
import type {Env} from '../../../env/env.js'
import {type MigratedMetadata, type MigrationRequest, migrateToEtcd} from '../../../node/etcd-migration.js'
import {recoverEtcd} from '../../../node/etcd-recovery.js'
import {ownMaster} from '../../../node/own-master.js'
import {proposal} from '../../session/changes/proposal.js'
import type {PreparedAction} from '../nodes/prepared-action.js'

export interface MetadataMigration extends Omit<MigrationRequest, 'master'> {
  /** The name of the master's `[[masters]]` entry; by default the one with an address of this host. */
  readonly name: string | undefined
}

/** Errors: see `migrateToEtcd`. */
export function prepareMigration(env: Env, {name, ...request}: MetadataMigration): PreparedAction<MigratedMetadata> {
  const master = ownMaster(request.config, name)
  const step = `move the embedded metadata of master ${master.name} to etcd`
  const subject = request.config.global.data[0] ?? ''
  return {
    plan: proposal('master etcd migrate', [{step, subject, before: 'embedded', after: 'etcd'}]),
    apply: async () => ({rows: [await migrateToEtcd(env, {...request, master})], source: null, warnings: []}),
  }
}

/** Errors: see `recoverEtcd`. */
export function prepareEtcdRecovery(env: Env, {name, ...request}: MetadataMigration): PreparedAction<MigratedMetadata> {
  const master = ownMaster(request.config, name)
  const step = `remove all members from etcd but that of master ${master.name}`
  return {
    plan: proposal('master etcd recover', [{step, subject: request.config.global.data[0] ?? ''}], {
      isDestructive: true,
    }),
    apply: async () => ({rows: [await recoverEtcd(env, {...request, master})], source: null, warnings: []}),
  }
}
