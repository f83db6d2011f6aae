import type {TlsConfig} from '../config/config.js'
import {sentence} from '../entity/sentence.js'
import type {Disk} from '../env/disk.js'
import type {TlsDialOptions} from '../env/net/network.js'
import {type Certificates, type Tls, tlsOf, tlsToDial} from '../env/net/tls.js'
import {configError} from '../errors/coded-error.js'

/** Reads the files of `[tls]`, which secure every connection between nodes. Throws CONFIG_ERROR with the key. */
export async function nodeTls(disk: Pick<Disk, 'readFile'>, config: TlsConfig): Promise<Tls> {
  const {mutual, http_mutual: httpMutual, verify_host: verifyHost} = config
  const certificates = await tlsCertificates(disk, config)
  try {
    return tlsOf(certificates, {mutual, httpMutual, verifyHost})
  } catch (thrown) {
    throw configError(
      `tls: ${(thrown as Error).message}`,
      `cert_file and key_file must be PEM files that belong together; to check: openssl x509 -in ${config.cert_file} -noout -text`,
      thrown,
    )
  }
}

export async function tlsCertificates(disk: Pick<Disk, 'readFile'>, config: TlsConfig): Promise<Certificates> {
  const read = (key: 'cert_file' | 'key_file' | 'ca_file') => readTlsFile(disk, key, config[key])
  const [cert, key, ca] = await Promise.all([read('cert_file'), read('key_file'), read('ca_file')])
  return {cert, key, ca}
}

/** For a program that calls nodes and is none itself. Errors: CONFIG_ERROR naming the key. */
export async function callerTls(disk: Pick<Disk, 'readFile'>, config: TlsConfig): Promise<TlsDialOptions> {
  const read = (key: 'cert_file' | 'key_file' | 'ca_file') => readTlsFile(disk, key, config[key])
  const own = config.mutual || config.http_mutual ? {cert: await read('cert_file'), key: await read('key_file')} : null
  return tlsToDial({ca: await read('ca_file'), own, verifyHost: config.verify_host})
}

export async function readTlsFile(disk: Pick<Disk, 'readFile'>, key: string, path: string): Promise<Uint8Array> {
  const bytes = await disk.readFile(path).catch((thrown: unknown) => {
    throw configError(
      `tls.${key}: cannot read ${path}: ${(thrown as Error).message}`,
      'Run the command as a user who is allowed to read the file.',
      thrown,
    )
  })
  if (bytes !== null) return bytes
  throw configError(
    sentence`tls.${key}: file ${path} does not exist`,
    'Create the file, or remove [tls] from the configuration of all nodes.',
  )
}
