/** The certificates that the processes of a cluster present. They are read from a handshake, so an expired one is seen too. */
import type {Expiry} from '../../env/net/certificate.js'
import type {Source} from './source.js'

export interface PresentedCertificate extends Expiry {
  readonly source: Extract<Source, {readonly from: 'node' | 'master' | 'router'}>
}

export interface CertificateReader {
  /** Whether masters and routers serve HTTPS; partition servers always use TLS. */
  readonly hasHttps: boolean
  /** Null if there is no handshake at the `host:port` or URL. */
  read(address: string, signal: AbortSignal): Promise<Expiry | null>
}
