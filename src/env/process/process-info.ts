/** What the operating system reports about a process: whether it runs, since when, and with which files and variables. */
import {access, constants, readdir, readFile, readlink, stat} from 'node:fs/promises'
import {dirname, isAbsolute, join} from 'node:path'

/** Placeholder for a process start time that cannot be determined. Earlier versions used it in all claims on macOS. */
export const unknownStart = 'running'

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

let own: Promise<string> | undefined

/** Identifies this process even if its pid is reused later on this machine: `<pid> <start>`. */
export function ownIdentity(): Promise<string> {
  own ??= startOf(process.pid).then((start) => `${process.pid} ${start}`)
  return own
}

/** Whether the process with this identity runs. */
export async function isIdentityAlive(identity: string): Promise<boolean> {
  const [pid = '', start] = identity.split(' ')
  return /^\d+$/.test(pid) && (await startOf(Number(pid))) === start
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

/** Returns the variables with which a process was started, on Linux; none if this user may not inspect it. */
export async function environmentOf(pid: number): Promise<NodeJS.ProcessEnv> {
  const text = await readFile(`/proc/${pid}/environ`, 'utf8').catch(() => '')
  return Object.fromEntries([...text.matchAll(/([^=\0]+)=([^\0]*)/g)].map(([, name, value]) => [name, value]))
}
