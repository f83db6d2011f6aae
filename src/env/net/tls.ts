/** The TLS settings of both ends of a connection. */
import {createSecureContext, type SecureContextOptions} from 'node:tls'
import {type Expiry, expiryOf} from './certificate.js'
import type {TlsDialOptions, TlsListenOptions} from './network.js'

export interface Tls {
  /** Always the same object; `renew` updates its certificate in place. */
  readonly dial: TlsDialOptions
  readonly listen: TlsListenOptions
  /** For HTTP, where clients with a password need no certificate and may use TLS 1.2. */
  readonly listenHttp: TlsListenOptions
  /** Of the certificate in use. */
  expiry(): Expiry
  /** Uses other certificates for new connections. Throws, and changes nothing, if they are invalid. */
  renew(certificates: Certificates): void
}

/** Certificates and keys in PEM format. */
export interface Certificates {
  readonly cert: Uint8Array
  readonly key: Uint8Array
  /** The certificate authority that signed the certificates of the other nodes. */
  readonly ca: Uint8Array
}

export interface TlsPolicy {
  /** Whether the connecting side must present a certificate too. */
  readonly mutual: boolean
  /** As `mutual`, for clients of HTTP. */
  readonly httpMutual?: boolean
  /** Whether a listener's certificate must name the address that was dialled. */
  readonly verifyHost: boolean
}

/** Timeout for the TLS handshake of a peer that is not authenticated yet. */
const handshakeTimeoutMs = 5_000
/** An HTTP client may open hundreds of connections at once, and does not retry. This equals Node's timeout for headers. */
const httpHandshakeTimeoutMs = 60_000

/** Throws for an invalid certificate or key, and for a key that does not belong to the certificate. */
export function tlsOf(certificates: Certificates, {mutual, httpMutual = false, verifyHost}: TlsPolicy): Tls {
  const isOwnNeeded = mutual || httpMutual
  const dialWith = ({ca, ...own}: Certificates) => tlsToDial({ca, own: isOwnNeeded ? own : null, verifyHost})
  const context = checkedContext(certificates)
  const dial = dialWith(certificates)
  let expiry = expiryOf(certificates.cert)
  const listeners = new Set<(context: SecureContextOptions) => void>()
  let newest = context
  const onRenewed = (use: (context: SecureContextOptions) => void) => {
    listeners.add(use)
    // A server that waits for the masters begins to listen late.
    if (newest !== context) use(newest)
  }
  const listenWith = (asksClients: boolean): TlsListenOptions => ({
    ...context,
    requestCert: asksClients,
    rejectUnauthorized: asksClients,
    onRenewed,
  })
  return {
    dial,
    listen: {...listenWith(mutual), minVersion: 'TLSv1.3', handshakeTimeout: handshakeTimeoutMs},
    listenHttp: {...listenWith(httpMutual), minVersion: 'TLSv1.2', handshakeTimeout: httpHandshakeTimeoutMs},
    expiry: () => expiry,
    renew(renewed) {
      newest = checkedContext(renewed)
      expiry = expiryOf(renewed.cert)
      Object.assign(dial, dialWith(renewed))
      for (const use of listeners) use(newest)
    },
  }
}

function checkedContext({cert, key, ca}: Certificates) {
  const context = {cert: Buffer.from(cert), key: Buffer.from(key), ca: Buffer.from(ca)}
  createSecureContext(context)
  return context
}

/** TLS options for the client side alone. A client certificate is needed only if the listener requests one. */
export function tlsToDial(parts: {
  readonly ca: Uint8Array
  readonly own: Omit<Certificates, 'ca'> | null
  readonly verifyHost: boolean
}): TlsDialOptions {
  const {ca, own, verifyHost} = parts
  return {
    ca: Buffer.from(ca),
    minVersion: 'TLSv1.3',
    ...(own === null ? {} : {cert: Buffer.from(own.cert), key: Buffer.from(own.key)}),
    ...(verifyHost ? {} : {checkServerIdentity: () => undefined}),
  }
}
