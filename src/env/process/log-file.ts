/**
 * The log of a running node: JSON lines in `<directory>/<STEM>.<LEVEL>.log`, rotated by size, and optionally short
 * lines for people on stderr.
 *
 * Logging never blocks other work. Lines that cannot be written, because the disk is full or too slow, are dropped and
 * counted, and their number is logged once the file can be written again.
 */
import {basename, dirname, join} from 'node:path'
import {type Logger, pino} from 'pino'
import {createStream, type RotatingFileStream} from 'rotating-file-stream'
import {Sentence} from '../../entity/sentence.js'
import {isDiskFull} from '../disk.js'
import {type LineLevel, type Log, type LogFields, type LogLevel, logLevels, makeLog} from '../log.js'

export interface LogFileOptions {
  readonly directory: string
  /** The roles in upper case, joined by `-`: `ALL`, `MASTER-PS`. */
  readonly stem: string
  /** Is written into every line, because processes with the same roles and directory share a file. */
  readonly writer?: string | undefined
  readonly level: 'TRACE' | 'DEBUG' | 'INFO' | 'WARN' | 'ERROR' | 'PANIC' | 'FATAL'
  /** The number of rotated files that are kept beside the current one. */
  readonly files: number
  readonly sizeMiB: number
  readonly toConsole: boolean
}

export interface OpenLog extends Log {
  /** Path of the current file. */
  readonly path: string
  /** Lines below this level are not written; it can be changed while the node runs. */
  level: LogLevel
  /** Writes the buffered lines; later ones are dropped. Idempotent. */
  close(): Promise<void>
}

/** Limit on the bytes that wait to be written. */
const bufferedBytesMax = 16 * 1024 * 1024
/** Pause between two attempts to open a file that could not be written. */
const reopenMs = 5_000
const causesMax = 5
const eventWidth = 28

export function openLog(options: LogFileOptions): OpenLog {
  const file = new RotatingFile(options)
  const level = options.level === 'PANIC' || options.level === 'FATAL' ? 'fatal' : options.level.toLowerCase()
  const logger = pino(
    {
      level,
      base: {writer: options.writer},
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: {level: (label) => ({level: label})},
    },
    file,
  )
  file.onLost = (lines) => logger.warn({event: 'log.lines.lost', lines})
  return {
    ...jsonLog(logger, options.toConsole, {}),
    path: file.path,
    get level() {
      return logLevels.find((name) => name === logger.level) ?? 'info'
    },
    set level(name) {
      logger.level = name
    },
    close: () => file.close(),
  }
}

function jsonLog(logger: Logger, toConsole: boolean, fields: LogFields): Log {
  const write = (level: LineLevel, event: string, more: LogFields = {}): void => {
    if (!logger.isLevelEnabled(level)) return
    const entries = Object.entries({...fields, ...more}).map(([key, value]) => [key, plain(value)] as const)
    const all = Object.fromEntries(entries)
    logger[level]({event, ...all})
    if (toConsole) process.stderr.write(consoleLine(level, event, all))
  }
  return makeLog(write, (more) => jsonLog(logger, toConsole, {...fields, ...more}))
}

/** The current file, which is opened again after an error. */
class RotatingFile {
  onLost: (lines: number) => void = () => {}
  readonly path: string
  #stream: RotatingFileStream | null
  #brokenAtMs = 0
  #lost = 0
  /** How many lines are lost if the next write fails: more than one if it is the notice of a loss. */
  #weight = 1
  /** A full disk may have taken only a part of the last line. */
  #isTorn = false
  #closed: Promise<void> | null = null

  constructor(private readonly options: LogFileOptions) {
    this.path = join(options.directory, `${options.stem}.${options.level}.log`)
    this.#stream = this.#open()
  }

  write(line: string): void {
    if (this.#closed !== null) return
    if (this.#stream === null && Date.now() - this.#brokenAtMs >= reopenMs) this.#stream = this.#open()
    if (this.#stream === null || this.#stream.writableLength > bufferedBytesMax) {
      this.#lost += 1
      return
    }
    if (this.#lost > 0) {
      this.#weight = this.#lost
      this.#lost = 0
      // Writes the notice, through a nested call of this method.
      this.onLost(this.#weight)
    }
    const weight = this.#weight
    this.#stream.write(this.#isTorn ? `\n${line}` : line, (error) => {
      if (error) this.#lost += weight
    })
    this.#weight = 1
    this.#isTorn = false
  }

  close(): Promise<void> {
    this.#closed ??= new Promise((resolve) => {
      if (this.#stream === null) return resolve()
      this.#stream.once('error', () => resolve())
      this.#stream.end(() => resolve())
    })
    return this.#closed
  }

  #open(): RotatingFileStream {
    const {files, sizeMiB} = this.options
    const name = basename(this.path)
    const stream = createStream(
      (rotation) => (typeof rotation === 'number' && rotation > 0 ? `${name}.${rotation}` : name),
      {
        path: dirname(this.path),
        size: `${sizeMiB}M`,
        rotate: files,
      },
    )
    stream.on('error', (error) => {
      if (this.#stream !== stream) return
      this.#isTorn = isDiskFull(error)
      this.#stream = null
      this.#brokenAtMs = Date.now()
      stream.destroy()
    })
    return stream
  }
}

/** Converts errors to plain objects, because JSON omits their message, code and cause. */
function plain(value: unknown, depth = 0): unknown {
  if (!(value instanceof Error)) return value
  const {name, message, stack, cause} = value
  const own = Object.fromEntries(Object.entries(value).filter(([, property]) => property !== undefined))
  const code = 'code' in value ? {code: value.code} : {}
  const because = cause === undefined || depth === causesMax ? {} : {cause: plain(cause, depth + 1)}
  return {name, message, ...code, ...own, ...because, stack}
}

function consoleLine(level: LineLevel, event: string, fields: LogFields): string {
  const time = new Date().toISOString().slice(11, 23)
  const words = Object.entries(fields).map(([key, value]) => `${key}=${consoleValue(value)}`)
  return `${`${time} ${level.toUpperCase().padEnd(5)} ${event.padEnd(eventWidth)} ${words.join(' ')}`.trimEnd()}\n`
}

function consoleValue(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value)
  if (value instanceof Sentence) return String(value)
  if ('message' in value) return JSON.stringify(value.message)
  return JSON.stringify(value, (_key, item: unknown) => (typeof item === 'bigint' ? String(item) : item))
}
