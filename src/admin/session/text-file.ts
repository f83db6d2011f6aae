import {Buffer} from 'node:buffer'
import {sentence} from '../../entity/sentence.js'
import type {EncodingError} from '../../entity/text.js'
import {decodeFileText, likelyEncoding, type TextTraits, utf16Of} from '../../entity/text-encoding.js'
import type {Disk} from '../../env/disk.js'
import {CodedError, misuse, notFound, refused} from '../../errors/coded-error.js'
import type {Target} from './contexts/target.js'

/** Errors: NOT_FOUND; USAGE if the file is neither in UTF-8 nor in UTF-16. */
export async function readText(disk: Disk, path: string, traits?: TextTraits): Promise<string> {
  return textFromBytes(await readBytes(disk, path), path, traits)
}

/** `path` names the origin of the bytes in the error. Errors: USAGE. */
export function textFromBytes(bytes: Uint8Array, path: string, traits?: TextTraits): string {
  try {
    return decodeFileText(bytes, traits)
  } catch (thrown) {
    const {fault} = thrown as EncodingError
    const iconv = {GBK: 'GBK', 'Latin-1': 'CP1252'}[likelyEncoding(bytes)]
    const hint = String(fault).includes('UTF-16')
      ? sentence`save it as UTF-8`
      : sentence`save it as UTF-8; if it is ${likelyEncoding(bytes)}: iconv -f ${iconv} -t UTF-8 OLD > NEW`
    throw misuse(sentence`${path} is not UTF-8: ${fault}`, hint, thrown)
  }
}

/** Returns the password in the file, without its final newline. Errors: NOT_FOUND, USAGE. */
export async function readPassword(disk: Disk, path: string): Promise<string> {
  const password = (await readText(disk, path, {isSecret: true})).replace(/\r?\n$/, '')
  if (password !== '') return password
  throw misuse(sentence`the password file ${path} is empty`)
}

/** Returns text in UTF-16 as UTF-8, for readers that know nothing else, and other bytes as they are. Errors: USAGE. */
export function inUtf8(bytes: Uint8Array, path: string): Uint8Array {
  return utf16Of(bytes) === null ? bytes : Buffer.from(textFromBytes(bytes, path))
}

/** Errors: NOT_FOUND. */
export async function readBytes(disk: Disk, path: string): Promise<Uint8Array> {
  const bytes = await disk.readFile(path).catch((thrown: unknown) => {
    throw new CodedError('NOT_FOUND', sentence`cannot read ${path}: ${(thrown as Error).message}`, {cause: thrown})
  })
  if (bytes === null) throw notFound(sentence`file ${path} does not exist`)
  return bytes
}

/** Errors: GUARD_FAILED. */
export async function requireNewFile(disk: Pick<Disk, 'exists'>, path: string): Promise<void> {
  if (!(await disk.exists(path))) return
  throw refused(
    sentence`file ${path} already exists`,
    sentence`choose another name; existing files are never overwritten`,
  )
}

/**
 * Reads a metadata file and decrypts it if it is encrypted, with the passphrase file that the target names.
 * Errors: NOT_FOUND, AUTHENTICATION_FAILED, DATA_CORRUPT; each names the file.
 */
export async function contentBytes(
  disk: Disk,
  path: string,
  {passphraseFile}: Pick<Target, 'passphraseFile'>,
): Promise<Uint8Array> {
  const bytes = await readBytes(disk, path)
  const {isSealed, unsealed} = await import('../../meta/offline/sealed-file.js')
  if (!isSealed(bytes)) return bytes
  if (passphraseFile === null) {
    throw new CodedError('AUTHENTICATION_FAILED', `${path} is encrypted`, {
      hint: sentence`pass the passphrase with --passphrase-file`,
    })
  }
  try {
    return unsealed(bytes, await readPassword(disk, passphraseFile))
  } catch (thrown) {
    if (!(thrown instanceof CodedError)) throw thrown
    const hint = thrown.errorName === 'AUTHENTICATION_FAILED' ? {hint: `check the passphrase in ${passphraseFile}`} : {}
    throw new CodedError(thrown.errorName, `${path}: ${thrown.detail}`, {cause: thrown, ...hint})
  }
}
