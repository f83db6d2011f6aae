/**
 * A log line is an event with fields: `log.info('ps.registered', {nodeId, master})`. One per change of state.
 */
export const logLevels = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'] as const
export type LogLevel = (typeof logLevels)[number]

export type LogFields = Readonly<Record<string, unknown>>

export interface Log {
  trace(event: string, fields?: LogFields): void
  debug(event: string, fields?: LogFields): void
  info(event: string, fields?: LogFields): void
  warn(event: string, fields?: LogFields): void
  error(event: string, fields?: LogFields): void
  /** Returns a log that adds `fields` to each line. */
  child(fields: LogFields): Log
}

export type LineLevel = Exclude<LogLevel, 'fatal'>

/** Makes a log from one function for the lines of all levels. */
export function makeLog(
  write: (level: LineLevel, event: string, fields?: LogFields) => void,
  child: Log['child'],
): Log {
  const at = (level: LineLevel) => (event: string, fields?: LogFields) => write(level, event, fields)
  return {trace: at('trace'), debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error'), child}
}

const ignore = () => {}
export const silentLog: Log = makeLog(ignore, () => silentLog)
