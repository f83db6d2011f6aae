/** The expiry and the usages of certificates: those of a file, and those that a listener presents. */
import {Buffer} from 'node:buffer'
import {X509Certificate} from 'node:crypto'
import {connect, type DetailedPeerCertificate} from 'node:tls'
import type {Address, TlsDialOptions} from './network.js'

export interface Expiry {
  /** The subject of the certificate, such as `CN=10.0.0.1`. */
  readonly name: string
  readonly expiresAtMs: number
}

/** The object identifier of the extended key usage for TLS clients. */
const clientAuth = '1.3.6.1.5.5.7.3.2'

/** Returns the expiry of the first certificate in a PEM file. */
export function expiryOf(pem: Uint8Array): Expiry {
  const {subject = '', validTo} = new X509Certificate(Buffer.from(pem))
  return {name: subject.replaceAll('\n', ', '), expiresAtMs: Date.parse(validTo)}
}

/** A certificate without extended key usages allows all of them. */
export function allowsClientAuth(pem: Uint8Array): boolean {
  return new X509Certificate(Buffer.from(pem)).keyUsage?.includes(clientAuth) ?? true
}

/** Why a server would refuse this certificate of a client; null if the certificate alone shows no reason. */
export function clientCertificateFault(pem: Uint8Array, nowMs: number): string | null {
  const {expiresAtMs} = expiryOf(pem)
  if (expiresAtMs <= nowMs) return `the client certificate expired at ${new Date(expiresAtMs).toISOString()}`
  return allowsClientAuth(pem) ? null : 'the extendedKeyUsage of the client certificate lacks clientAuth'
}

/**
 * The certificate that expires first in the chain of the listener at `address`, the CA included. Null if there is no
 * handshake in time. The chain is not verified, because an expired one would end the handshake; nothing is sent after it.
 */
export function presentedExpiry(address: Address, tls: TlsDialOptions, signal: AbortSignal): Promise<Expiry | null> {
  return new Promise((resolve) => {
    const socket = connect({...tls, ...address, rejectUnauthorized: false})
    const end = (expiry: Expiry | null) => {
      signal.removeEventListener('abort', onFailure)
      socket.destroy()
      resolve(expiry)
    }
    const onFailure = () => end(null)
    signal.addEventListener('abort', onFailure)
    socket.on('error', onFailure).on('close', onFailure)
    socket.on('secureConnect', () => end(firstExpiry(socket.getPeerCertificate(true))))
  })
}

function firstExpiry(leaf: DetailedPeerCertificate): Expiry | null {
  const chain = new Set<DetailedPeerCertificate>()
  // A root CA is self-signed.
  for (let link = leaf; link?.raw !== undefined && !chain.has(link); link = link.issuerCertificate) chain.add(link)
  const [first = null] = [...chain].map(({raw}) => expiryOf(raw)).sort((a, b) => a.expiresAtMs - b.expiresAtMs)
  return first
}
