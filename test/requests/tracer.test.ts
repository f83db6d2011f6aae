import {describe, expect, it} from 'vitest'
import {collectorUrl} from '../../src/config/collector-url.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {otlpBody, type Span} from '../../src/requests/span.js'
import {SpanExporter} from '../../src/requests/span-exporter.js'
import {readTraceparent, writeTraceparent} from '../../src/requests/trace-context.js'
import {type SampleType, Tracer} from '../../src/requests/tracer.js'
import {until} from '../harness/until.js'

const traceId = '4bf92f3577b34da6a3ce929d0e0e4736'
const spanId = '00f067aa0ba902b7'
const env = systemEnv(silentLog)

const span: Span = {
  ...{traceId, spanId, parentId: null, name: 'search', kind: 'server', failure: null},
  ...{startMs: 1_700_000_000_000.25, endMs: 1_700_000_000_001, attributes: {a: 'x', n: 3, none: undefined}},
}

describe('the traceparent header', () => {
  it.each([
    [`00-${traceId}-${spanId}-01`, true],
    [`00-${traceId}-${spanId}-00`, false],
    [`00-${traceId}-${spanId}-03`, true],
    [`cc-${traceId}-${spanId}-01-more`, true],
  ])('is read from %s', (header, isSampled) => {
    expect(readTraceparent(header)).toEqual({traceId, spanId, isSampled})
  })

  it.each([
    undefined,
    '',
    'nonsense',
    `ff-${traceId}-${spanId}-01`,
    `00-${traceId}-${spanId}-01-more`,
    `00-${traceId.toUpperCase()}-${spanId}-01`,
    `00-${'0'.repeat(32)}-${spanId}-01`,
    `00-${traceId}-${'0'.repeat(16)}-01`,
    `00-${traceId}-${spanId}-01, 00-${traceId}-${spanId}-01`,
    ['a', 'b'],
  ])('counts as none if it is %s', (header) => {
    expect(readTraceparent(header)).toBeNull()
  })

  it('is read as it is written', () => {
    expect(readTraceparent(writeTraceparent(traceId, spanId))).toEqual({traceId, spanId, isSampled: true})
  })
})

describe('a tracer', () => {
  let nowMs = 0
  const clock = {...env.clock, nowMs: () => nowMs}
  const tracer = (sampleType: SampleType, sampleParam: number) =>
    new Tracer({env: {...env, clock}, sampleType, sampleParam, exporter: {add: () => {}}})
  const traced = (by: Tracer, count: number) =>
    Array.from({length: count}, () => by.begin(undefined)).filter((place) => place !== null).length

  it('traces the requests that it is asked to', () => {
    expect(traced(tracer('const', 1), 10)).toBe(10)
    expect(traced(tracer('const', 0), 10)).toBe(0)
    expect(traced(tracer('probabilistic', 0), 1_000)).toBe(0)
    expect(traced(tracer('remote', 1), 10)).toBe(10)
    const some = traced(tracer('probabilistic', 0.5), 2_000)
    expect([some > 500, some < 1_500]).toEqual([true, true])
  })

  it('traces a number of requests per second', () => {
    const limited = tracer('ratelimiting', 2)
    nowMs += 10_000
    expect(traced(limited, 100)).toBe(2)
    nowMs += 500
    expect(traced(limited, 100)).toBe(1)
    const rare = tracer('ratelimiting', 0.1)
    expect(traced(rare, 100)).toBe(1)
    nowMs += 9_000
    expect(traced(rare, 100)).toBe(0)
    nowMs += 1_001
    expect(traced(rare, 100)).toBe(1)
  })

  it('follows the decision of whoever began the trace', () => {
    expect(tracer('const', 0).begin(`00-${traceId}-${spanId}-01`)).toEqual({traceId, parentId: spanId})
    expect(tracer('const', 1).begin(`00-${traceId}-${spanId}-00`)).toBeNull()
    expect(tracer('const', 1).follow(undefined)).toBeNull()
  })
})

describe('spans', () => {
  it('are written as OTLP', () => {
    const body = JSON.parse(otlpBody([{...span, failure: 'gone'}], {'service.name': 'prod'}, '1'))
    expect(body.resourceSpans[0].resource.attributes).toEqual([{key: 'service.name', value: {stringValue: 'prod'}}])
    expect(body.resourceSpans[0].scopeSpans[0].spans).toEqual([
      {
        ...{traceId, spanId, name: 'search', kind: 2},
        ...{startTimeUnixNano: '1700000000000250000', endTimeUnixNano: '1700000000001000000'},
        attributes: [
          {key: 'a', value: {stringValue: 'x'}},
          {key: 'n', value: {intValue: '3'}},
        ],
        status: {code: 2, message: 'gone'},
      },
    ])
  })

  it('are dropped if there are too many, or if the collector does not take them', async () => {
    const batches: number[] = []
    let answer = () => Promise.resolve(503)
    const events: string[] = []
    const log = {...silentLog, warn: (event: string) => events.push(event), info: (event: string) => events.push(event)}
    const send = (body: string) => {
      batches.push(JSON.parse(body).resourceSpans[0].scopeSpans[0].spans.length)
      return answer()
    }
    const later: (() => void)[] = []
    const clock = {
      ...env.clock,
      after: (ms: number, callback: () => void) => {
        if (ms === 2_000) later.push(callback)
        return {cancel: () => {}}
      },
    }
    const exporter = new SpanExporter({env: {clock, log}, send, resource: {}, version: '1'})
    for (let at = 0; at < 10_000; at++) exporter.add(span)
    await until('the failure is logged', () => events.length === 1)
    expect([batches, events]).toEqual([[256], ['tracer.export.failed']])
    answer = () => Promise.resolve(200)
    later.shift()?.()
    await until('the queue is sent', () => batches.length === 1 + 4_096 / 256)
    expect(events).toEqual(['tracer.export.failed', 'tracer.export.resumed'])
    for (let at = 0; at < 300; at++) exporter.add(span)
    await until('a whole batch is sent at once', () => batches.length === 2 + 4_096 / 256)
    await exporter.stop()
    expect(batches.slice(-2)).toEqual([256, 44])
    exporter.add(span)
    await exporter.stop()
    expect(batches.at(-1)).toBe(44)
  })
})

describe('the address of a collector', () => {
  it.each([
    ['127.0.0.1', 'http://127.0.0.1:4318/v1/traces'],
    ['jaeger:6831', 'http://jaeger:4318/v1/traces'],
    ['collector:4000', 'http://collector:4000/v1/traces'],
    ['collector:80', 'http://collector/v1/traces'],
    ['[::1]:4318', 'http://[::1]:4318/v1/traces'],
    ['https://traces.example.com/otlp/v1/traces', 'https://traces.example.com/otlp/v1/traces'],
    ['', null],
    ['two words', null],
    ['udp://host:1', null],
    ['host:99999', null],
  ])('for %j is %s', (host, url) => {
    expect(collectorUrl(host)).toBe(url)
  })
})
