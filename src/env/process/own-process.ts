/** This node's own process, as operators see it from other machines: its log, its profile, and a way to stop it. */
import {join} from 'node:path'
import type {Clock} from '../clock.js'
import type {Disk} from '../disk.js'
import {writePrivately} from '../files/private-file.js'
import type {LogLevel} from '../log.js'
import {askToStop} from './directory-lock.js'
import {type LogFilter, type LogPart, type LogPosition, type OwnLines, readLogPart} from './log-lines.js'
import {type ProfileKind, profileText} from './profile.js'

export interface ProcessFacts {
  readonly pid: number
  /** All roles that run in the process; every operation affects all of them. */
  readonly roles: readonly string[]
  readonly logFile: string
  readonly logLevel: LogLevel
}

/** How to start the process again. Paths are absolute. Stored in the metadata, where records of earlier versions lack some fields. */
export interface StartedWith {
  /** The command, without `vearchctl`. */
  readonly command: string
  /** Absent without a configuration file. */
  readonly conf?: string
  /** The arguments of `systemctl start` that name its unit; absent if systemd did not start it. */
  readonly unit?: string
  /** Absent in a container, whose process ids mean nothing to its host. */
  readonly pid?: number
  /** Random, and the same for all roles of one process. */
  readonly instance?: string
  readonly version?: string
}

export interface OwnProcessParts {
  readonly roles: readonly string[]
  /** Null if unknown. */
  readonly startedWith: StartedWith | null
  readonly log: {readonly path: string; level: LogLevel}
  readonly logDirectory: string
  readonly ownLines?: OwnLines
  readonly disk: Disk
  readonly clock: Clock
}

export class OwnProcess {
  constructor(private readonly parts: OwnProcessParts) {}

  get facts(): ProcessFacts {
    const {roles, log} = this.parts
    return {pid: process.pid, roles, logFile: log.path, logLevel: log.level}
  }

  get startedWith(): StartedWith | null {
    return this.parts.startedWith
  }

  set logLevel(level: LogLevel) {
    this.parts.log.level = level
  }

  logPart(position: LogPosition | null, filter: LogFilter): Promise<LogPart> {
    return readLogPart(this.parts.disk, this.parts.logDirectory, position, filter, this.parts.ownLines)
  }

  /** Writes a profile beside the log, readable only by its owner. */
  async profile(kind: ProfileKind, ms: number, signal: AbortSignal): Promise<{file: string; bytes: number}> {
    const {clock, logDirectory} = this.parts
    const text = await profileText(kind, ms, clock, signal)
    const time = new Date(clock.wallMs()).toISOString().replaceAll(':', '')
    const file = join(logDirectory, `${process.pid}-${time}.${kind}profile`)
    await writePrivately(file, text)
    return {file, bytes: text.length}
  }

  /** Sends SIGTERM to this process. */
  askToStop(): void {
    askToStop(process.pid)
  }
}
