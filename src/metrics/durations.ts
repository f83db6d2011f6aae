/**
 * A histogram of durations, in the form that the library's registry reads. Each request is counted in two of them, and the
 * library's own histogram validates and hashes the labels every time, which costs a twentieth of a short search.
 */

/** In seconds, from half a millisecond to half a minute. */
const bounds = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30]

type Labels = Readonly<Record<string, string>>

interface Series {
  readonly labels: Labels
  /** For each bound, the durations above the one before it. The last count is of those above all bounds. */
  readonly counts: Float64Array
  sum: number
}

/** The series are found by one label after the other, which makes no string. */
interface Branch {
  readonly next: Map<string, Branch>
  series: Series | null
}

export class Durations {
  readonly type = 'histogram'
  readonly #series: Series[] = []
  readonly #root: Branch = {next: new Map(), series: null}

  constructor(
    readonly name: string,
    readonly help: string,
  ) {}

  /** The labels must have the same order in each call. */
  observe(labels: Labels, seconds: number): void {
    let branch = this.#root
    for (const name in labels) {
      const value = labels[name] ?? ''
      if (!branch.next.has(value)) branch.next.set(value, {next: new Map(), series: null})
      branch = branch.next.get(value) as Branch
    }
    if (branch.series === null) {
      branch.series = {labels, counts: new Float64Array(bounds.length + 1), sum: 0}
      this.#series.push(branch.series)
    }
    const {series} = branch
    let bucket = 0
    while (seconds > (bounds[bucket] ?? Infinity)) bucket++
    series.counts[bucket] = (series.counts[bucket] ?? 0) + 1
    series.sum += seconds
  }

  get() {
    const {name, help, type} = this
    const values = this.#series.flatMap(({labels: sharedLabels, counts, sum}) => {
      const sample = (ending: string, value: number, labels = {}) => ({
        metricName: `${name}_${ending}`,
        value,
        labels,
        sharedLabels,
      })
      let count = 0
      const buckets = Array.from(counts, (own, at) => {
        count += own
        return sample('bucket', count, {le: bounds[at] ?? '+Inf'})
      })
      return [...buckets, sample('sum', sum), sample('count', count)]
    })
    return {name, help, type, values}
  }
}
