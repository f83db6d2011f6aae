/**
 * Keeps all files of a node owned by one user. A service usually has its own user. If an administrator starts its node as root, the
 * service can no longer open the files that this run has written.
 */
import {readdir, readFile, stat} from 'node:fs/promises'
import {dirname, join, resolve} from 'node:path'
import {sentence, type Text} from '../../entity/sentence.js'
import {shellCommand, shellWord} from '../../entity/shell-word.js'
import {CodedError, isError} from '../../errors/coded-error.js'

const root = 0

/** Errors: DATA_DIR_UNWRITABLE if this process runs as root, and one other user owns everything in one of the directories. */
export async function assertOwnData(directories: readonly string[], command: 'start' | 'restart'): Promise<void> {
  if (process.getuid?.() !== root) return
  for (const directory of directories) {
    const owner = await onlyOwner(directory)
    if (owner === null || owner === root) continue
    const [user, name] = [await nameOf(owner, 'uid '), shellWord(await nameOf(owner, '#'))]
    throw new CodedError(
      'DATA_DIR_UNWRITABLE',
      sentence`the data in ${directory} belongs to ${user}, who could not open files that root writes`,
      {hint: sentence`start the service, or run this command as its user: sudo -u ${name} vearchctl node ${command} …`},
    )
  }
}

/**
 * Explains a start that failed because access to a file was denied, with the file's owner and the remedy; null for any other error.
 * If the file could not be created, the error names its directory.
 */
export async function foreignFile(thrown: unknown): Promise<CodedError | null> {
  const denial = isError(thrown, 'DATA_DIR_UNWRITABLE') ? thrown.cause : thrown
  const {code = '', path: wanted} = (denial ?? {}) as NodeJS.ErrnoException
  if (!['EACCES', 'EPERM', 'EROFS'].includes(code) || wanted === undefined) return null
  let path = resolve(wanted)
  while ((await uidOf(path)) === null && dirname(path) !== path) path = dirname(path)
  const fault = (detail: Text, hint: Text) => new CodedError('DATA_DIR_UNWRITABLE', detail, {hint, cause: denial})
  if (code === 'EROFS')
    return fault(sentence`${path} is on a read-only file system`, sentence`mount it for writing, or change global.data`)
  const [user, owner] = [await nameOf(process.getuid?.() ?? root), await nameOf((await uidOf(path)) ?? root)]
  return fault(
    sentence`${path} cannot be opened by ${user}: it belongs to ${owner}`,
    user === owner
      ? sentence`check its mode and its attributes: ${shellCommand`ls -ld ${path}; lsattr -d ${path}`}`
      : sentence`give all files of the node to one user: chown -R ${user} DIRECTORY`,
  )
}

/** The user id that owns everything in the directory; null if it is empty or missing, or if its entries have several owners. */
async function onlyOwner(directory: string): Promise<number | null> {
  const names = await readdir(directory).catch(() => [])
  const owners = new Set(await Promise.all(names.map((name) => uidOf(join(directory, name)))))
  return owners.size === 1 ? ([...owners][0] ?? null) : null
}

async function uidOf(path: string): Promise<number | null> {
  return (await stat(path).catch(() => null))?.uid ?? null
}

/** A user without a name is its id after `prefix`. */
async function nameOf(uid: number, prefix = ''): Promise<string> {
  const users = await readFile('/etc/passwd', 'utf8').catch(() => '')
  const line = users.split('\n').find((user) => user.split(':')[2] === `${uid}`)
  return line?.split(':')[0] ?? `${prefix}${uid}`
}
