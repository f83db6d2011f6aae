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
import {readdir, readFile, rename, rm, stat, writeFile} from 'node:fs/promises'
import {isAbsolute, join, resolve} from 'node:path'
import {makeDirectory} from '../files/make-directory.js'
import {directoriesAroundFiles, signalProcess, startOf, unknownStart} from './process-info.js'

export interface DirectoryClaim {
  /** Name of the claim's file. */
  readonly name: string
  readonly pid: number
  /** See `startOf`. */
  readonly start: string
  /** Identifies the directory; null in a claim of an earlier version, and briefly in one that is being created. */
  readonly mark: string | null
}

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
