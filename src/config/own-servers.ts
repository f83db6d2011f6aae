/**
 * The data directories and ports of several partition servers on one machine: in one process, with which a developer has
 * replicas, or each in a process of its own, which uses several cores. Pure.
 *
 * The first server has the settings that a single one would have. A cluster that was started with one server can therefore be
 * started with more and finds its data. If it is started with fewer again, the missing servers are down.
 */

import {join} from 'node:path'
import {sentence} from '../entity/sentence.js'
import {misuse} from '../errors/coded-error.js'
import type {Config} from './config.js'

/** The servers share the memory and the cores of one process, so more of them would show nothing new. */
export const serversMax = 16
/** Distance between a port of one server and the same port of the next. The ports of one server are closer together. */
const portStep = 10

export interface StartPlace {
  /** Null if the embedded default is used. */
  readonly conf: string | null
  /** Replaces the directories of the configuration; null keeps them. */
  readonly dataDirectories: readonly string[] | null
}

/**
 * Returns the data directories of the servers. Without a file, the servers' data is in `data` below each directory. Errors: USAGE for
 * a path that lost letters, because the data would be in a directory that nobody named.
 */
export function startData({global}: Config, {conf, dataDirectories}: StartPlace): readonly string[] {
  if (dataDirectories === null) return global.data
  const unclear = dataDirectories.find((directory) => directory.includes('\ufffd'))
  if (unclear !== undefined) {
    throw misuse(sentence`--data-dir ${unclear} is not UTF-8`, sentence`set the terminal to UTF-8`)
  }
  return conf === null ? dataDirectories.map((directory) => join(directory, 'data')) : dataDirectories
}

/** The data directories of server number `at`, counted from 0. */
export function serverData(directories: readonly string[], at: number): readonly string[] {
  return at === 0 ? directories : directories.map((directory) => join(directory, `ps${at + 1}`))
}

/** The configuration of server number `at`, counted from 0. */
export function serverConfig(config: Config, at: number): Config {
  const {global, ps} = config
  const moved = at * portStep
  return {
    ...config,
    global: {...global, data: [...serverData(global.data, at)]},
    ps: {
      ...ps,
      rpc_port: ps.rpc_port + moved,
      raft_heartbeat_port: ps.raft_heartbeat_port + moved,
      raft_replicate_port: ps.raft_replicate_port + moved,
    },
  }
}

/**
 * The configuration of process number `at`, counted from 0, of several that share the router's port. Each router also has a port of
 * its own, at which masters and operators reach just this process. Logs are beside each other like the data.
 */
export function processConfig(config: Config, at: number): Config {
  const {global, ps, router} = serverConfig(config, at)
  const moved = at * portStep
  // With the default ports, the monitoring port of the ninth process would be the first one's port for heartbeats, and so on.
  const earlier = Array.from({length: at}, (_, other) => serverConfig(config, other).ps)
  const taken = earlier.flatMap((other) => [other.rpc_port, other.raft_heartbeat_port, other.raft_replicate_port])
  const nextFree = (port: number): number => (taken.includes(port) ? nextFree(port + 1) : port)
  const monitored = (port: number) => (port > 0 ? nextFree(port + moved) : port)
  return {
    ...config,
    global: {...global, log: at === 0 ? global.log : join(global.log, `ps${at + 1}`)},
    ps: {...ps, monitor_port: monitored(ps.monitor_port)},
    router: {...router, port: router.port + moved + portStep, monitor_port: monitored(router.monitor_port)},
  }
}
