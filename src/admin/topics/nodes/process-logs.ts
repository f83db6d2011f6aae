/** The logs of masters and routers, which are read over HTTP. */
import {isObject, stringifyJson} from '../../../entity/json.js'
import {sentence} from '../../../entity/sentence.js'
import type {LogFilter, LogPart, LogPosition} from '../../../env/process/log-lines.js'
import {CodedError} from '../../../errors/coded-error.js'
import {MasterCalls} from '../../session/master-calls.js'
import type {Session} from '../../session/session.js'
import {within} from '../../snapshot/asking.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'
import {processNamed} from './process-card.js'
import type {LogSource} from './read-logs.js'

/** Works without etcd if this machine has seen the cluster before. Errors: those of `processNamed`. */
export async function processLogs(session: Session, names: readonly string[], filter: LogFilter): Promise<LogSource[]> {
  const {connections, env, options} = session
  // A log may be followed beyond the timeout of the command.
  const signal = options.interrupt
  const limits = {signal, nodeTimeoutMs: options.nodeTimeoutMs}
  const snapshot = await collectSnapshot(session, {canUseRemembered: true, isAsked: () => false})
  const [{global}, scheme, tls] = await Promise.all([session.config(), connections.httpScheme(), connections.httpTls()])
  return names.map((given) => {
    const {name, role, address} = processNamed(snapshot, given).line
    const masters = [`${scheme}//${address}`]
    const calls = new MasterCalls({masters, kind: role, user: 'root', password: global.signkey, tls, signal})
    const read = async (position: LogPosition | null) => {
      const fields = Object.entries({...filter, position: position && stringifyJson(position)})
      const query = fields.flatMap(([key, value]) => (value === null ? [] : `${key}=${encodeURIComponent(value)}`))
      const get = (until: AbortSignal) => calls.call('GET', `/logs?${query.join('&')}`, undefined, until)
      const {data} = await within(get, env, limits)
      if (isObject(data) && Array.isArray(data.lines) && Array.isArray(data.cut)) return data as unknown as LogPart
      throw new CodedError('METHOD_NOT_IMPLEMENT', sentence`its answer is not a log`)
    }
    return {name: `${role} ${name}`, node: name, read}
  })
}
