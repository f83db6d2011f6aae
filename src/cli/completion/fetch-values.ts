/** Ids and names from the cluster that a line would use, for a shell, which keeps no state between two presses of Tab. */

import {stateDirectory} from '../../admin/session/changes/journal.js'
import {Connections} from '../../admin/session/connections.js'
import {Contexts} from '../../admin/session/contexts/contexts.js'
import {Session} from '../../admin/session/session.js'
import {silentLog} from '../../env/log.js'
import {systemEnv} from '../../env/system-env.js'
import {LiveView} from '../../meta/live-view.js'
import type {MetaReading} from '../../meta/reading.js'
import type {KeyValue} from '../../meta/store.js'
import {targetOf} from '../flags/target-flags.js'
import type {ManifestFlag} from '../manifest.js'
import type {ValuesOf} from './completer.js'
import {type KnownCluster, liveValues} from './live-values.js'
import type {ValueKind} from './value-kinds.js'

/** Users do not wait longer than this for Tab. */
const timeoutMs = 1_000
/** A larger cluster gets no suggestions, because reading all its keys would take too long. */
const keysMax = 20_000

/** `flags` are those of any command, since all have the target flags. */
export async function fetchValues(kind: ValueKind, words: readonly string[], flags: ManifestFlag[]): Promise<ValuesOf> {
  const env = systemEnv(silentLog)
  const contexts = new Contexts(env.disk, process.env)
  try {
    if (kind === 'context') {
      const names = [...(await contexts.all()).keys()]
      return () => names.map((value) => ({value, description: ''}))
    }
    const {values, typed} = targetFlagsIn(words, flags)
    const target = await targetOf(values as Parameters<typeof targetOf>[0], typed, contexts)
    const connections = new Connections(target, {...env, secrets: process.env, askPassword: null})
    const session = new Session(connections, {
      timeoutMs,
      nodeTimeoutMs: timeoutMs,
      isDryRun: true,
      stateDirectory: stateDirectory(process.env),
      interrupt: new AbortController().signal,
    })
    try {
      if (kind !== 'plan') return liveValues(await viewOf(await session.reading()), false)
      const {planCandidates} = await import('./local-values.js')
      const plans = await planCandidates('', {...session.options, disk: env.disk, cluster: await session.cluster()})
      return () => plans
    } finally {
      await session.close()
    }
  } catch {
    return () => []
  }
}

async function viewOf(reading: MetaReading): Promise<KnownCluster> {
  const kvs: KeyValue[] = []
  for await (const kv of reading.scan(reading.keys.all)) {
    kvs.push(kv)
    if (kvs.length > keysMax) throw new Error('too many keys')
  }
  const once = async function* () {
    yield {type: 'snapshot' as const, kvs, revision: Math.max(1, reading.revision)}
  }
  const view = new LiveView({watch: once}, reading.keys, silentLog)
  await view.start()
  return view
}

/** The target flags from the line and from the environment. */
function targetFlagsIn(words: readonly string[], flags: readonly ManifestFlag[]) {
  const values: Record<string, unknown> = {}
  const typed = new Set<string>()
  for (const flag of flags.filter(({helpGroup}) => helpGroup === 'TARGET')) {
    const onLine = valueOnLine(flag, words)
    const text = onLine ?? (flag.env === undefined ? undefined : process.env[flag.env])
    if (onLine !== undefined) typed.add(flag.name)
    if (text !== undefined && text !== '') values[flag.name] = parsed(flag, text)
  }
  return {values, typed}
}

const lists = ['etcd', 'master', 'router']

function parsed({name, type}: ManifestFlag, text: string): unknown {
  if (type === 'boolean') return true
  return lists.includes(name) ? text.split(',').filter((part) => part !== '') : text
}

function valueOnLine({name, type}: ManifestFlag, words: readonly string[]): string | undefined {
  const at = words.findIndex((word) => word === `--${name}` || word.startsWith(`--${name}=`))
  const word = words[at]
  if (word === undefined) return undefined
  if (type === 'boolean') return 'true'
  return word.includes('=') ? word.slice(word.indexOf('=') + 1) : words[at + 1]
}
