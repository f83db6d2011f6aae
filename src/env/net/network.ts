/**
 * The network as this program's own protocols see it: byte streams between two processes.
 *
 * Reading order of this folder: this file, `frame.ts` (splitting bytes into messages), `handshake.ts` (authentication),
 * `introduction.ts` (which node is there), `connection.ts` (a stream of frames), `dial.ts` and `listener.ts` (opening a
 * connection on either side), `tls.ts`.
 */

import {once} from 'node:events'
import {type AddressInfo, connect, createServer, type Server} from 'node:net'
import {
  type ConnectionOptions,
  connect as connectTls,
  createServer as createTlsServer,
  type SecureContextOptions,
  type TlsOptions,
} from 'node:tls'
import {sentence} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'

export type TlsDialOptions = ConnectionOptions
export type TlsListenOptions = TlsOptions & {
  /** Registers the listener for renewed certificates. */
  readonly onRenewed?: (use: (context: SecureContextOptions) => void) => void
}

export interface Address {
  readonly host: string
  readonly port: number
}

/** The part of a socket's interface that this program uses; `net.Socket` implements it. */
export interface Stream {
  on(event: 'data', listener: (chunk: Buffer) => void): unknown
  on(event: 'error', listener: (error: Error) => void): unknown
  /** Called once, after `error` if there was one. */
  on(event: 'close', listener: () => void): unknown
  write(bytes: Uint8Array): unknown
  /** Collects written data until `uncork`. */
  cork(): void
  uncork(): void
  /** Closes the stream after all written data has been sent. */
  end(): unknown
  destroy(): unknown
  readonly destroyed: boolean
  readonly writableEnded: boolean
  /** The number of bytes that were written and not sent yet. */
  readonly writableLength: number
  readonly remoteAddress?: string | undefined
  readonly remotePort?: number | undefined
}

export interface ListenOptions {
  readonly tls?: TlsListenOptions | undefined
  readonly connectionsMax: number
  /** Called for a connection that failed before it was accepted, or that exceeded the limits of the process. */
  onTrouble(error: Error): void
}

export interface Listening {
  /** The port; if port 0 was requested, the one that the system chose. */
  readonly port: number
  /** Stops accepting connections. Resolves when the accepted ones have ended too. */
  close(): Promise<void>
}

export interface Network {
  /** Returns immediately; a failure to connect is reported as an error of the stream. */
  dial(address: Address, tls?: TlsDialOptions): Stream
  /** Throws PORT_TAKEN. */
  listen(address: Address, options: ListenOptions, accept: (stream: Stream) => void): Promise<Listening>
}

export const systemNetwork: Network = {
  dial(address, tls) {
    const socket = tls === undefined ? connect(address) : connectTls({...tls, ...address})
    return socket.setNoDelay(true)
  },
  async listen(address, {tls, connectionsMax, onTrouble}, accept) {
    const secured = tls === undefined ? null : createTlsServer({...tls, noDelay: true}, accept)
    tls?.onRenewed?.((context) => secured?.setSecureContext({...tls, ...context}))
    const server = secured ?? createServer({noDelay: true}, accept)
    server.maxConnections = connectionsMax
    server.on('tlsClientError', onTrouble)
    await listenAt(server, address)
    // later errors concern a single connection, for which no file descriptor was left
    server.on('error', onTrouble)
    return {
      port: (server.address() as AddressInfo).port,
      close: () => new Promise((closed) => server.close(() => closed())),
    }
  },
}

/** Resolves when the server listens. Throws PORT_TAKEN, which names the port, and other errors unchanged. */
export async function listenAt(server: Server, {host, port}: Address): Promise<void> {
  await once(server.listen({host, port}), 'listening').catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EADDRINUSE') throw error
    throw new CodedError('PORT_TAKEN', `${host}:${port} is in use`, {
      hint: sentence`Stop the process that uses the port, or choose another port in the configuration or by a flag.`,
      cause: error,
    })
  })
}
