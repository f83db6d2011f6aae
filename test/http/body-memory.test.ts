import {Buffer} from 'node:buffer'
import {EventEmitter, once} from 'node:events'
import {createConnection} from 'node:net'
import {describe, expect, onTestFinished, test} from 'vitest'
import {systemClock} from '../../src/env/clock.js'
import {silentLog} from '../../src/env/log.js'
import {systemRandom} from '../../src/env/random.js'
import {App, closeApp, listen} from '../../src/http/app.js'
import {BodyMemory, bodyMemory} from '../../src/http/body-memory.js'
import {route} from '../../src/http/route.js'
import {until} from '../harness/until.js'

const mib = 2 ** 20

/** A request whose body has this many MiB. */
function upload(memory: BodyMemory, announced: number) {
  const request = {headers: {'content-length': String(announced * mib)}} as never
  const response = Object.assign(new EventEmitter(), {
    writableLength: 0,
    setTimeout: (_: number, listener: () => void) => response.on('timeout', listener),
    destroy: () => response.emit('close'),
  })
  memory.follow(request, response as never)
  const refusals: string[] = []
  const refuse = ({message}: Error) => {
    refusals.push(message)
    memory.release(request)
  }
  const body = {weight: 1, announced: announced * mib, refuse}
  const send = (mibs: number, atMs = 0) => {
    try {
      memory.reserve(request, body, mibs * mib, atMs)
    } catch (thrown) {
      refuse(thrown as Error)
    }
  }
  return {response, refusals, send, complete: () => memory.complete(request)}
}

describe('memory for bodies', () => {
  test('a request that is alone gets all that it needs, and keeps it from its last byte to its answer', () => {
    const memory = new BodyMemory(10 * mib)
    const [first, second] = [upload(memory, 50), upload(memory, 1)]
    first.send(50)
    first.complete()
    second.send(1, 60_000)
    expect(first.refusals).toEqual([])
    expect(second.refusals).toEqual(['memory for requests is used up: 50 MiB are reserved for others'])
    first.response.emit('close')
    first.send(1)
    expect(memory.reserved).toBe(0)
  })

  test('slow senders make room, no more of them than needed, and a trickle does not save them', () => {
    const memory = new BodyMemory(10 * mib)
    const slow = [5, 3, 1].map((held) => ({held, ...upload(memory, 6)}))
    for (const {held, send} of slow) send(held)
    for (const {send} of slow) send(1 / mib, 4_999)
    const prompt = upload(memory, 8)
    prompt.send(8, 5_000)
    expect(prompt.refusals).toEqual([])
    expect(slow.map(({refusals}) => refusals.length)).toEqual([1, 1, 0])
    expect(slow[0]?.refusals[0]).toMatch(/arrives too slowly$/)
  })

  test('a small body does not have to wait until a large one proves slow', () => {
    const memory = new BodyMemory(10 * mib)
    const [large, small] = [upload(memory, 20), upload(memory, 1)]
    large.send(10)
    small.send(1)
    expect([large.refusals.length, small.refusals.length]).toEqual([1, 0])
  })

  test('of bodies that arrive together and do not all fit, as many as fit are completed', () => {
    const memory = new BodyMemory(20 * mib)
    const uploads = Array.from({length: 10}, () => upload(memory, 8))
    for (let step = 0; step < 8; step++) for (const {send} of uploads) send(1, step)
    expect(uploads.filter(({refusals}) => refusals.length === 0)).toHaveLength(2)
    expect(memory.reserved).toBe(16 * mib)
  })

  test('is freed if a client goes, or does not read its answer', () => {
    const memory = new BodyMemory(10 * mib)
    const [gone, unread] = [upload(memory, 1), upload(memory, 2)]
    gone.send(1)
    unread.send(2)
    gone.response.emit('close')
    unread.response.emit('timeout')
    expect(memory.reserved).toBe(2 * mib)
    unread.response.writableLength = 1
    unread.response.emit('timeout')
    expect(memory.reserved).toBe(0)
  })
})

describe('a server', () => {
  async function serve() {
    const app = new App({log: silentLog, clock: systemClock, random: systemRandom, authenticator: null})
    route(app, {method: 'POST', path: '/x', auth: 'none', errorStatus: 500, list: 'all', handler: ({body}) => body})
    const port = await listen(app, {host: '127.0.0.1', port: 0})
    const socket = createConnection(port, '127.0.0.1')
    onTestFinished(async () => {
      socket.destroy()
      await closeApp(app)
    })
    const stall = (path: string) =>
      socket.write(`POST ${path} HTTP/1.1\r\nHost: x\r\nContent-Length: ${2 ** 28}\r\n\r\n{`)
    return {url: `http://127.0.0.1:${port}/x`, socket, stall}
  }

  test('reserves what has arrived, not what is announced', async () => {
    const {socket, stall} = await serve()
    stall('/x')
    await until('the byte is counted', () => bodyMemory.reserved > 0)
    expect(bodyMemory.reserved).toBe(3)
    socket.destroy()
    await until('it is free', () => bodyMemory.reserved === 0)
  })

  test('answers an unknown path without waiting for the body', async () => {
    const {socket, stall} = await serve()
    stall('/unknown')
    expect(String(await once(socket, 'data'))).toMatch(/^HTTP\/1.1 404 .*404 page not found$/s)
    expect(bodyMemory.reserved).toBe(0)
  })

  test('puts a body of unknown length together from pieces of every size', async () => {
    const {url} = await serve()
    const pieces = ['"', ...Array.from({length: 18}, (_, at) => String(at % 10).repeat(2 ** at)), '"']
    const body = (async function* () {
      for (const piece of pieces) yield Buffer.from(piece)
    })()
    const answer = await fetch(url, {method: 'POST', body, duplex: 'half'})
    expect(await answer.json()).toMatchObject({data: pieces.slice(1, -1).join('')})
  })
})
