/** Requests with JSON to the HTTP server of a peer. */
import {Connections} from '../http.js'
import {clients, type Prepared} from './peer.js'

export class JsonServer {
  readonly #connections: Connections
  readonly port: number

  constructor(url: string, headers: Readonly<Record<string, string>> = {}) {
    this.#connections = new Connections(url, clients, {'content-type': 'application/json', ...headers})
    this.port = Number(new URL(url).port)
  }

  /** Throws unless the status is 2xx. */
  ask<T>(method: string, path: string, body?: unknown): Promise<T> {
    return this.prepare<T>(method, path, body)()
  }

  prepare<T>(method: string, path: string, body?: unknown): Prepared<T> {
    const send = this.#connections.prepare(method, path, body === undefined ? '' : JSON.stringify(body))
    return async () => {
      const answer = await send()
      if (answer.status >= 300) throw new Error(`${method} ${path}: ${answer.status} ${answer.body.slice(0, 300)}`)
      return (answer.body === '' ? null : JSON.parse(answer.body)) as T
    }
  }

  close(): Promise<void> {
    return this.#connections.close()
  }
}
