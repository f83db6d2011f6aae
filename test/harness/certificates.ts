/** Certificates for tests, created with openssl: an authority, and certificates that it has signed. */
import {execFile} from 'node:child_process'
import {mkdtemp, readFile, rename, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {promisify} from 'node:util'
import type {Certificates} from '../../src/env/net/tls.js'

const openssl = (...args: readonly string[]) => promisify(execFile)('openssl', args)
const ecKey = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes']

export class Authority {
  private constructor(readonly directory: string) {}

  static async make(days = 365, parent = tmpdir()): Promise<Authority> {
    const authority = new Authority(await mkdtemp(join(parent, 'certificates-')))
    const {ca_file, keyOf} = authority
    await openssl(
      'req',
      '-x509',
      ...ecKey,
      '-days',
      `${days}`,
      '-subj',
      '/CN=authority',
      '-keyout',
      keyOf('ca'),
      '-out',
      ca_file,
    )
    return authority
  }

  get ca_file(): string {
    return join(this.directory, 'ca.pem')
  }

  /** Signs a certificate for a server at `address`. `usage` restricts its extended key usage. */
  async sign(
    name: string,
    address = '127.0.0.1',
    usage?: string,
  ): Promise<{readonly cert_file: string; readonly key_file: string}> {
    const [cert_file, key_file] = [join(this.directory, `${name}.pem`), this.keyOf(name)]
    const signer = ['-CA', this.ca_file, '-CAkey', this.keyOf('ca')]
    const subject = ['-subj', `/CN=${name}`, '-addext', `subjectAltName=IP:${address}`]
    if (usage !== undefined) subject.push('-addext', `extendedKeyUsage=${usage}`)
    await openssl(
      'req',
      '-x509',
      ...ecKey,
      '-days',
      '365',
      ...subject,
      ...signer,
      '-keyout',
      key_file,
      '-out',
      cert_file,
    )
    return {cert_file, key_file}
  }

  /** Signs the certificate `name` for 127.0.0.1 again, with the same key. With negative `days`, it has expired. */
  async renew(name: string, days: number): Promise<void> {
    const path = (extension: string) => join(this.directory, `${name}.${extension}`)
    const subject = ['-subj', `/CN=${name}`, '-addext', 'subjectAltName=IP:127.0.0.1']
    await openssl('req', '-new', '-key', this.keyOf(name), ...subject, '-out', path('csr'))
    const signer = ['-CA', this.ca_file, '-CAkey', this.keyOf('ca'), '-copy_extensions', 'copy']
    await openssl('x509', '-req', '-in', path('csr'), ...signer, '-days', `${days}`, '-out', path('next'))
    await rename(path('next'), path('pem'))
  }

  async certificates(name: string, address?: string): Promise<Certificates> {
    const {cert_file, key_file} = await this.sign(name, address)
    const [cert, key, ca] = await Promise.all([readFile(cert_file), readFile(key_file), readFile(this.ca_file)])
    return {cert, key, ca}
  }

  readonly keyOf = (name: string) => join(this.directory, `${name}.key`)

  remove(): Promise<void> {
    return rm(this.directory, {recursive: true})
  }
}
