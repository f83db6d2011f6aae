/**
 * A claim is a file in a data directory whose name says which process uses the directory:
 * `LOCK.<pid>.<start>.<nonce><mark>`.
 *
 * A copy of the directory contains the claim too. The mark therefore identifies the directory for which the claim was
 * made, by device and inode. It stays valid when the directory is renamed or mounted elsewhere, and is wrong in every
 * copy. Some file systems change the inode of a directory while it is in use. For these the claim's file contains the
 * path that the process was given: the claim also counts for the directory that its process finds at this path, because
 * the process continues to open files there. The name is complete as soon as the file exists, even on a full disk,
 * where the file may stay empty.
 *
 * Claims of earlier versions have no mark. They count unless the process is found to hold the same claim, with open
 * files beside it, in another directory. Only Linux shows this, and only to users who may inspect the process.
 *
 * Both exceptions can be wrong for a copy: one that was put in the original's place, or one of an earlier version. So such a claim
 * is only `possible`. That is enough to refuse a second process, but not to send a signal to the first.
 */
import {createHash, randomBytes} from 'node:crypto'
import type {BigIntStats} from 'node:fs'
import {access, constants, readdir, readFile, readlink, rename, rm, stat, writeFile} from 'node:fs/promises'
import {dirname, isAbsolute, join, resolve} from 'node:path'
import {makeDirectory} from '../files/make-directory.js'

export interface DirectoryClaim {
  /** Name of the claim's file. */
  readonly name: string
  readonly pid: number
  /** See `startOf`. */
  readonly start: string
  /** Identifies the directory; null in a claim of an earlier version, and briefly in one that is being created. */
  readonly mark: string | null
}

/** Placeholder for a process start time that cannot be determined. Earlier versions used it in all claims on macOS. */
const unknownStart = 'running'
const nonceBytes = 6
const markDigits = 16
const claimName = new RegExp(
  `^LOCK\\.(\\d+)\\.([^.]+)\\.(?:[0-9a-f]{${2 * nonceBytes}}([0-9a-f]{${markDigits}})|[0-9a-f]+)$`,
)

/** Claims the directory for this process, and creates it if necessary; returns the name of the claim. */
export async function makeClaim(directory: string): Promise<string> {
  const name = `LOCK.${process.pid}.${await startOf(process.pid)}.${randomBytes(nonceBytes).toString('hex')}`
  const path = join(directory, name)
  await makeDirectory(directory)
  await writeFile(path, '')
  try {
    // on a full disk there may be room for the name only
    await writeFile(path, resolve(directory)).catch(() => {})
    // an overlay file system may change the inode when the first file is created in the directory, so the mark is
    // computed afterwards
    const marked = `${name}${markFrom(await stat(directory, {bigint: true}))}`
    await rename(path, join(directory, marked))
    return marked
  } catch (thrown) {
    await rm(path, {force: true})
    throw thrown
  }
}

export async function claimsIn(directory: string): Promise<DirectoryClaim[]> {
  const claims: DirectoryClaim[] = []
  for (const name of await readdir(directory)) {
    const [, pid, start, mark = null] = claimName.exec(name) ?? []
    if (pid !== undefined && start !== undefined) claims.push({name, pid: Number(pid), start, mark})
  }
  return claims
}

/** Whether the process that made the claim is running, whichever directory it uses. */
export async function isProcessAlive({pid, start}: DirectoryClaim): Promise<boolean> {
  // On Linux, a claim without a start time comes from another machine.
  if (start === unknownStart) return process.platform !== 'linux' && signalProcess(pid, 0)
  return (await startOf(pid)) === start
}

/** `copied`: the claim was made for another directory. */
export type ClaimOrigin = 'certain' | 'possible' | 'copied'

/** Whether a claim found in the directory was made for it, and not for a directory of which it is a copy. */
export async function claimOrigin(claim: DirectoryClaim, directory: string): Promise<ClaimOrigin> {
  const here = await markOf(directory)
  const isMarked = claim.mark !== null && claim.mark === here
  if (isMarked && claim.start !== unknownStart) return 'certain'
  if (claim.mark !== null && !isMarked && !(await isPathOf(claim, directory, here))) return 'copied'
  // Without a start time, the pid may have been reused by another process.
  const place = await placeOfFiles(claim, here)
  if (place === 'here') return 'certain'
  return claim.mark === null && place === 'elsewhere' ? 'copied' : 'possible'
}

/** Whether the path stored in the claim now resolves to this directory, as seen by the claim's process. */
async function isPathOf({name, pid}: DirectoryClaim, directory: string, here: string | null): Promise<boolean> {
  const path = await readFile(join(directory, name), 'utf8').catch(() => '')
  return isAbsolute(path) && (await markSeenBy(pid, path)) === here
}

/**
 * Returns the directories in which, or below which, a process has open files. This works on Linux, for processes that
 * the current user may inspect.
 */
export async function directoriesAroundFiles(pid: number, levels = Number.POSITIVE_INFINITY): Promise<Set<string>> {
  const around = new Set<string>()
  for (const file of await openFilesOf(pid)) {
    let directory = dirname(file)
    for (let level = 0; level < levels && directory !== dirname(directory); level++) {
      around.add(directory)
      directory = dirname(directory)
    }
  }
  return around
}

