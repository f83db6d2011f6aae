/**
 * The sd_notify protocol, if systemd started the node: ready, stopping, and watchdog pings. Node.js cannot open a Unix
 * datagram socket, so `systemd-notify` sends the messages, which needs `NotifyAccess=all` in the unit.
 */
import {execFile} from 'node:child_process'
import {readFile, readlink} from 'node:fs/promises'
import {shellWord} from '../../entity/shell-word.js'
import type {Clock, Timer} from '../clock.js'
import type {Log} from '../log.js'
import type {StartedWith} from './own-process.js'

export class SystemdUnit {
  #watchdog: Timer | null = null

  constructor(
    private readonly env: {readonly clock: Clock; readonly log: Log},
    private readonly environment: Readonly<Record<string, string | undefined>>,
  ) {}

  /** From here on, systemd restarts the process if its event loop stalls for `WatchdogSec`. */
  ready(): void {
    this.#tell('READY=1')
    const limitMs = Number(this.environment.WATCHDOG_USEC) / 1_000
    if (limitMs > 0) this.#keepAlive(limitMs / 3)
  }

  stopping(): void {
    this.#watchdog?.cancel()
    this.#tell('STOPPING=1')
  }

  #keepAlive(everyMs: number): void {
    this.#watchdog = this.env.clock.after(everyMs, () => {
      this.#tell('WATCHDOG=1')
      this.#keepAlive(everyMs)
    })
  }

  #tell(state: string): void {
    if (this.environment.NOTIFY_SOCKET === undefined) return
    const env = {...this.environment}
    execFile('systemd-notify', [state], {env}, (error) => {
      if (error !== null) this.env.log.warn('systemd.notify.failed', {state, error: error.message})
    })
  }
}

/** Returns the systemd unit and the pid by which operators can find this process on its host. */
export async function supervisionOf(): Promise<Pick<StartedWith, 'unit' | 'pid'>> {
  const {pid, platform} = process
  if (platform !== 'linux') return {pid}
  const [groups, space] = await Promise.all([
    readFile('/proc/self/cgroup', 'utf8').catch(() => ''),
    readlink('/proc/self/ns/pid').catch(() => ''),
  ])
  const unit = unitIn(groups, process)
  return {...(unit === null ? {} : {unit}), ...(space === hostProcesses ? {pid} : {})}
}

/** The initial PID namespace has this inode number on every machine. */
const hostProcesses = 'pid:[4026531836]'

/**
 * Returns the systemd service of this process, parsed from `/proc/self/cgroup`, in the form of `StartedWith.unit`. Null unless
 * systemd started the process or its parent, because a process started in a terminal may belong to the terminal's service.
 */
export function unitIn(groups: string, {pid, ppid, env}: Pick<NodeJS.Process, 'pid' | 'ppid' | 'env'>): string | null {
  const {INVOCATION_ID, SYSTEMD_EXEC_PID} = env
  if (INVOCATION_ID === undefined) return null
  if (SYSTEMD_EXEC_PID !== undefined && ![pid, ppid].includes(Number(SYSTEMD_EXEC_PID))) return null
  // systemd's own hierarchy: `0::` in cgroup v2, `name=systemd` in v1.
  const paths = [...groups.matchAll(/^\d+:(?:name=systemd)?:(.*)$/gm)].map(([, path = '']) => path)
  const path = paths.find((one) => one.endsWith('.service'))
  if (path === undefined) return null
  const isOfUser = /\/user@\d+\.service\//.test(path)
  return `${isOfUser ? '--user ' : ''}${shellWord(path.slice(path.lastIndexOf('/') + 1))}`
}
