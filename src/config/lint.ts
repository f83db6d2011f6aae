/**
 * Settings that are allowed but unwise. Pure. Faults that make a file unusable are found by `load.ts`.
 */

import {isAbsolute} from 'node:path'
import {sentence, type Text} from '../entity/sentence.js'
import {collectorUrl} from './collector-url.js'
import type {Config} from './config.js'
import type {ConfigFinding, LoadedConfig} from './loaded.js'
import {isLoopback} from './ports.js'

interface Advice extends Omit<ConfigFinding, 'line'> {
  readonly severity: 'warning' | 'note'
}

export function lintConfig({config, values}: LoadedConfig): ConfigFinding[] {
  if (config === null) return []
  const lines = new Map(values.map(({key, origin}) => [key, origin.from === 'file' ? origin.line : null]))
  const all = [security, paths, masters, timing, tracing].flatMap((check) => [...check(config)])
  return all.map((advice) => ({...advice, line: lines.get(advice.key) ?? null}))
}

const warning = (key: string, text: Text, hint: Text): Advice => ({key, severity: 'warning', text, hint})
const note = (key: string, text: Text, hint: Text): Advice => ({key, severity: 'note', text, hint})

/** Passwords that are published in Vearch's files and documentation. */
const publicSignkeys = new Set(['secret', 'vearch', 'root'])

function* security({global, masters, tls}: Config): Iterable<Advice> {
  const {skip_auth} = global
  if (masters.every(({address}) => isLoopback(address))) return
  const open = sentence`masters and routers accept all requests without a password`
  const known = sentence`this secret is an example from the Vearch documentation, so anyone may know it`
  if (skip_auth) yield warning('global.skip_auth', open, sentence`set it to false, and set signkey to a secret`)
  if (tls?.verify_host === false && !tls.mutual) {
    const text = sentence`nodes accept any certificate that ca_file signed, for any address`
    yield note('tls.verify_host', text, sentence`use a CA that signs only certificates of nodes`)
  }
  const change = sentence`set your own secret; in a cluster that has run, follow "The signkey" in docs/accounts.md`
  for (const key of ['signkey', 'second_signkey'] as const)
    if (publicSignkeys.has(global[key])) yield warning(`global.${key}`, known, change)
}

function* paths({global: {data, log}, tls}: Config): Iterable<Advice> {
  const certificates = (['cert_file', 'key_file', 'ca_file'] as const).flatMap((key) =>
    tls === null ? [] : [[`tls.${key}`, tls[key]] as const],
  )
  const directories = [...data.map((path) => ['global.data', path] as const), ['global.log', log] as const]
  for (const [key, path] of [...directories, ...certificates]) {
    if (!isAbsolute(path)) {
      const text = sentence`${path} is relative to the directory in which the node is started`
      yield warning(key, text, sentence`use an absolute path`)
    }
    if (/^(\/private)?\/tmp(\/|$)|^\/var\/tmp(\/|$)/.test(path)) {
      const text = sentence`${path} is in a temporary directory, which the system may empty`
      yield warning(key, text, sentence`use a permanent directory`)
    }
  }
}

function* masters({masters, global}: Config): Iterable<Advice> {
  const local = masters.filter(({address}) => isLoopback(address))
  const count = masters.length
  if (local.length > 0 && local.length < count) {
    const text = sentence`some masters have a loopback address, which other machines cannot reach`
    yield warning('masters', text, sentence`use addresses that all nodes can reach`)
  }
  for (const [at, {address}] of masters.entries()) {
    const text = sentence`nodes listen only on IPv4, and the port has its own key`
    if (address.includes(':'))
      yield warning(`masters[${at}].address`, text, sentence`use an IPv4 address or a host name`)
  }
  if (count === 1 && !global.self_manage_etcd) {
    const text = sentence`there is only one master; while it is down, nothing can be created or moved`
    yield note('masters', text, sentence`use three masters, so that one of them can fail`)
  }
  if (count > 1 && count % 2 === 0) {
    const text = sentence`${count} masters tolerate no more failures than ${count - 1}`
    yield warning('masters', text, sentence`use an odd number of masters`)
  }
}

function* tracing({tracer}: Config): Iterable<Advice> {
  if (tracer === null) return
  const {host, sample_type: type, sample_param: param} = tracer
  const isShare = type === 'probabilistic' || type === 'remote'
  if (host === '' || collectorUrl(host) === null) {
    const text = sentence`nothing is traced, because this is not the address of a collector`
    yield warning('tracer.host', text, sentence`set it to host:port, for example 127.0.0.1:4318`)
  }
  if (host.includes('***@'))
    yield warning('tracer.host', sentence`its user and password are not sent`, sentence`put them into tracer.headers`)
  if (param < 0 || (isShare && param > 1)) {
    const text = sentence`${param} is not a valid parameter of sample_type ${type}`
    yield warning(
      'tracer.sample_param',
      text,
      sentence`use a share from 0 to 1, or the traces per second for ratelimiting`,
    )
  }
}

function* timing({ps, router, global}: Config): Iterable<Advice> {
  const leaseMs = ps.ps_heartbeat_timeout * 1000
  /** Vearch's raft starts an election after at most 9 ticks without a heartbeat. */
  const electionMs = ps.heartbeat_interval * 9
  if (ps.rpc_timeout >= 1000) {
    const text = sentence`${ps.rpc_timeout} seconds is unusually long`
    yield warning('ps.rpc_timeout', text, sentence`set it in seconds; only router.rpc_timeout is in milliseconds`)
  }
  if (router.rpc_timeout < 100) {
    const text = sentence`${router.rpc_timeout} milliseconds is unusually short`
    yield warning('router.rpc_timeout', text, sentence`set it in milliseconds; only ps.rpc_timeout is in seconds`)
  }
  if (leaseMs < electionMs) {
    const text = sentence`a server counts as down after ${leaseMs} ms, but electing a new leader can take ${electionMs} ms`
    yield warning('ps.ps_heartbeat_timeout', text, sentence`increase it, or decrease ps.heartbeat_interval`)
  }
  if (global.resource_limit_rate > 0.95) {
    const text = sentence`too little space is left to compact and rebuild data`
    yield warning('global.resource_limit_rate', text, sentence`use 0.9 or less`)
  }
  if (global.resource_limit_rate < 0.5) {
    const text = sentence`writes are refused as soon as ${Math.round(global.resource_limit_rate * 100)} % of the disk or of the memory is in use`
    yield warning('global.resource_limit_rate', text, sentence`use 0.9`)
  }
  if (global.level === 'DEBUG' || global.level === 'TRACE') {
    const text = sentence`level ${global.level} logs every repeated attempt`
    yield note('global.level', text, sentence`use INFO in production`)
  }
}
