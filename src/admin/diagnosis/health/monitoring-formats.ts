/** The health as monitoring systems read it: a line for Nagios, and the text format of Prometheus. */
import {toCodedError} from '../../../errors/coded-error.js'
import {type Catalogue, messageText} from '../../messages/message.js'
import {certainlyNot, type Health, type HealthWord, healthWords} from './health.js'

export const nagiosExit: Readonly<Record<HealthWord, number>> = {OK: 0, DEGRADED: 1, CRITICAL: 2, UNKNOWN: 3}

export function nagiosText({word, writable, readable, nodes, reasons}: Health, catalogue?: Catalogue): string {
  const [first] = reasons
  // A `|` would begin the performance data.
  const why = first === undefined ? '' : `; ${messageText(first, catalogue).replaceAll(/[|\n]/g, ' ')}`
  const figures = [
    `writable=${writable.count};;;0;${writable.of}`,
    `readable=${readable.count};;;0;${readable.of}`,
    `nodes_up=${nodes.up}`,
    `nodes_failed=${nodes.failed}`,
    `nodes_silent=${nodes.silent}`,
  ]
  const state = `writable ${writable.count}/${writable.of}, readable ${readable.count}/${readable.of}`
  return `VEARCH ${word === 'DEGRADED' ? 'WARNING' : word} - ${state}${why} | ${figures.join(' ')}`
}

/** The output if no cluster snapshot could be taken. */
export function nagiosUnknown(thrown: unknown): string {
  const {errorName, detail} = toCodedError(thrown)
  return `VEARCH UNKNOWN - ${(detail || errorName).replaceAll(/[|\n]/g, ' ')}`
}

export function prometheusText({word, writable, readable, partitions, nodes}: Health, cluster: string): string {
  const of = `cluster="${escaped(cluster)}"`
  const words = Object.fromEntries(healthWords.map((state) => [state, state === word ? 1 : 0]))
  const served = {write: writable.count, read: readable.count}
  const unserved = {write: certainlyNot(writable), read: certainlyNot(readable)}
  return [
    ...metric('vearch_health', 'Whether the cluster is in this health state.', 'state', words),
    ...metric('vearch_partitions', 'Partitions by state.', 'state', partitions),
    ...metric('vearch_partitions_served', 'Partitions that can be written or read.', 'access', served),
    ...metric('vearch_partitions_unserved', 'Partitions that cannot be written or read.', 'access', unserved),
    ...metric('vearch_nodes', 'Partition servers by state.', 'state', nodes),
    '',
  ].join('\n')

  function metric(name: string, help: string, label: string, samples: Readonly<Record<string, number>>): string[] {
    const lines = Object.entries(samples).map(([key, value]) => `${name}{${of},${label}="${key}"} ${value}`)
    return [`# HELP ${name} ${help}`, `# TYPE ${name} gauge`, ...lines]
  }
}

function escaped(label: string): string {
  return label.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n')
}
