import {families, type MetricFamily} from '../../src/metrics/families.js'
import {markdownRows, withGenerated} from './markdown-rows.js'

/** `docs/metrics.md` with the table of metrics as it ought to be. Throws if the page has no place for it. */
export function withMetrics(page: string): string {
  const rows = Object.entries<MetricFamily>(families).map(([name, {type, labels = [], help}]) => [
    `\`${name}\``,
    type,
    labels.join(', '),
    help,
  ])
  return withGenerated(page, 'metrics', markdownRows(['metric', 'type', 'labels', 'meaning'], rows))
}
