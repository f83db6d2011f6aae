/**
 * The metrics of one process, for Prometheus. Requests are counted as they end; everything else is read from the roles
 * when someone asks, so it costs nothing otherwise.
 */

import {Counter, collectDefaultMetrics, Gauge, type Metric, Registry, type RegistryContentType} from 'prom-client'
import type {Log} from '../env/log.js'
import {Turns} from '../env/tasks/turns.js'
import {Durations} from './durations.js'
import {families, type HistogramName, type LabelsOf, type MetricFamily, type SampledName} from './families.js'

const openMetrics = Registry.OPENMETRICS_CONTENT_TYPE
/** The library's gauges with names of counters; `nodejs_active_resources` has the same figures. */
const misnamed = ['nodejs_active_handles_total', 'nodejs_active_requests_total', 'nodejs_active_resources_total']

export interface MetricsText {
  readonly text: string
  readonly contentType: string
}

/** Adds the present values of a role's metrics. */
export type MetricSource = (sample: MetricSample) => Promise<void> | void
export type MetricSample = <Name extends SampledName>(name: Name, value: number, labels: LabelsOf<Name>) => void

export class Metrics {
  readonly #registry = new Registry<RegistryContentType>()
  readonly #metrics = new Map<SampledName, Counter | Gauge>()
  readonly #durations = new Map<HistogramName, Durations>()
  readonly #sources: MetricSource[] = []
  readonly #readings = new Turns()

  constructor(
    cluster: string,
    private readonly log: Log,
  ) {
    this.#registry.setDefaultLabels({cluster})
    collectDefaultMetrics({register: this.#registry})
    for (const name of misnamed) this.#registry.removeSingleMetric(name)
  }

  addSource(source: MetricSource): void {
    this.#sources.push(source)
  }

  observe<Name extends HistogramName>(name: Name, seconds: number, labels: LabelsOf<Name>): void {
    let durations = this.#durations.get(name)
    if (durations === undefined) {
      durations = new Durations(name, families[name].help)
      this.#durations.set(name, durations)
      this.#registry.registerMetric(durations as unknown as Metric)
    }
    durations.observe(labels, seconds)
  }

  /** All metrics in OpenMetrics' format if the client accepts that, otherwise in Prometheus' older one. */
  read(accept: string): Promise<MetricsText> {
    return this.#readings.run(() => this.#read(accept.includes('openmetrics')))
  }

  async #read(isOpenMetrics: boolean): Promise<MetricsText> {
    // A partition that has moved away must not keep its last values.
    for (const metric of this.#metrics.values()) metric.reset()
    const sample: MetricSample = (name, value, labels) => this.#metricOf(name).inc(labels, value)
    await Promise.all(
      this.#sources.map(async (source) => {
        try {
          await source(sample)
        } catch (thrown) {
          this.log.warn('metrics.source.failed', {error: String(thrown)})
        }
      }),
    )
    const contentType = isOpenMetrics ? openMetrics : Registry.PROMETHEUS_CONTENT_TYPE
    this.#registry.setContentType(contentType)
    // The library takes the ending from the names of counters for OpenMetrics, and never gives it back.
    for (const metric of this.#registry.getMetricsAsArray()) {
      if (String(metric.type) === 'counter') metric.name = `${metric.name.replace(/_total$/, '')}_total`
    }
    return {text: await this.#registry.metrics(), contentType}
  }

  #metricOf(name: SampledName): Counter | Gauge {
    return this.#metrics.getOrInsertComputed(name, () => {
      const {type, help, labels = []}: MetricFamily = families[name]
      const options = {name, help, labelNames: labels, registers: [this.#registry]}
      return type === 'counter' ? new Counter(options) : new Gauge(options)
    })
  }
}
