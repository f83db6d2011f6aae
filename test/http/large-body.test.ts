/** Bodies at and beyond what a server takes, sent as plain clients send them. */
import {Buffer} from 'node:buffer'
import {createConnection} from 'node:net'
import {afterEach, describe, expect, test} from 'vitest'
import {limits} from '../../src/entity/limits.js'
import {systemClock} from '../../src/env/clock.js'
import {silentLog} from '../../src/env/log.js'
import {systemRandom} from '../../src/env/random.js'
import {App, type AppOptions, closeApp, listen} from '../../src/http/app.js'
import {statusByCode} from '../../src/http/envelope.js'
import {BodyPieces, wholeBytesMax} from '../../src/http/list-cutter.js'
import {type RouteSpec, route} from '../../src/http/route.js'

const apps: App[] = []
afterEach(async () => {
  await Promise.all(apps.splice(0).map(closeApp))
})

async function serve(spec: Partial<RouteSpec>, options: Partial<AppOptions> = {}): Promise<number> {
  const app = new App({log: silentLog, clock: systemClock, random: systemRandom, authenticator: null, ...options})
  apps.push(app)
  const handler = () => 'taken'
  route(app, {method: 'POST', path: '/x', auth: 'none', errorStatus: statusByCode, handler, ...spec})
  return listen(app, {host: '127.0.0.1', port: 0})
}

/** Sends the whole request before it reads anything, and closes the connection afterwards, as many clients do. */
function sendAll(port: number, head: string, body: Buffer): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = createConnection(port, '127.0.0.1')
    let answer = ''
    socket.pause()
    socket.on('data', (chunk) => {
      answer += chunk
    })
    socket.on('close', () => resolve(answer))
    socket.on('error', reject)
    socket.write(`POST /x HTTP/1.1\r\nHost: x\r\nConnection: close\r\n${head}\r\n\r\n`)
    socket.write(body, () => socket.resume())
  })
}

describe('a body beyond the limit', () => {
  const body = Buffer.alloc(8 * 2 ** 20, '1')

  test.each([
    ['with its length', `Content-Length: ${body.length}`, body],
    [
      'in chunks',
      'Transfer-Encoding: chunked',
      Buffer.concat([Buffer.from(`${body.length.toString(16)}\r\n`), body, Buffer.from('\r\n0\r\n\r\n')]),
    ],
  ])('is answered with 413 although the client first sends all of it, %s', async (_, head, sent) => {
    const port = await serve({}, {bodyBytesMax: 1_000})
    const answer = await sendAll(port, head, sent)
    expect(answer).toMatch(/^HTTP\/1.1 413 /)
    expect(answer).toContain('param_error:request body is larger than 1000 bytes')
  })
})

test('lists and objects may be nested as deep as the limit says, and no deeper', async () => {
  const url = `http://127.0.0.1:${await serve({})}/x`
  const {max} = limits.depth
  const nested = (depth: number, inner: string) => '[{"a":'.repeat(depth / 2) + inner + '}]'.repeat(depth / 2)
  const post = async (body: string) => {
    const response = await fetch(url, {method: 'POST', body})
    return [response.status, ((await response.json()) as {msg?: string}).msg]
  }
  expect(await post(nested(max, '"[[[\\"[["'))).toEqual([200, undefined])
  expect(await post(nested(max, '[]'))).toEqual([400, `lists and objects are nested more than ${max} deep`])
  expect(await post('['.repeat(5_000_000))).toEqual([400, `lists and objects are nested more than ${max} deep`])
})

describe('a large body', () => {
  const document = (index: number) => ({
    _id: `d${index}`,
    text: 'a "quoted" [text], {with} all \\ signs',
    v: [0.25, -1e-7, index],
  })
  const documents = Array.from({length: 20_000}, (_, index) => document(index))

  async function read(body: string | Buffer): Promise<{rest: unknown; pieces: (readonly unknown[])[]}> {
    const bytes = Buffer.from(body)
    expect(bytes.length).toBeGreaterThan(wholeBytesMax)
    const cut = await BodyPieces.of(bytes, 'documents', async () => {})
    const pieces: (readonly unknown[])[] = []
    for await (const piece of cut) pieces.push(piece)
    return {rest: cut.rest, pieces}
  }

  test.each([
    ['as clients write it', JSON.stringify({db_name: 'db', documents, partitions: [1]})],
    ['with spaces and line ends', JSON.stringify({db_name: 'db', documents, partitions: [1]}, null, 2)],
    [
      'with another letter case, and a list that counts no more',
      `{"Documents":[1,2],"db_name":"db","DOCUMENTS":${JSON.stringify(documents)},"partitions":[1]}`,
    ],
  ])('is read in pieces that together are the same as the whole: %s', async (_, body) => {
    const {rest, pieces} = await read(body)
    expect(pieces.length).toBeGreaterThan(1)
    expect(pieces.flat()).toEqual(documents)
    expect(rest).toMatchObject({db_name: 'db', partitions: [1]})
  })

  test.each([' ', '1,'])('is looked through in steps, even if it is nothing but "%s"', async (filling) => {
    let steps = 0
    const body = Buffer.from(`{"documents":[[${filling.repeat(2 ** 22 / filling.length)}1]]}`)
    await BodyPieces.of(body, 'documents', async () => {
      steps++
    })
    expect(steps).toBeGreaterThanOrEqual(15)
  })

  test.each([
    ['that is cut off', JSON.stringify({documents}).slice(0, -10), ''],
    ['with a comma too many', `{"documents":${JSON.stringify(documents).slice(0, -1)},]}`, ''],
    ['with a wrong bracket', `{"documents":${JSON.stringify(documents).slice(0, -1)}}`, ''],
    ['that is a list', JSON.stringify(documents), 'bytes beside its documents'],
    ['with other large values', JSON.stringify({documents: [], others: documents}), 'bytes beside its documents'],
    ['that is nested too deep', `{"documents":[${'['.repeat(2_000_000)}`, 'more than 100 deep'],
    [
      'that is not UTF-8',
      Buffer.from(JSON.stringify({documents}).replace('d19999', 'd\xd5\xc5'), 'latin1'),
      'counted from byte',
    ],
  ])('is refused %s', async (_, body, text) => {
    await expect(read(body)).rejects.toMatchObject({status: 400, message: expect.stringContaining(text)})
  })
})
