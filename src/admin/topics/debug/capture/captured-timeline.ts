/** One sample of a capture, as a row of its timeline. */
import {sentence} from '../../../../entity/sentence.js'
import {notFound} from '../../../../errors/coded-error.js'
import {keyValuesIn} from '../../../../meta/offline/meta-backup.js'
import {sampledStates} from '../../../../meta/offline/samples.js'
import {type HealthWord, healthOf} from '../../../diagnosis/health/health.js'
import type {Message} from '../../../messages/message.js'
import type {Session} from '../../../session/session.js'
import {bundleHeader, type Header, snapshotIn} from '../../../snapshot/bundle/bundle.js'
import {bundledIn, type Captured} from '../../../snapshot/bundle/snapshot-parts.js'

export interface CapturedSnapshot {
  readonly at: string
  /** Null if taking the sample failed. */
  readonly revision: number | null
  readonly health: HealthWord | null
  /** Why the cluster is not healthy, or why taking the sample failed. */
  readonly reasons: readonly (Message | string)[]
  /**
   * The number of parts that changed since the previous sample. A part is a key, a server's report of itself, or its
   * report of one partition.
   */
  readonly changed: number
  readonly events: number
}

/** Errors: NOT_FOUND if the file was not made by a capture. */
export async function capturedSnapshots(session: Session, path: string): Promise<CapturedSnapshot[]> {
  const {target, signal} = session
  const {header, captured} = await captureIn(session, path)
  const snapshots: CapturedSnapshot[] = []
  for (const state of sampledStates(captured.samples)) {
    signal.throwIfAborted()
    const {at, revision, put, gone, failed, events} = state.sample
    const changed = Object.keys(put).length + gone.length
    const seen = {at, revision, changed, events: events.length}
    if (failed !== null || revision === null) {
      snapshots.push({...seen, health: null, reasons: [failed ?? '']})
      continue
    }
    const then = {bundle: bundledIn(state), revision, kvs: keyValuesIn(state.parts)}
    const {word, reasons} = healthOf(snapshotIn(header, then, {path, target}))
    snapshots.push({...seen, health: word, reasons})
  }
  return snapshots
}

/** Errors: NOT_FOUND if the file was not made by a capture. */
export async function captureIn(
  {env, target}: Pick<Session, 'env' | 'target'>,
  path: string,
): Promise<{readonly header: Header; readonly captured: Captured}> {
  const header = await bundleHeader(env.disk, path, target)
  if (header?.capture !== undefined) return {header, captured: header.capture}
  throw notFound(sentence`${path} was not made by a capture`, 'vearchctl debug capture start')
}
