/** Connections that another process of the node has accepted. They are served like those of the server's own port. */
import type {AcceptedConnection} from '../env/process/worker-process.js'
import {type App, closeGraceMs} from './app.js'

/** Pause between two looks for connections that have become idle. */
const closingMs = 20

export class GivenConnections {
  readonly #open = new Set<AcceptedConnection>()
  #isClosed = false

  constructor(private readonly app: App) {}

  readonly accept = (connection: AcceptedConnection): void => {
    if (this.#isClosed) {
      connection.destroy()
      return
    }
    this.#open.add(connection)
    connection.once('close', () => this.#open.delete(connection))
    this.app.server.emit('connection', connection.setNoDelay(true))
    connection.resume()
  }

  /** Accepts no more connections, and waits up to `closeGraceMs` for answers under way. */
  async close(): Promise<void> {
    this.#isClosed = true
    const {clock} = this.app.options
    const {server} = this.app
    const endsAtMs = clock.nowMs() + closeGraceMs
    while (this.#open.size > 0 && clock.nowMs() < endsAtMs) {
      server.closeIdleConnections()
      await clock.sleep(closingMs)
    }
    for (const connection of this.#open) connection.destroy()
  }
}
