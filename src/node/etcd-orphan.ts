/**
 * Prevents two etcds from using one data directory. The second one would silently wait for the file lock of the first.
 *
 * A pid file names the etcd process and the master that started it. If that master is still its parent, the directory is
 * in use. If that master is dead, its etcd is an orphan and is ended.
 */

import {execFile} from 'node:child_process'
import {promisify} from 'node:util'
import {type Disk, writeFileAtomic} from '../env/disk.js'
import type {Env} from '../env/env.js'
import {childEnvironment} from '../env/process/child-environment.js'
import {signalProcess} from '../env/process/process-info.js'
import {CodedError} from '../errors/coded-error.js'
import type {EtcdSpec} from './etcd-spec.js'

const run = promisify(execFile)
const orphanGraceMs = 10_000
const pollMs = 20

export async function writePidFile(disk: Disk, {pidFile}: EtcdSpec, etcdPid: number): Promise<void> {
  await writeFileAtomic(disk, pidFile, new TextEncoder().encode(`${etcdPid} ${process.pid}\n`))
}

/** Throws DATA_DIR_LOCKED if a running master has an etcd there. */
export async function endOrphan(env: Pick<Env, 'clock' | 'disk' | 'log'>, spec: EtcdSpec): Promise<void> {
  const pidText = await env.disk.readFile(spec.pidFile)
  if (pidText === null) return
  const [etcdPid = 0, masterPid = 0] = new TextDecoder().decode(pidText).trim().split(' ').map(Number)
  const running = await processOf(env.disk, etcdPid)
  // The pid may belong to another program by now, so an etcd is recognised by its data directory.
  if (running?.command.includes(` --data-dir ${spec.dataDir} `)) {
    if (masterPid !== process.pid && running.parentPid === masterPid) {
      throw new CodedError(
        'DATA_DIR_LOCKED',
        `${spec.dataDir} is in use by etcd process ${etcdPid} of another master, process ${masterPid}`,
        {
          hint: 'stop the other master, or set another data directory for this one',
        },
      )
    }
    env.log.warn('etcd.orphan.ended', {pid: etcdPid, dataDir: spec.dataDir})
    await end(env, etcdPid)
  }
  await env.disk.remove(spec.pidFile)
}

async function end({clock}: Pick<Env, 'clock'>, pid: number): Promise<void> {
  signalProcess(pid, 'SIGTERM')
  for (let waitedMs = 0; signalProcess(pid, 0); waitedMs += pollMs) {
    if (waitedMs === orphanGraceMs) signalProcess(pid, 'SIGKILL')
    if (waitedMs === 2 * orphanGraceMs)
      throw new CodedError('DATA_DIR_LOCKED', `the old etcd process ${pid} cannot be stopped`)
    await clock.sleep(pollMs)
  }
}

interface RunningProcess {
  readonly parentPid: number
  /** The words of the command line, with one space before, between and after them; empty for a zombie process. */
  readonly command: string
}

async function processOf(disk: Disk, pid: number): Promise<RunningProcess | null> {
  if (pid <= 0) return null
  if (process.platform !== 'linux') {
    const words = ['-o', 'ppid=,command=', '-p', String(pid)]
    const {stdout} = await run('ps', words, {env: childEnvironment()}).catch(() => ({stdout: ''}))
    const [, parent, command] = /^\s*(\d+) (.*)/.exec(stdout) ?? []
    return parent === undefined ? null : {parentPid: Number(parent), command: ` ${command} `}
  }
  const text = new TextDecoder()
  const [stat, command] = await Promise.all([disk.readFile(`/proc/${pid}/stat`), disk.readFile(`/proc/${pid}/cmdline`)])
  if (stat === null || command === null) return null
  // The format is "pid (name) state ppid …", and the name may contain any character.
  const [, parent] = text.decode(stat).split(') ').at(-1)?.split(' ') ?? []
  return {parentPid: Number(parent), command: ` ${text.decode(command).replaceAll('\0', ' ')} `}
}
