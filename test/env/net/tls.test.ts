/**
 * Connections between nodes over TLS: which certificates are accepted, and what happens with invalid certificate files.
 */
import {readFile} from 'node:fs/promises'
import {createServer} from 'node:http'
import {join} from 'node:path'
import {afterAll, afterEach, beforeAll, describe, expect, it} from 'vitest'
import {silentLog} from '../../../src/env/log.js'
import {presentedExpiry} from '../../../src/env/net/certificate.js'
import {dial} from '../../../src/env/net/dial.js'
import {Listener} from '../../../src/env/net/listener.js'
import {type Certificates, type TlsPolicy, tlsOf} from '../../../src/env/net/tls.js'
import {systemEnv} from '../../../src/env/system-env.js'
import {Authority} from '../../harness/certificates.js'

const env = systemEnv(silentLog)
const authKey = 'key'
const silent = {frame: () => {}, closed: () => {}}
const host = '127.0.0.1'

let ours: Authority
let theirs: Authority
let node: Certificates
let elsewhere: Certificates
let stranger: Certificates
const listeners: Listener[] = []

beforeAll(async () => {
  ;[ours, theirs] = [await Authority.make(), await Authority.make()]
  node = await ours.certificates('node')
  elsewhere = await ours.certificates('elsewhere', '10.9.8.7')
  stranger = await theirs.certificates('stranger')
})
afterEach(() => {
  for (const listener of listeners.splice(0)) listener.close()
})
afterAll(() => Promise.all([ours.remove(), theirs.remove()]))

interface End extends Partial<TlsPolicy> {
  readonly with: Certificates | null
}

function tlsFor({with: certificates, mutual = false, verifyHost = true}: End) {
  return certificates === null ? undefined : tlsOf(certificates, {mutual, verifyHost})
}

async function connects(listening: End, dialling: End): Promise<boolean> {
  const options = {address: {host, port: 0}, authKey, tls: tlsFor(listening)?.listen, protocol: 'test'}
  const listener = new Listener(env, options, () => silent)
  listeners.push(listener)
  const address = {host, port: await listener.start()}
  const tls = tlsFor(dialling)?.dial
  const dialled = dial(env, address, {authKey, connectTimeoutMs: 1_000, tls}, silent)
  return dialled.then(
    ({connection}) => {
      connection.destroy()
      return true
    },
    () => false,
  )
}

describe('two nodes', () => {
  const cases: readonly [string, () => [End, End], boolean][] = [
    ['connect if neither uses TLS', () => [{with: null}, {with: null}], true],
    ['connect with certificates of the same authority', () => [{with: node}, {with: node}], true],
    [
      'connect with mutual TLS and certificates of the same authority',
      () => [
        {with: node, mutual: true},
        {with: node, mutual: true},
      ],
      true,
    ],
    [
      'do not connect if the server has a certificate of another authority than the client trusts',
      () => [{with: node}, {with: stranger}],
      false,
    ],
    ['do not connect if the server certificate is for another address', () => [{with: elsewhere}, {with: node}], false],
    [
      'connect if the server certificate is for another address and the host is not verified',
      () => [{with: elsewhere}, {with: node, verifyHost: false}],
      true,
    ],
    [
      'do not connect if the server requires a client certificate and the client has none',
      () => [{with: node, mutual: true}, {with: node}],
      false,
    ],
    ['do not connect if only the server uses TLS', () => [{with: node}, {with: null}], false],
    ['do not connect if only the client uses TLS', () => [{with: null}, {with: node}], false],
    [
      'do not connect if the client certificate was signed by another authority',
      () => [
        {with: node, mutual: true},
        {with: {...stranger, ca: node.ca}, mutual: true},
      ],
      false,
    ],
  ]
  it.each(cases)('%s', async (_, ends, expected) => {
    expect(await connects(...ends())).toBe(expected)
  })
})

it('gives a client of HTTP as long for its handshake as for its headers', () => {
  const {listenHttp} = tlsOf(node, {mutual: true, verifyHost: true})
  expect(listenHttp).toMatchObject({handshakeTimeout: createServer().headersTimeout})
})

describe('the expiry of a certificate', () => {
  const policy = {mutual: true, verifyHost: true}
  const daysUntil = (ms = 0) => Math.round((ms - Date.now()) / 86_400_000)

  async function presented(certificates: Certificates, {isTls = true, renewed = null as Certificates | null} = {}) {
    const {listen, dial, renew} = tlsOf(certificates, policy)
    if (renewed !== null) renew(renewed)
    const options = {address: {host, port: 0}, authKey, tls: isTls ? listen : undefined, protocol: 'test'}
    const listener = new Listener(env, options, () => silent)
    listeners.push(listener)
    return presentedExpiry({host, port: await listener.start()}, dial, new AbortController().signal)
  }

  it('is read from a listener and follows a renewal, also when it has passed', async () => {
    const valid = await ours.certificates('old')
    await ours.renew('old', -1)
    const expired = {...valid, cert: await readFile(join(ours.directory, 'old.pem'))}
    const expiry = await presented(expired)
    expect([expiry?.name, daysUntil(expiry?.expiresAtMs)]).toEqual(['CN=old', -1])
    const tls = tlsOf(expired, policy)
    expect(daysUntil(tls.expiry().expiresAtMs)).toBe(-1)
    tls.renew(valid)
    expect(daysUntil(tls.expiry().expiresAtMs)).toBe(365)
    const ofLateListener = await presented(expired, {renewed: valid})
    expect(daysUntil(ofLateListener?.expiresAtMs)).toBe(365)
  })

  it('is that of the authority if that comes first', async () => {
    const short = await Authority.make(3)
    const expiry = await presented(await short.certificates('node')).finally(() => short.remove())
    expect([expiry?.name, daysUntil(expiry?.expiresAtMs)]).toEqual(['CN=authority', 3])
  })

  it('is unknown for a listener without TLS', async () => {
    expect(await presented(node, {isTls: false})).toBeNull()
  })
})

describe('invalid certificate files', () => {
  const policy = {mutual: true, verifyHost: true}
  it('are refused at once: a certificate that cannot be parsed, and a key of another certificate', () => {
    expect(() => tlsOf({...node, cert: Buffer.from('nonsense')}, policy)).toThrow()
    expect(() => tlsOf({...node, key: stranger.key}, policy)).toThrow('key values mismatch')
  })
})
