/** A TCP proxy on its own port that can interrupt its connections. */
import {createServer, connect as dial, type Socket} from 'node:net'

export interface TcpProxy {
  /** In the form `127.0.0.1:port`. */
  readonly endpoint: string
  /** The number of bytes that the target has sent to its clients so far. */
  readonly delivered: number
  /** Resets every connection, including new ones, until `resume`. */
  cut(): void
  /** Stops forwarding on the current connections, without closing them. New connections work. */
  hold(): void
  /** Stops forwarding on current and later connections. */
  holdAll(): void
  /** Like `holdAll`, but the current connections go on forwarding requests. */
  holdResponses(): void
  /** Forwards everything again. */
  resume(): void
  stop(): Promise<void>
}

export async function startTcpProxy(target: string): Promise<TcpProxy> {
  const [host = '', port = ''] = target.split(':')
  const links = new Set<{readonly near: Socket; readonly far: Socket}>()
  let isCut = false
  let isHeld = false
  let delivered = 0

  const server = createServer((near) => {
    near.on('error', () => {})
    if (isCut) return void near.resetAndDestroy()
    const far = dial(Number(port), host)
    far.on('data', (chunk) => {
      delivered += chunk.length
    })
    const link = {near, far}
    links.add(link)
    for (const [socket, other] of [
      [near, far],
      [far, near],
    ] as const) {
      socket.on('error', () => {})
      socket.on('close', () => {
        links.delete(link)
        other.destroy()
      })
    }
    if (isHeld) return void far.pause()
    near.pipe(far)
    far.pipe(near)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const address = server.address()
  if (address === null || typeof address === 'string') throw new Error('a TCP server has a port')

  const hold = () => {
    for (const {near, far} of links) {
      near.unpipe().pause()
      far.unpipe().pause()
    }
  }
  return {
    endpoint: `127.0.0.1:${address.port}`,
    get delivered() {
      return delivered
    },
    cut() {
      isCut = true
      for (const {near} of links) near.resetAndDestroy()
    },
    hold,
    holdAll() {
      isHeld = true
      hold()
    },
    holdResponses() {
      isHeld = true
      for (const {far} of links) far.unpipe().pause()
    },
    resume() {
      isCut = false
      isHeld = false
      // A direction that still forwards would otherwise do so twice.
      hold()
      for (const {near, far} of links) {
        near.pipe(far)
        far.pipe(near)
      }
    },
    async stop() {
      for (const {near} of links) near.destroy()
      await new Promise((resolve) => server.close(resolve))
    },
  }
}
