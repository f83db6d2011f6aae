import {connect} from 'node:net'
import type {Address} from './network.js'

/**
 * The state of a TCP port, for which the kernel answers, however busy or frozen the process is.
 *
 * - `open`: a process listens there.
 * - `closed`: none does.
 * - `silent`: no answer: the machine is down or cut off.
 */
export type PortState = 'open' | 'closed' | 'silent'

export function portState(address: Address, timeoutMs: number): Promise<PortState> {
  return new Promise((resolve) => {
    const socket = connect(address)
    const end = (state: PortState) => {
      socket.destroy()
      resolve(state)
    }
    socket.setTimeout(timeoutMs, () => end('silent'))
    socket.on('connect', () => end('open'))
    socket.on('error', (error: NodeJS.ErrnoException) => end(error.code === 'ECONNREFUSED' ? 'closed' : 'silent'))
  })
}

/** Splits `host:port`, also with an IPv6 address in brackets, and a URL. */
export function addressIn(text: string): Address {
  const url = new URL(/^\w+:\/\//.test(text) ? text : `tcp://${text}`)
  const port = url.port || {'http:': 80, 'https:': 443}[url.protocol]
  return {host: url.hostname.replace(/^\[|\]$/g, ''), port: Number(port ?? 0)}
}
