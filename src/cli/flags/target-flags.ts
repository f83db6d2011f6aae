/**
 * Determines the target cluster from the flags, the environment and the contexts. `admin/session/contexts/target.ts` defines the
 * precedence.
 */
import {resolve} from 'node:path'
import type {InferredFlags} from '@oclif/core/interfaces'
import type {Contexts} from '../../admin/session/contexts/contexts.js'
import {chooseTarget, type Target, type TargetFields, targetFields} from '../../admin/session/contexts/target.js'
import {type Context, contextFiles, contextKeys} from '../../config/context.js'
import type {globalFlags} from './global-flags.js'

type Globals = InferredFlags<typeof globalFlags>

/**
 * `typed` are the names of the flags on the command line; the values of other flags come from the environment. Errors: NOT_FOUND,
 * CONFIG_ERROR.
 */
export async function targetOf(globals: Globals, typed: ReadonlySet<string>, contexts: Contexts): Promise<Target> {
  const flags = fieldsOf(globals, (name) => typed.has(name))
  const environment = fieldsOf(globals, (name) => !typed.has(name))
  const sources = {named: typed.has('context') ? (globals.context ?? null) : null, flags, environment}
  // most targets need neither of the two files
  if (sources.named === null && (flags.etcd ?? flags.conf ?? flags.snapshot) !== undefined) {
    return chooseTarget({...sources, inUse: null, contexts: new Map()})
  }
  const [inUse, known] = await Promise.all([contexts.inUse(), contexts.targets()])
  return chooseTarget({...sources, inUse, contexts: known})
}

function fieldsOf(globals: Globals, isWanted: (name: string) => boolean): TargetFields {
  const flags: Partial<Globals> = Object.fromEntries(Object.entries(globals).filter(([name]) => isWanted(name)))
  const {snapshot, 'passphrase-file': passphraseFile, at} = flags
  return {...targetFields(flags), snapshot, passphraseFile, ...pointInTimeOf(at)}
}

/** Returns only one of the two fields, so that a flag also replaces the other field from the environment. */
function pointInTimeOf(at: string | undefined): Pick<TargetFields, 'at' | 'atTime'> {
  if (at === undefined) return {}
  return /^\d+$/.test(at) ? {at: Number(at)} : {atTime: at}
}

/** The flags as fields of a context, with absolute paths for files. */
export function contextOf(globals: Globals, typed: ReadonlySet<string>): Context {
  const typedFlags = Object.entries(globals).filter(([name]) => typed.has(name) && Object.hasOwn(contextKeys, name))
  const isFile = (name: string) => contextFiles.some((file) => file === name)
  return Object.fromEntries(typedFlags.map(([name, value]) => [name, isFile(name) ? resolve(String(value)) : value]))
}
