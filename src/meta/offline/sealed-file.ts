/**
 * A file that can only be read with its passphrase and cannot be changed unnoticed: AES-256-GCM with a key that scrypt
 * derives.
 *
 * The first line is JSON with the parameters for decryption, and is authenticated together with the content. The last 16
 * bytes are the authentication tag.
 */
import {Buffer} from 'node:buffer'
import {createCipheriv, createDecipheriv, scryptSync} from 'node:crypto'
import type {Random} from '../../env/random.js'
import {CodedError, dataCorrupt} from '../../errors/coded-error.js'

export const sealedFormat = 'vearchctl/sealed/v1'

interface Header {
  readonly format: typeof sealedFormat
  /** scrypt's cost. */
  readonly n: number
  readonly r: number
  readonly p: number
  /** `salt` and `iv` are in base64. */
  readonly salt: string
  readonly iv: string
}

const cost = {n: 32_768, r: 8, p: 1} as const
/** A file with a higher cost was not written by vearchctl, or is meant to exhaust the reader's memory. */
const costMax = 1_048_576
const saltBytes = 16
const ivBytes = 12
const keyBytes = 32
const tagBytes = 16
const newline = 0x0a

export function sealed(content: Uint8Array, passphrase: string, random: Pick<Random, 'bytes'>): Buffer {
  const base64 = (bytes: Uint8Array) => Buffer.from(bytes).toString('base64')
  const header: Header = {
    format: sealedFormat,
    ...cost,
    salt: base64(random.bytes(saltBytes)),
    iv: base64(random.bytes(ivBytes)),
  }
  const line = Buffer.from(`${JSON.stringify(header)}\n`)
  const cipher = createCipheriv('aes-256-gcm', keyOf(header, passphrase), Buffer.from(header.iv, 'base64'))
  cipher.setAAD(line)
  return Buffer.concat([line, cipher.update(content), cipher.final(), cipher.getAuthTag()])
}

export function isSealed(bytes: Uint8Array): boolean {
  const opening = `{"format":"${sealedFormat}"`
  return Buffer.from(bytes.subarray(0, opening.length)).toString('latin1') === opening
}

/** Throws DATA_CORRUPT for an invalid first line, and AUTHENTICATION_FAILED for a wrong passphrase or a changed file. */
export function unsealed(bytes: Uint8Array, passphrase: string): Buffer {
  const end = bytes.indexOf(newline) + 1
  const line = Buffer.from(bytes.subarray(0, end))
  const header = headerIn(line)
  try {
    const iv = Buffer.from(header.iv, 'base64')
    const decipher = createDecipheriv('aes-256-gcm', keyOf(header, passphrase), iv, {authTagLength: tagBytes})
    decipher.setAAD(line)
    decipher.setAuthTag(bytes.subarray(-tagBytes))
    return Buffer.concat([decipher.update(bytes.subarray(end, -tagBytes)), decipher.final()])
  } catch (cause) {
    throw new CodedError('AUTHENTICATION_FAILED', 'the passphrase is wrong, or the file is damaged', {cause})
  }
}

function headerIn(line: Buffer): Header {
  try {
    const {format, n, r, p, salt, iv} = JSON.parse(line.toString()) as Header
    const isValid = format === sealedFormat && n * r * p <= costMax && Buffer.from(iv, 'base64').length === ivBytes
    if (isValid && typeof salt === 'string') return {format, n, r, p, salt, iv}
  } catch {
    // The error below reports this.
  }
  throw dataCorrupt('the first line of the encrypted file is invalid')
}

function keyOf({n, r, p, salt}: Header, passphrase: string): Buffer {
  const options = {N: n, r, p, maxmem: 256 * n * r}
  return scryptSync(passphrase.normalize('NFC'), Buffer.from(salt, 'base64'), keyBytes, options)
}
