/**
 * Ensures that only one process uses a data directory, without a lock that could outlive its holder.
 *
 * Each process first writes a claim of its own (`directory-claim.ts`) and then looks for others. A claim counts only
 * while the process that made it is running (same pid, start time and boot), and only for the directory for which it
 * was made, not for a copy. The claim of a running process is never removed, so two processes can never both believe
 * that they have broken a stale lock. Processes that see each other's claims withdraw theirs and try again. Those that
 * cannot see each other's pids, such as containers that share a directory, are not detected.
 */

import {rm} from 'node:fs/promises'
import {join} from 'node:path'
import {sentence} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'
import {systemClock} from '../clock.js'
import {systemRandom} from '../random.js'
import {claimOrigin, claimsIn, isProcessAlive, makeClaim} from './directory-claim.js'
import {directoriesAroundFiles} from './process-info.js'

export interface DirectoryLock {
  /** Idempotent. */
  release(): Promise<void>
}

const pauseMsMax = 40

/**
 * Locks the directory, and creates it if necessary. The default of `attempts` is for processes that start together; more attempts wait
 * for a holder. Errors: DATA_DIR_LOCKED, DATA_DIR_UNWRITABLE.
 */
export async function lockDirectory(directory: string, attempts = 4): Promise<DirectoryLock> {
  const claim = await makeClaim(directory).catch((cause: unknown) => {
    const detail = `${directory}: ${cause instanceof Error ? cause.message : String(cause)}`
    throw new CodedError('DATA_DIR_UNWRITABLE', detail, {cause})
  })
  const release = (): Promise<void> => rm(join(directory, claim), {force: true})
  const holder = await otherHolder(directory, claim)
  if (holder === null) return {release}
  await release()
  if (attempts > 1) {
    await systemClock.sleep(systemRandom.below(pauseMsMax))
    return lockDirectory(directory, attempts - 1)
  }
  throw new CodedError('DATA_DIR_LOCKED', sentence`${directory} is in use by process ${holder}`, {
    hint: sentence`Stop that process, or use another data directory for this one.`,
    facts: {pid: holder},
  })
}

export interface DirectoryHolder {
  readonly pid: number
  /** False if the directory may be a copy of the one that the process uses. */
  readonly isCertain: boolean
}

/** Returns the process that holds the directory, or may hold it; null if there is none. */
export async function holderOf(directory: string): Promise<number | null> {
  return (await findHolder(directory))?.pid ?? null
}

/** Like `holderOf`, but also says whether the holder is certain, for callers that will act on the process. */
export async function findHolder(directory: string): Promise<DirectoryHolder | null> {
  let possible: DirectoryHolder | null = null
  for (const claim of await claimsIn(directory).catch(() => [])) {
    if (!(await isProcessAlive(claim))) continue
    const origin = await claimOrigin(claim, directory)
    if (origin === 'certain') return {pid: claim.pid, isCertain: true}
    if (origin === 'possible') possible ??= {pid: claim.pid, isCertain: false}
  }
  return possible
}

/**
 * Returns the directories that a process holds, found by its open files in or below them. This works on Linux, for
 * processes that the current user may inspect.
 */
export async function directoriesOf(pid: number): Promise<readonly string[]> {
  const held: string[] = []
  for (const directory of await directoriesAroundFiles(pid, 2)) {
    if ((await holderOf(directory)) === pid) held.push(directory)
  }
  return held.sort()
}

/** Asks a process on this machine to stop, also one that is frozen; returns false if it does not exist. */
export function askToStop(pid: number): boolean {
  try {
    process.kill(pid, 'SIGTERM')
    return process.kill(pid, 'SIGCONT')
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === 'ESRCH') return false
    throw thrown
  }
}

/** Returns the pid of a running process with another claim, and removes the claims of processes that have ended. */
async function otherHolder(directory: string, own: string): Promise<number | null> {
  for (const claim of await claimsIn(directory)) {
    if (claim.name === own) continue
    if (!(await isProcessAlive(claim))) await rm(join(directory, claim.name), {force: true})
    else if ((await claimOrigin(claim, directory)) !== 'copied') return claim.pid
  }
  return null
}
