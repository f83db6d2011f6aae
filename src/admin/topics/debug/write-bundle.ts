import {Buffer} from 'node:buffer'
import {text as wholeText} from 'node:stream/consumers'
import type {NodeId} from '../../../entity/ids.js'
import {writePrivately} from '../../../env/files/private-file.js'
import {refused} from '../../../errors/coded-error.js'
import {healthOf} from '../../diagnosis/health/health.js'
import type {Session} from '../../session/session.js'
import {bundleLines} from '../../snapshot/bundle/bundle.js'
import type {Redaction} from '../../snapshot/bundle/redaction.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'
import {collectLogs} from './bundle-logs.js'

export type WrittenBundle = Readonly<Awaited<ReturnType<typeof writeBundle>>>

export interface BundleOptions {
  /** Null: a file in the working directory, with the time in its name. */
  readonly path: string | null
  /** In bytes; a larger bundle is not written. */
  readonly sizeMax: number | null
  readonly isAsked: (node: NodeId) => boolean
  /** The maximum age of log lines; null leaves the logs out. */
  readonly logsForMs: number | null
  readonly redaction: Redaction
}

/**
 * Takes a cluster snapshot and writes it into a bundle. The records are read a second time, at the revision of the
 * snapshot or a later one; all other answers are those of the snapshot. Errors: GUARD_FAILED.
 */
export async function writeBundle(session: Session, {path, sizeMax, isAsked, logsForMs, redaction}: BundleOptions) {
  const [snapshot, logs] = await Promise.all([
    collectSnapshot(session, {isAsked, isPatient: true}),
    logsForMs === null ? null : collectLogs(session, {sinceMs: session.env.clock.wallMs() - logsForMs, isAsked}),
  ])
  const {metadata, nodes, takenAtMs} = snapshot
  const stamp = new Date(takenAtMs).toISOString().replaceAll(/[:.]/g, '-')
  const file = path ?? `vearch-${metadata.keys.cluster}-${stamp}.bundle.jsonl`
  const reading = await session.readAnew()
  const text = await wholeText(bundleLines(snapshot, reading.scan(metadata.keys.all), {logs, redaction}))
  const bytes = Buffer.byteLength(text)
  if (sizeMax !== null && bytes > sizeMax) {
    throw refused(
      `the bundle has ${bytes} bytes, more than the limit of ${sizeMax}`,
      'nothing was written; raise --size-limit, include fewer servers with --nodes, or shorter logs with --since',
    )
  }
  if (!session.options.isDryRun) await writePrivately(file, text)
  const answers = [...nodes.values()].filter((answer) => answer.answered || answer.noAnswer.reason !== 'notAsked')
  return {
    file,
    bytes,
    revision: metadata.revision,
    health: healthOf(snapshot).word,
    /** The number of asked servers that answered. */
    nodesHeard: answers.filter((answer) => answer.answered).length,
    nodesAsked: answers.length,
    logLines: (logs ?? []).reduce((sum, [, answer]) => sum + (answer.told ? answer.value.length : 0), 0),
  }
}
