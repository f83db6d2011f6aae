/** Reads a metadata file and decrypts it if it is encrypted, with the passphrase file that the target names. */
import {sentence} from '../../entity/sentence.js'
import type {Disk} from '../../env/disk.js'
import {CodedError} from '../../errors/coded-error.js'
import type {Target} from './contexts/target.js'
import {readBytes, readText} from './text-file.js'

/** Errors: NOT_FOUND, AUTHENTICATION_FAILED, DATA_CORRUPT; each names the file. */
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
    return unsealed(bytes, await passphraseIn(disk, passphraseFile))
  } catch (thrown) {
    if (!(thrown instanceof CodedError)) throw thrown
    const hint = thrown.errorName === 'AUTHENTICATION_FAILED' ? {hint: `check the passphrase in ${passphraseFile}`} : {}
    throw new CodedError(thrown.errorName, `${path}: ${thrown.detail}`, {cause: thrown, ...hint})
  }
}

/** Returns the text of the file without its final newline. Errors: NOT_FOUND; USAGE if the passphrase is empty. */
export async function passphraseIn(disk: Disk, path: string): Promise<string> {
  const passphrase = (await readText(disk, path, {isSecret: true})).replace(/\r?\n$/, '')
  if (passphrase !== '') return passphrase
  throw new CodedError('USAGE', `the passphrase file ${path} is empty`)
}
