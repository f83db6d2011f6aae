/**
 * Reads the files of `[tls]` again and again, so that a renewed certificate is used without a restart. Connections that are
 * open keep the old one. Files that cannot be used, because they are only half written or do not belong together, change
 * nothing until they can.
 */
import {Buffer} from 'node:buffer'
import {createHash} from 'node:crypto'
import type {TlsConfig} from '../config/config.js'
import type {Env} from '../env/env.js'
import type {Tls} from '../env/net/tls.js'
import {tlsCertificates} from './node-tls.js'

const periodMs = 5_000

/** Runs until the signal is aborted. */
export async function renewTls({clock, disk, log}: Env, config: TlsConfig, tls: Tls, signal: AbortSignal) {
  let known: string | null = null
  let knownCa: Uint8Array | null = null
  while (!signal.aborted) {
    try {
      const certificates = await tlsCertificates(disk, config)
      const {cert, key, ca} = certificates
      const found = createHash('sha256').update(cert).update(key).update(ca).digest('hex')
      if (known !== null && found !== known) {
        tls.renew(certificates)
        log.info('tls.renewed', {certificate: config.cert_file})
      }
      if (knownCa !== null && Buffer.compare(ca, knownCa) !== 0)
        log.warn('tls.authority.changed', {
          hint: 'restart this node: etcd and its clients read ca_file only at their start',
        })
      known = found
      knownCa = ca
    } catch (thrown) {
      log.warn('tls.not-renewed', {error: (thrown as Error).message})
    }
    await clock.sleep(periodMs, signal).catch(() => {})
  }
}
