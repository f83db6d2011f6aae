/** The monitoring port of a process: its metrics, and whether it lives and serves. It needs no account. */
import type {Metrics} from '../metrics/metrics.js'
import {App, type AppOptions} from './app.js'

export interface Monitored {
  /** False during the start and the stop. */
  isReady(): boolean
  readonly metrics: Metrics
}

const textType = 'text/plain; charset=utf-8'

export function monitorApp(monitored: Monitored, options: Omit<AppOptions, 'authenticator'>): App {
  const app = new App({...options, authenticator: null})
  app.add('GET', '/metrics', async (exchange) => {
    const {text, contentType} = await monitored.metrics.read(exchange.request.headers.accept ?? '')
    exchange.send(200, contentType, text)
  })
  app.add('GET', '/live', (exchange) => exchange.send(200, textType, 'live\n'))
  app.add('GET', '/ready', (exchange) =>
    monitored.isReady() ? exchange.send(200, textType, 'ready\n') : exchange.send(503, textType, 'not ready\n'),
  )
  return app
}
