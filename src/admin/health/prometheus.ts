/**
 * Prometheus' text format, for a textfile collector. Every state is always present, so that no time series ends when
 * its value is 0.
 */
import {certainlyNot, type Health, healthWords} from './health.js'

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
