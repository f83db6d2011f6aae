/**
 * The effective configuration: every key of Vearch's TOML file, with its default applied.
 *
 * Names are those of the file, so that a reader of one can read the other. The keys of each table, with their types,
 * meanings, units and defaults, are the rows of `schema.ts`.
 */
import type {ConfigKey} from './key.js'
import type {SectionName, schema} from './schema.js'

export interface Config {
  readonly global: GlobalConfig
  readonly etcd: EtcdConfig | null
  readonly masters: readonly MasterConfig[]
  readonly router: RouterConfig
  readonly ps: PsConfig
  readonly tracer: TracerConfig | null
  /** Null: connections between nodes are authenticated and not encrypted. */
  readonly tls: TlsConfig | null
}

type Table<Rows> = {readonly [Name in keyof Rows]: Rows[Name] extends ConfigKey<infer Value> ? Value : never}
export type ConfigTable<Name extends SectionName> = Table<(typeof schema)[Name]>

export type GlobalConfig = ConfigTable<'global'>
export type EtcdConfig = ConfigTable<'etcd'>
export type MasterConfig = ConfigTable<'masters'>
export type RouterConfig = ConfigTable<'router'>
export type PsConfig = ConfigTable<'ps'>
export type TracerConfig = ConfigTable<'tracer'>
/** Encryption of the connections between nodes (rpc and raft). Vearch has no such table. */
export type TlsConfig = ConfigTable<'tls'>

export type AutoBalance = GlobalConfig['auto_balance']
