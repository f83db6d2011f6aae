import {readPassword} from '../../admin/session/text-file.js'
import {sentence} from '../../entity/sentence.js'
import type {Disk} from '../../env/disk.js'
import {CodedError} from '../../errors/coded-error.js'
import type {Words} from '../words.js'
import {passwordPrompt} from './approve.js'

/** Reads the password of a new user from a file or asks for it. Errors: UNCONFIRMED without a terminal to ask. */
export async function newPassword(
  user: string,
  {file, disk, words}: {readonly file: string | null; readonly disk: Disk; readonly words: Words},
): Promise<string> {
  if (file !== null) return readPassword(disk, file)
  const ask = passwordPrompt(words)
  if (ask !== null) return ask(user)
  throw new CodedError('UNCONFIRMED', sentence`no password for ${user}, and no terminal to ask for it`, {
    hint: sentence`pass it with --new-password-file`,
  })
}
