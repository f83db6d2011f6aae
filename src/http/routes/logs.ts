/** The log of a master or router, for `node logs`. It takes the signkey, as the log of a partition server does. */
import {isObject, jsonOrNull} from '../../entity/json.js'
import {logLevels} from '../../env/log.js'
import type {LogFilter, LogPosition} from '../../env/process/log-lines.js'
import type {OwnProcess} from '../../env/process/own-process.js'
import {bindFault} from '../envelope.js'
import type {RouteRequest, RouteSpec} from '../route.js'

export type OwnLog = Pick<OwnProcess, 'logPart'>

export function logRoute(own: OwnLog): RouteSpec {
  return {
    ...{method: 'GET', path: '/logs', auth: 'internal', body: 'raw', errorStatus: 500},
    handler: ({query}) => own.logPart(positionIn(query), filterIn(query)),
  }
}

function filterIn(query: RouteRequest['query']): LogFilter {
  const level = logLevels.find((name) => name === (query.level ?? 'info'))
  if (level === undefined) throw bindFault(`level:[${query.level}] should be one of ${logLevels.join(', ')}`)
  const number = (name: string) => {
    const text = query[name]
    if (text === undefined) return null
    if (/^-?\d{1,16}$/.test(text)) return Number(text)
    throw bindFault(`${name}:[${text}] should be an integer`)
  }
  return {level, sinceMs: number('sinceMs'), partition: number('partition')}
}

function positionIn({position}: RouteRequest['query']): LogPosition | null {
  if (position === undefined) return null
  const read = jsonOrNull(position)
  const isOffset = (bytes: unknown) => Number.isSafeInteger(bytes) && Number(bytes) >= 0
  if (isObject(read) && Object.values(read).every(isOffset)) return read as LogPosition
  throw bindFault('position should be that of an earlier answer')
}
