/**
 * Finds ports that are configured twice.
 *
 * A clash within one role, or between masters at one address, is an error. So is one between roles if all masters are on loopback,
 * because then the whole cluster is on this machine. Otherwise it is only a warning: where every role has its own machine, the
 * same number on all of them is no clash.
 */
import {sentence} from '../entity/sentence.js'
import type {MasterConfig} from './config.js'
import type {ConfigFinding, ConfigValue} from './loaded.js'

interface Listener {
  readonly key: string
  /** For example `ps` or `masters[0]`. */
  readonly owner: string
  readonly port: number
  readonly line: number | null
  readonly isWritten: boolean
  readonly isAuxiliary: boolean
}

/** With `isStrict`, every clash between ports that matter is an error. */
export function portClashes(
  masters: readonly MasterConfig[],
  values: readonly ConfigValue[],
  isStrict: boolean,
): ConfigFinding[] {
  const isShared = isStrict || masters.every(({address}) => isLoopback(address))
  const all = listeners(values)
  return all.flatMap((listener, at) => {
    const earlier = all.slice(0, at).filter(({port}) => port === listener.port)
    return earlier.flatMap((other) => {
      const severity = clash(other, listener, {masters, isShared})
      return severity === null ? [] : [describe(other, listener, severity)]
    })
  })
}

function listeners(values: readonly ConfigValue[]): Listener[] {
  return values.flatMap(({key, value, origin, isPort}) => {
    const owner = key.slice(0, key.lastIndexOf('.'))
    // The port in [etcd] belongs to a server that this program does not start.
    if (!isPort || typeof value !== 'number' || value === 0 || owner === 'etcd') return []
    const isAuxiliary = /\.(pprof|monitor)_port$/.test(key)
    const isWritten = origin.from === 'file'
    return [{key, owner, port: value, line: isWritten ? origin.line : null, isWritten, isAuxiliary}]
  })
}

export function isLoopback(address: string): boolean {
  return /^(localhost|127(\.\d+){3}|::1)$/.test(address)
}

interface Machines {
  readonly masters: readonly MasterConfig[]
  /** Whether all roles run on one machine. */
  readonly isShared: boolean
}

function clash(first: Listener, second: Listener, {masters, isShared}: Machines): ConfigFinding['severity'] | null {
  if (first.owner === second.owner) return 'error'
  const addresses = [first, second].map(({owner}) => masters.find((_, index) => owner === `masters[${index}]`)?.address)
  const [here, there] = addresses.map((address) => (address === 'localhost' ? '127.0.0.1' : address?.toLowerCase()))
  // An empty address is reported as a fault of its own.
  if (here !== undefined && there !== undefined) return here === there && here !== '' ? 'error' : null
  if (!first.isWritten && !second.isWritten) return null
  // The roles of one process serve their metrics on one port.
  if ([first, second].every(({key}) => key.endsWith('.monitor_port'))) return null
  return isShared && !first.isAuxiliary && !second.isAuxiliary ? 'error' : 'warning'
}

function describe(first: Listener, second: Listener, severity: ConfigFinding['severity']): ConfigFinding {
  // The later key is the one to change, unless only the earlier one is in the file.
  const [kept, moved] = second.isWritten || !first.isWritten ? [first, second] : [second, first]
  const where = kept.line === null ? sentence`its default` : sentence`line ${kept.line}`
  return {
    severity,
    key: moved.key,
    line: moved.line,
    text: sentence`port ${moved.port} is already used by ${kept.key} (${where})`,
    hint:
      severity === 'error' ? sentence`choose another port` : sentence`choose another port if both run on one machine`,
  }
}
