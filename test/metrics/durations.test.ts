import {Histogram, type Metric, Registry} from 'prom-client'
import {expect, test} from 'vitest'
import {Durations} from '../../src/metrics/durations.js'

test('durations are written as the library writes its own histogram', async () => {
  const [own, library] = [new Registry(), new Registry()]
  const [name, help] = ['wait_seconds', 'Waits.']
  const buckets = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30]
  const histogram = new Histogram({name, help, buckets, labelNames: ['route', 'code'], registers: [library]})
  const durations = new Durations(name, help)
  own.registerMetric(durations as unknown as Metric)
  for (const [at, seconds] of [0, 0.0005, 0.00051, 0.3, 30, 31, 0.001].entries()) {
    const labels = {route: at % 2 === 0 ? '/a "b"' : '/c', code: '200'}
    for (const each of [histogram, durations]) each.observe(labels, seconds)
  }
  for (const registry of [own, library]) registry.setDefaultLabels({cluster: 'x'})
  expect(await own.metrics()).toBe(await library.metrics())
})
