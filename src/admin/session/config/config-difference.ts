/**
 * Compares the effective settings of two sources. A source is a configuration file or a running partition server, which
 * may have been started with another file or with flags.
 */

import {type ValueInForce, valuesInForce} from '../../../config/in-force.js'
import {requireConfig} from '../../../config/loaded.js'
import {nodeId} from '../../../entity/ids.js'
import {sentence} from '../../../entity/sentence.js'
import type {Server} from '../../../entity/server.js'
import type {Env} from '../../../env/env.js'
import {notFound} from '../../../errors/coded-error.js'
import {decodeRecord} from '../../../meta/repository.js'
import type {Listing} from '../listing.js'
import type {Session} from '../session.js'
import {readConfig} from './read-config.js'

export interface ConfigDifference {
  readonly key: string
  readonly before: unknown
  readonly after: unknown
}

export interface ConfigSources {
  readonly env: Env
  /** Called only if a server is named. */
  session(): Session
}

/**
 * `before` and `after` are each a file or the id of a server. Errors: NOT_FOUND, CONFIG_ERROR, and those of the request
 * to the server.
 */
export async function configDifference(
  sources: ConfigSources,
  before: string,
  after: string,
): Promise<Listing<ConfigDifference>> {
  const [old, now] = await Promise.all([valuesOf(sources, before), valuesOf(sources, after)])
  const keys = [...new Set([...old.keys(), ...now.keys()])]
  const rows = keys.flatMap((key): ConfigDifference[] => {
    const [was, is] = [old.get(key), now.get(key)]
    if (JSON.stringify(was?.value) === JSON.stringify(is?.value)) return []
    return [{key, before: shown(was), after: shown(is)}]
  })
  return {rows, source: `${before} → ${after}`, warnings: [], exit: rows.length === 0 ? 'ok' : 'different'}
}

async function valuesOf({env, session}: ConfigSources, named: string): Promise<ReadonlyMap<string, ValueInForce>> {
  const values = /^\d+$/.test(named)
    ? await valuesOfServer(session(), Number(named))
    : valuesInForce(requireConfig(await readConfig(env, named)))
  return new Map(values.map((value) => [value.key, value]))
}

async function valuesOfServer(session: Session, id: number): Promise<readonly ValueInForce[]> {
  const meta = await session.reading()
  const record = await meta.get(meta.keys.server(nodeId(id)))
  if (record === null) throw notFound(sentence`node ${id} is down`, 'vearchctl node list')
  const {ip: host, rpc_port: port} = decodeRecord<Server>(record.value)
  return (await (await session.nodes()).demand({id: nodeId(id), host, port}, 'configuration', {})).values
}

function shown(value: ValueInForce | undefined): unknown {
  if (value === undefined) return null
  return value.isSecret && value.value !== '' ? '***' : value.value
}
