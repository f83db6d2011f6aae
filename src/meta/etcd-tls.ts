/** TLS on the connections to etcd, for all of its clients. */

import {checkServerIdentity, type PeerCertificate} from 'node:tls'
import {withoutScheme} from '../entity/server.js'

export interface EtcdTls {
  readonly rootCertificate: Buffer
  readonly privateKey?: Buffer
  readonly certificateChain?: Buffer
  /** False accepts every certificate that the authority has signed. */
  readonly verifiesHost?: boolean
  /** Whether a member that speaks no TLS is asked without it. One with a wrong certificate never is. */
  readonly isOptional?: boolean
}

/** The options of `node:tls` for an endpoint. */
export function etcdTlsOptions(endpoint: string, tls: Partial<EtcdTls> = {}) {
  const {rootCertificate: ca, certificateChain: cert, privateKey: key, verifiesHost = true} = tls
  const host = withoutScheme(endpoint).replace(/:\d+$|[[\]]/g, '')
  return {
    ...{...(ca && {ca}), ...(cert && {cert}), ...(key && {key})},
    // An IP address is not a valid server name (RFC 6066).
    servername: /^[\d.]+$|:/.test(host) ? 'etcd' : host,
    checkServerIdentity: (_: string, peer: PeerCertificate) =>
      verifiesHost ? checkServerIdentity(host, peer) : undefined,
  }
}

/** Unlike a reset, these failures occur only in a handshake. */
export const noTlsGreeting = /wrong version number|packet length too long|before secure TLS connection/

/** Whether a failure shows that the other side did not understand the beginning of a TLS handshake. */
export function speaksNoTls(failure: unknown): boolean {
  return noTlsGreeting.test(String(failure)) || String(failure).includes('ECONNRESET')
}