/** Returns the paths of the files that a process has open, under the same conditions. */
export async function openFilesOf(pid: number): Promise<string[]> {
  const descriptors = `/proc/${pid}/fd`
  const numbers = await readdir(descriptors).catch(() => [])
  const files = await Promise.all(numbers.map((number) => readlink(join(descriptors, number)).catch(() => '')))
  return files.filter(isAbsolute)
}

/** Returns the file that receives a process's stderr, on Linux; null unless it is a regular file that this user can write. */
export async function outputFileOf(pid: number): Promise<string | null> {
  const path = await readlink(`/proc/${pid}/fd/2`).catch(() => '')
  const found = await access(path, constants.W_OK)
    .then(() => stat(path))
    .catch(() => null)
  return found?.isFile() ? path : null
}

/**
 * Returns the variables with which a process was started, on Linux; none if this user may not inspect it. They are to be
 * combined with those of this process, so a session token that belongs to other keys for S3 is left out.
 */
export async function environmentOf(pid: number): Promise<NodeJS.ProcessEnv> {
  const text = await readFile(`/proc/${pid}/environ`, 'utf8').catch(() => '')
  const former = Object.fromEntries([...text.matchAll(/([^=\0]+)=([^\0]*)/g)].map(([, name, value]) => [name, value]))
  const {AWS_ACCESS_KEY_ID: key = former.AWS_ACCESS_KEY_ID} = process.env
  return key === former.AWS_ACCESS_KEY_ID ? former : {...former, AWS_SESSION_TOKEN: undefined}
}

/**
 * Finds where the process of a claim has open files: in or below the directory with the mark `here`, or in or below
 * another one that has the claim too. A claim whose name has no mark yet may have got one there since.
 */
async function placeOfFiles(
  {name, pid}: DirectoryClaim,
  here: string | null,
): Promise<'here' | 'elsewhere' | 'unknown'> {
  let place: 'elsewhere' | 'unknown' = 'unknown'
  for (const directory of await directoriesAroundFiles(pid)) {
    if ((await markSeenBy(pid, directory)) === here) return 'here'
    const names = await readdir(`/proc/${pid}/root${directory}`).catch(() => [])
    if (names.some((other) => other.startsWith(name))) place = 'elsewhere'
  }
  return place
}

/**
 * Returns the mark of the directory that a process finds at a path, because a process in a container may see other
 * files there.
 */
async function markSeenBy(pid: number, path: string): Promise<string | null> {
  return (await markOf(`/proc/${pid}/root${path}`)) ?? (await markOf(path))
}

/** Returns null if nothing exists at the path or access is denied. */
async function markOf(path: string): Promise<string | null> {
  const found = await stat(path, {bigint: true}).catch(() => null)
  return found === null ? null : markFrom(found)
}

function markFrom({dev, ino}: Pick<BigIntStats, 'dev' | 'ino'>): string {
  return createHash('sha256').update(`${dev} ${ino}`).digest('hex').slice(0, markDigits)
}

/**
 * Returns the start time of a process in a form that no later process with the same pid shares; null if there is none.
 */
export async function startOf(pid: number): Promise<string | null> {
  if (process.platform !== 'linux') return (await startFromPs(pid)) ?? (signalProcess(pid, 0) ? unknownStart : null)
  const status = await readFile(`/proc/${pid}/stat`, 'utf8').catch((thrown: NodeJS.ErrnoException) => {
    // A lack of resources does not show that the process has ended.
    if (['EMFILE', 'ENFILE', 'ENOMEM'].includes(thrown.code ?? '')) throw thrown
    return null
  })
  if (status === null) return null
  const [boot = ''] = (await readFile('/proc/sys/kernel/random/boot_id', 'utf8')).split('-')
  // The fields after the command's name, which may contain spaces: the first is the state, the 20th the start time in
  // clock ticks.
  const fields = status.slice(status.lastIndexOf(')') + 2).split(' ')
  return fields[0] === 'Z' ? null : `${boot}-${fields[19]}`
}

/** Returns the second in which a process started, on any Unix; null if there is no such process, or no `ps`. */
export async function startFromPs(pid: number): Promise<string | null> {
  // Imported lazily: every command loads this file, and few need this module.
  const {execFile} = await import('node:child_process')
  const env = {PATH: process.env.PATH, LC_ALL: 'C', TZ: 'UTC'}
  const stdout = await new Promise<string>((resolve) => {
    execFile('ps', ['-o', 'lstart=', '-p', String(pid)], {env}, (_, output) => resolve(output))
  })
  const startedAtMs = Date.parse(`${stdout.trim()} UTC`)
  return Number.isNaN(startedAtMs) ? null : String(startedAtMs / 1_000)
}

/** Sends the signal, or none if it is 0, and returns whether the process exists. */
export function signalProcess(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return pid > 0 && process.kill(pid, signal)
  } catch (thrown) {
    return (thrown as NodeJS.ErrnoException).code === 'EPERM'
  }
}
