/**
 * A whole database inside a program or a test: all roles in this process, on free loopback ports and without authentication.
 *
 * ```ts
 * import {startDatabase} from 'vearchctl/database'
 *
 * await using database = await startDatabase()
 * await database.client.createDb('shop')
 * ```
 */
import {join, resolve} from 'node:path'
import {Client} from './client/client.js'
import {embeddedToml} from './config/embedded.js'
import {loadConfig} from './config/load.js'
import {requireConfig} from './config/loaded.js'
import {serversMax} from './config/own-servers.js'
import {temporaryDirectory} from './env/files/temporary-directory.js'
import {silentLog} from './env/log.js'
import {systemEnv} from './env/system-env.js'
import {CodedError, isError, paramError} from './errors/coded-error.js'
import {requireOptions} from './errors/known-options.js'
import {startNode} from './node/cluster-node.js'

export interface DatabaseOptions {
  /** Where the data stays. Without it, a temporary directory is used and removed at the end. */
  readonly directory?: string
  /** The number of partition servers, and so the most replicas; by default as many as the directory has, or 1. */
  readonly servers?: number
}

export interface Database extends AsyncDisposable {
  /** Of the router. */
  readonly url: string
  readonly client: Client
  /** Idempotent. */
  stop(): Promise<void>
}

/** Below the ports that the system gives to outgoing connections. */
const [portMin, portMax] = [2_500, 7_800]
const startsMax = 10

/** Errors: those of `node start`, such as DATA_DIR_LOCKED. */
export async function startDatabase(options: DatabaseOptions = {}): Promise<Database> {
  requireOptions('startDatabase', options, ['directory', 'servers'])
  const {directory: named} = options
  if (named !== undefined && (typeof named !== 'string' || named === '')) throw paramError('directory must be a path')
  const env = systemEnv(silentLog)
  const kept = named === undefined ? [] : await env.disk.list(join(named, 'data')).catch(() => [])
  const {servers = 1 + kept.filter((name) => /^ps\d+$/.test(name)).length} = options
  if (!Number.isInteger(servers) || servers < 1 || servers > serversMax)
    throw paramError(`servers must be 1 to ${serversMax}`)
  const {path: directory, remove: clear} =
    named === undefined ? await temporaryDirectory() : {path: resolve(named), remove: async () => {}}
  for (let starts = 1; ; starts++) {
    // `fetch` refuses some ports of other protocols, and none of these ends in 2 as the router's does.
    const at = portMin + 10 * env.random.below((portMax - portMin) / 10) + 6
    const ports = {
      rpc: at,
      heartbeat: at + 1,
      replicate: at + 2,
      api: at + 3,
      store: at + 4,
      storePeer: at + 5,
      router: at + 6,
    }
    try {
      const config = requireConfig(loadConfig(embeddedToml(directory, ports), 'embedded default'))
      const node = await startNode({
        // With replicas too, a read sees every earlier write.
        config: {...config, global: {...config.global, raft_consistent: true}},
        ...{hasConfigFile: false, roles: ['master', 'ps', 'router'], servers},
        ...{env, environment: {}, onStep: () => {}},
      })
      let stopped: Promise<void> | null = null
      const calls = new AbortController()
      // The client would otherwise retry until its timeout.
      const endCalls = () =>
        calls.abort(new CodedError('SERVICE_UNAVAILABLE', 'the database is stopped', {outcome: 'unknown'}))
      const stop = () => (stopped ??= node.stop().finally(endCalls).then(clear))
      const url = `http://127.0.0.1:${ports.router}`
      return {url, client: new Client(url, {signal: calls.signal}), stop, [Symbol.asyncDispose]: stop}
    } catch (thrown) {
      if (isError(thrown, 'PORT_TAKEN') && starts < startsMax) continue
      await clear()
      throw thrown
    }
  }
}
