/**
 * The server logs in a debug bundle. They are collected when the bundle is made, and can be read from it in the same
 * way as from the servers.
 */

import type {NodeId} from '../../../entity/ids.js'
import {sentence} from '../../../entity/sentence.js'
import {type LogFilter, type LogLine, matchesLogFilter} from '../../../env/process/log-lines.js'
import {CodedError, notFound} from '../../../errors/coded-error.js'
import type {Session} from '../../session/session.js'
import {settled} from '../../snapshot/answer.js'
import {bundleHeader} from '../../snapshot/bundle/bundle.js'
import {type BundledLogs, type StoredAnswer, storedAnswer} from '../../snapshot/bundle/bundled.js'
import {namesServers} from '../../snapshot/collect-snapshot.js'
import {type LogSource, nodeLogs} from '../nodes/read-logs.js'

/** Whether the session can ask servers for logs: not for a file, and not without the cluster's signkey. */
export function hasServerLogs(session: Session): boolean {
  return session.isLive && namesServers(session)
}

/**
 * Collects the logs of every server that is asked. A server that does not answer in time, or does not support the
 * request, is included with the reason.
 */
export async function collectLogs(
  session: Session,
  {sinceMs, isAsked}: {readonly sinceMs: number; readonly isAsked: (node: NodeId) => boolean},
): Promise<BundledLogs> {
  const sources = await nodeLogs(session, [], {level: 'info', sinceMs, partition: null})
  const asked = sources.filter(({node}) => isAsked(node))
  return Promise.all(
    asked.map(async ({node, read}) => {
      const lines = read(null).then((part) => part.lines)
      return [node, storedAnswer(await settled(lines, {from: 'node', node, question: 'logPart'}))] as const
    }),
  )
}

/** Errors: NOT_FOUND if the file is not a bundle, was made without logs, or lacks the logs of a named server. */
export async function bundledLogs(
  {env, target}: Pick<Session, 'env' | 'target'>,
  path: string,
  ids: readonly number[],
  filter: LogFilter,
): Promise<LogSource[]> {
  const logs = (await bundleHeader(env.disk, path, target))?.bundle.logs
  if (logs === undefined) {
    throw notFound(`${path} contains no logs`, sentence`make one without --no-logs: vearchctl debug bundle`)
  }
  const byNode = new Map<number, StoredAnswer<readonly LogLine[]>>(logs)
  return (ids.length === 0 ? [...byNode.keys()] : ids).map((id) => {
    const answer = byNode.get(id)
    if (answer === undefined) throw notFound(`${path} contains no logs of node ${id}`)
    const read: LogSource['read'] = async (position) => {
      if (!answer.told)
        throw new CodedError('SERVICE_UNAVAILABLE', `its logs could not be fetched: ${answer.silence.detail}`)
      const wanted = answer.value.filter((line) => matchesLogFilter(line, filter))
      return {lines: position === null ? wanted : [], position: {}, strange: 0, cut: []}
    }
    return {name: `node ${id}`, node: id as NodeId, read}
  })
}
