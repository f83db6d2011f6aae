import type {Env} from '../../env/env.js'
import {type Log, type LogFields, silentLog} from '../../env/log.js'
import {systemEnv} from '../../env/system-env.js'
import {jsonText} from '../output/json-text.js'
import {notify} from '../output/output.js'

/** The environment of a command. It logs only with `--debug`. */
export function commandEnv({debug}: {readonly debug: boolean}): Env {
  return systemEnv(debug ? stderrLog({}) : silentLog)
}

function stderrLog(always: LogFields): Log {
  const line = (event: string, fields: LogFields = {}) => notify(`${event} ${jsonText({...always, ...fields})}`)
  return {
    trace: line,
    debug: line,
    info: line,
    warn: line,
    error: line,
    child: (fields) => stderrLog({...always, ...fields}),
  }
}
