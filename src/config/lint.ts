/**
 * Settings that are allowed but unwise. Pure. Faults that make a file unusable are found by `load.ts`.
 */

import {isAbsolute} from 'node:path'
import {sentence, type Text} from '../entity/sentence.js'
import {collectorUrl} from './collector-url.js'
import type {Config} from './config.js'
import type {ConfigFinding, LoadedConfig} from './loaded.js'
import {isLoopback} from './ports.js'

interface Advice {
  readonly key: string
  readonly severity: 'warning' | 'note'
  readonly text: Text
  readonly hint: Text
}

export function lintConfig({config, values}: LoadedConfig): ConfigFinding[] {
  if (config === null) return []
  const lines = new Map(values.map(({key, origin}) => [key, origin.from === 'file' ? origin.line : null]))
  return [...security(config), ...paths(config), ...masters(config), ...timing(config), ...tracing(config)].map(
    (advice) => ({
      ...advice,
      line: lines.get(advice.key) ?? null,
    }),
  )
}

const warning = (key: string, text: Text, hint: Text): Advice => ({key, severity: 'warning', text, hint})
const note = (key: string, text: Text, hint: Text): Advice => ({key, severity: 'note', text, hint})

/** Passwords that are published in Vearch's files and documentation. */
const publicSignkeys = new Set(['secret', 'vearch', 'root'])

function security({global, masters, tls}: Config): Advice[] {
  const {signkey, skip_auth} = global
  if (masters.every(({address}) => isLoopback(address))) return []
  const open = sentence`masters and routers accept all requests without a password`
  const known = sentence`this secret is an example from the Vearch documentation, so anyone may know it`
  return [
    ...(skip_auth ? [warning('global.skip_auth', open, sentence`set it to false, and set signkey to a secret`)] : []),
    ...(tls?.verify_host === false && !tls.mutual
      ? [
          note(
            'tls.verify_host',
            sentence`nodes accept any certificate that ca_file signed, for any address`,
            sentence`use a CA that signs only certificates of nodes`,
          ),
        ]
      : []),
    ...(publicSignkeys.has(signkey)
      ? [warning('global.signkey', known, sentence`set your own secret before the first start`)]
      : []),
  ]
}

function paths({global: {data, log}, tls}: Config): Advice[] {
  const certificates = (['cert_file', 'key_file', 'ca_file'] as const).flatMap((key) =>
    tls === null ? [] : [[`tls.${key}`, tls[key]] as const],
  )
  const directories = [...data.map((path) => ['global.data', path] as const), ['global.log', log] as const]
  return [...directories, ...certificates].flatMap(([key, path]) => [
    ...(isAbsolute(path)
      ? []
      : [
          warning(
            key,
            sentence`${path} is relative to the directory in which the node is started`,
            sentence`use an absolute path`,
          ),
        ]),
    ...(/^(\/private)?\/tmp(\/|$)|^\/var\/tmp(\/|$)/.test(path)
      ? [
          warning(
            key,
            sentence`${path} is in a temporary directory, which the system may empty`,
            sentence`use a permanent directory`,
          ),
        ]
      : []),
  ])
}

function masters({masters, global}: Config): Advice[] {
  const local = masters.filter(({address}) => isLoopback(address))
  const count = masters.length
  return [
    ...(local.length > 0 && local.length < count
      ? [
          warning(
            'masters',
            sentence`some masters have a loopback address, which other machines cannot reach`,
            sentence`use addresses that all nodes can reach`,
          ),
        ]
      : []),
    ...(count === 1 && !global.self_manage_etcd
      ? [
          note(
            'masters',
            sentence`there is only one master; while it is down, nothing can be created or moved`,
            sentence`use three masters, so that one of them can fail`,
          ),
        ]
      : []),
    ...(count > 1 && count % 2 === 0
      ? [
          warning(
            'masters',
            sentence`${count} masters tolerate no more failures than ${count - 1}`,
            sentence`use an odd number of masters`,
          ),
        ]
      : []),
  ]
}

function tracing({tracer}: Config): Advice[] {
  if (tracer === null) return []
  const {host, sample_type: type, sample_param: param} = tracer
  const isShare = type === 'probabilistic' || type === 'remote'
  return [
    ...(host === '' || collectorUrl(host) === null
      ? [
          warning(
            'tracer.host',
            sentence`nothing is traced, because this is not the address of a collector`,
            sentence`set it to host:port, for example 127.0.0.1:4318`,
          ),
        ]
      : []),
    ...(param < 0 || (isShare && param > 1)
      ? [
          warning(
            'tracer.sample_param',
            sentence`${param} is not a valid parameter of sample_type ${type}`,
            sentence`use a share from 0 to 1, or the traces per second for ratelimiting`,
          ),
        ]
      : []),
  ]
}

function timing({ps, router, global}: Config): Advice[] {
  const leaseMs = ps.ps_heartbeat_timeout * 1000
  /** Vearch's raft starts an election after at most 9 ticks without a heartbeat. */
  const electionMs = ps.heartbeat_interval * 9
  return [
    ...(ps.rpc_timeout >= 1000
      ? [
          warning(
            'ps.rpc_timeout',
            sentence`${ps.rpc_timeout} seconds is unusually long`,
            sentence`set it in seconds; only router.rpc_timeout is in milliseconds`,
          ),
        ]
      : []),
    ...(router.rpc_timeout < 100
      ? [
          warning(
            'router.rpc_timeout',
            sentence`${router.rpc_timeout} milliseconds is unusually short`,
            sentence`set it in milliseconds; only ps.rpc_timeout is in seconds`,
          ),
        ]
      : []),
    ...(leaseMs < electionMs
      ? [
          warning(
            'ps.ps_heartbeat_timeout',
            sentence`a server counts as down after ${leaseMs} ms, but electing a new leader can take ${electionMs} ms`,
            sentence`increase it, or decrease ps.heartbeat_interval`,
          ),
        ]
      : []),
    ...(global.resource_limit_rate > 0.95
      ? [
          warning(
            'global.resource_limit_rate',
            sentence`too little space is left to compact and rebuild data`,
            sentence`use 0.9 or less`,
          ),
        ]
      : []),
    ...(global.resource_limit_rate < 0.5
      ? [
          warning(
            'global.resource_limit_rate',
            sentence`writes are refused as soon as ${Math.round(global.resource_limit_rate * 100)} % of the disk or of the memory is in use`,
            sentence`use 0.9`,
          ),
        ]
      : []),
    ...(global.level === 'DEBUG' || global.level === 'TRACE'
      ? [
          note(
            'global.level',
            sentence`level ${global.level} logs every repeated attempt`,
            sentence`use INFO in production`,
          ),
        ]
      : []),
  ]
}
