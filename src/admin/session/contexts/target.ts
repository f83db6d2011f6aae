/**
 * Determines which cluster a command uses, and whether it may change it. Pure.
 *
 * There are three sources. The command line takes precedence, field by field. The remaining fields come from either the
 * environment or a context, never from both. A context named on the command line replaces the environment. The context
 * in use applies only if neither the command line nor the environment names a cluster. So a leftover variable cannot
 * combine one cluster's name with another's endpoints.
 */

import type {Context} from '../../../config/context.js'
import {didYouMean} from '../../../config/nearest.js'
import {sentence} from '../../../entity/sentence.js'
import {notFound} from '../../../errors/coded-error.js'

/** A field is null if no source sets it. */
export interface Target {
  readonly context: string | null
  readonly conf: string | null
  readonly cluster: string | null
  readonly etcd: readonly string[] | null
  readonly etcdUser: string | null
  readonly etcdPasswordFile: string | null
  readonly masters: readonly string[] | null
  readonly routers: readonly string[] | null
  readonly user: string | null
  readonly passwordFile: string | null
  readonly tls: TlsFiles | null
  /** A metadata file that is read instead of a cluster. */
  readonly snapshot: string | null
  /** The file with the passphrase for an encrypted snapshot file. */
  readonly passphraseFile: string | null
  /** The revision at which the metadata is read. */
  readonly at: number | null
  /** The time as of which the metadata is read, as the operator typed it. */
  readonly atTime: string | null
  /** If true, the operator must type the cluster's name before a destructive change. */
  readonly isProtected: boolean
  /** The setting that forbids changes; null if changes are allowed. */
  readonly readOnlyBecause: string | null
  /** The language of the output. */
  readonly language: string | null
}

export interface TlsFiles {
  readonly ca: string | null
  readonly certificate: string | null
  readonly key: string | null
  /** If true, certificates are not verified. */
  readonly isInsecure: boolean
}

export type TargetFields = {
  readonly [Field in Exclude<keyof Target, 'context' | 'readOnlyBecause'>]?: Target[Field] | undefined
} & {readonly isReadOnly?: boolean | undefined}

export interface TargetSources {
  /** The value of `--context`. */
  readonly named: string | null
  /** The fields that the command line sets. */
  readonly flags: TargetFields
  /** The fields that the environment sets. */
  readonly environment: TargetFields
  /** The context from `VEARCHCTL_CONTEXT`, or the one that `context use` chose. */
  readonly inUse: string | null
  readonly contexts: ReadonlyMap<string, TargetFields>
}

const emptyTarget: Target = {
  context: null,
  conf: null,
  cluster: null,
  etcd: null,
  etcdUser: null,
  etcdPasswordFile: null,
  masters: null,
  routers: null,
  user: null,
  passwordFile: null,
  tls: null,
  snapshot: null,
  passphraseFile: null,
  at: null,
  atTime: null,
  isProtected: false,
  readOnlyBecause: null,
  language: null,
}

/** A source that sets any of these fields names a cluster. */
const clusterFields = ['conf', 'etcd', 'masters', 'snapshot'] as const

/** Errors: NOT_FOUND for an unknown context. */
export function chooseTarget({named, flags, environment, inUse, contexts}: TargetSources): Target {
  const namesCluster = (fields: TargetFields) => clusterFields.some((name) => fields[name] !== undefined)
  const context = named ?? (namesCluster(flags) || namesCluster(environment) ? null : inUse)
  const base = context === null ? environment : requireContext(contexts, context)
  const {isReadOnly: ofBase, ...rest} = definedFields(base)
  const {isReadOnly: ofFlags, ...over} = definedFields({
    ...flags,
    isReadOnly: flags.isReadOnly ?? environment.isReadOnly,
  })
  const readOnlyBecause = ofFlags ? '--read-only' : ofBase ? `context ${context}` : null
  return {...emptyTarget, ...rest, ...over, context, readOnlyBecause}
}

/** The fields that flags and contexts set alike, because a context has the names of the flags. */
export function targetFields(given: {readonly [Key in keyof Context]?: Context[Key] | undefined}): TargetFields {
  const {cacert = null, cert = null, key = null} = given
  const isInsecure = given['insecure-skip-verify'] === true
  const hasTls = cacert !== null || cert !== null || isInsecure
  return {
    conf: given.conf,
    cluster: given.cluster,
    etcd: given.etcd,
    etcdUser: given['etcd-user'],
    etcdPasswordFile: given['etcd-password-file'],
    masters: given.master,
    routers: given.router,
    user: given.user,
    passwordFile: given['password-file'],
    tls: hasTls ? {ca: cacert, certificate: cert, key, isInsecure} : undefined,
    isReadOnly: given['read-only'] === true ? true : undefined,
  }
}

function definedFields(fields: TargetFields): Partial<Target> & {isReadOnly?: boolean} {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value != null))
}

/** Errors: NOT_FOUND. */
export function requireContext<T>(contexts: ReadonlyMap<string, T>, name: string): T {
  const context = contexts.get(name)
  if (context !== undefined) return context
  throw notFound(
    sentence`context ${name} does not exist`,
    didYouMean(name, [...contexts.keys()]) ?? 'vearchctl context list',
  )
}
