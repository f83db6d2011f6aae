import {type ChildProcess, spawn, spawnSync} from 'node:child_process'
import {once} from 'node:events'
import {setTimeout as sleep} from 'node:timers/promises'
import {sentence} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'
import {childEnvironment} from './child-environment.js'

/** The time between SIGTERM and SIGKILL. */
const graceMs = 2_000

/**
 * Runs an operator's command, with all of its output on stderr. `signal` ends it with its children. Errors: GUARD_FAILED, outcome
 * `unknown`, if it fails.
 */
export async function runShell(command: string, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted()
  const child = spawn('sh', ['-c', command], {stdio: ['inherit', 2, 2], env: childEnvironment()})
  const [code, name] = await once(child, 'exit', {signal}).catch(async (thrown: unknown) => {
    const asked = signalFamily(child, [], 'SIGTERM')
    await sleep(graceMs)
    signalFamily(child, asked, 'SIGKILL')
    throw thrown
  })
  if (code === 0) return
  throw new CodedError('GUARD_FAILED', sentence`${command} has ended with ${String(code ?? name)}`, {
    outcome: 'unknown',
    hint: sentence`remove the cause, and run this command again`,
  })
}

/**
 * Signals the shell, the processes in `known`, and their descendants, and returns them. Each is named by its id and start time,
 * because ids are reused. One that has begun a session, as a server with `--detach` does, is meant to stay.
 *
 * A process group would be simpler, but Node makes one only without the terminal, at which ssh and sudo ask for passwords.
 */
function signalFamily(shell: ChildProcess, known: readonly string[], signal: NodeJS.Signals): string[] {
  const {stdout} = spawnSync('ps', ['-Ao', 'pid=,ppid=,stat=,lstart='], {encoding: 'utf8', env: childEnvironment()})
  const all = [...(stdout ?? '').matchAll(/^ *(\d+) +(\d+) (\S+) +(.*)/gm)].map(([, pid, parent, state, start]) => {
    return {pid: Number(pid), parent: Number(parent), isDaemon: state?.includes('s'), name: `${pid} ${start}`}
  })
  const isRunning = shell.kill(signal)
  const family = new Set(all.filter(({pid, name}) => (isRunning && pid === shell.pid) || known.includes(name)))
  for (const {pid} of family) {
    for (const one of all) if (one.parent === pid && !one.isDaemon) family.add(one)
    try {
      if (pid !== shell.pid) process.kill(pid, signal)
    } catch {
      // It has ended, or belongs to another user.
    }
  }
  return [...family].map(({name}) => name)
}
