/**
 * Keeps the files of a node with one user. A service usually has a user of its own. If an administrator starts its node as
 * root, the service can no longer open what that run has written.
 */
import {readdir, readFile, stat} from 'node:fs/promises'
import {join} from 'node:path'
import {sentence} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'

const root = 0

/** Errors: DATA_DIR_UNWRITABLE if this process is root's, and everything in one of the directories is another user's. */
export async function assertOwnData(directories: readonly string[]): Promise<void> {
  if (process.getuid?.() !== root) return
  for (const directory of directories) {
    const owner = await onlyOwner(directory)
    if (owner === null || owner === root) continue
    const user = await nameOf(owner)
    throw new CodedError(
      'DATA_DIR_UNWRITABLE',
      sentence`the data in ${directory} belongs to ${user}, who could not open files that root writes`,
      {hint: sentence`start the service, or run this command as its user: sudo -u ${user} vearchctl node start …`},
    )
  }
}

/** The fault of a start that another user's file has ended, or null if it ended for another reason. */
export async function foreignFile(thrown: unknown): Promise<CodedError | null> {
  const {code, path} = thrown as NodeJS.ErrnoException
  if ((code !== 'EACCES' && code !== 'EPERM') || path === undefined) return null
  const owner = await stat(path).catch(() => null)
  const user = await nameOf(process.getuid?.() ?? root)
  return new CodedError(
    'DATA_DIR_UNWRITABLE',
    owner === null
      ? sentence`${path} cannot be opened by ${user}`
      : sentence`${path} cannot be opened by ${user}: it belongs to ${await nameOf(owner.uid)}`,
    {hint: sentence`give all files of the node to one user: chown -R ${user} DIRECTORY`, cause: thrown},
  )
}

/** The user id that owns everything in the directory; null if it is empty, missing, or several users'. */
async function onlyOwner(directory: string): Promise<number | null> {
  const names = await readdir(directory).catch(() => [])
  const owners = new Set(await Promise.all(names.map((name) => uidOf(join(directory, name)))))
  return owners.size === 1 ? ([...owners][0] ?? null) : null
}

const uidOf = (path: string) =>
  stat(path).then(
    ({uid}) => uid,
    () => null,
  )

async function nameOf(uid: number): Promise<string> {
  const users = await readFile('/etc/passwd', 'utf8').catch(() => '')
  const line = users.split('\n').find((user) => user.split(':')[2] === `${uid}`)
  return line?.split(':')[0] ?? `uid ${uid}`
}
