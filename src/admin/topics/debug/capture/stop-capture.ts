/** The end of a capture, and the debug bundle that it produces: the last snapshot in the form of any bundle, and all samples beside it. */

import {Buffer} from 'node:buffer'
import {text as wholeText} from 'node:stream/consumers'
import {sentence} from '../../../../entity/sentence.js'
import type {Disk} from '../../../../env/disk.js'
import {createPrivately} from '../../../../env/files/private-file.js'
import {askToStop, type DirectoryLock, holderOf} from '../../../../env/process/directory-lock.js'
import {misuse, notFound, refused} from '../../../../errors/coded-error.js'
import {Keys} from '../../../../meta/keys.js'
import {backupLines, keyValuesIn} from '../../../../meta/offline/meta-backup.js'
import {lastSampledState} from '../../../../meta/offline/samples.js'
import {ContentReading} from '../../../../meta/reading.js'
import type {Session} from '../../../session/session.js'
import {bundledIn, type Captured, type CaptureEnd} from '../../../snapshot/bundle/snapshot-parts.js'
import {
  type Capture,
  type CaptureRow,
  captureRow,
  countsOf,
  listCaptures,
  recordEnd,
  samplesOf,
  storedCaptures,
} from './captures.js'

const pollMs = 100

/** Returns the named capture, or the only one that has not ended. Errors: NOT_FOUND; USAGE if there are several. */
export async function captureToStop(session: Session, named: string | null): Promise<Capture> {
  const id = named ?? (await onlyOpenId(session))
  const capture = (await storedCaptures(session)).find(({request}) => request.id === id)
  if (capture !== undefined) return capture
  throw notFound(sentence`capture ${id} does not exist`, 'vearchctl debug capture status')
}

async function onlyOpenId(session: Session): Promise<string> {
  const open = (await listCaptures(session)).filter(({state}) => state !== 'ended')
  const [first] = open
  if (first === undefined) throw notFound(sentence`no capture is running`, 'vearchctl debug capture status')
  if (open.length === 1) return first.id
  throw misuse(
    sentence`${open.length} captures are running`,
    sentence`choose one of ${open.map(({id}) => id).join(', ')}`,
  )
}

/**
 * Resolves when the bundle is complete. The capture's own process makes it, or this one if that process was killed.
 * Errors: NOT_FOUND if there are no samples.
 */
export async function stopCapture(session: Session, capture: Capture): Promise<CaptureRow> {
  const {env, signal} = session
  const pid = await holderOf(capture.directory)
  if (pid !== null) {
    askToStop(pid)
    while ((await holderOf(capture.directory)) === pid) await env.clock.sleep(pollMs, signal)
  }
  const row = await captureRow(env.disk, capture)
  if (row.state === 'ended') return row
  return finishCapture(env.disk, capture, await env.disk.lock(capture.directory), 'cut off')
}

/**
 * Writes the bundle when the capture has ended, and releases its lock. After an error, a capture without samples is
 * removed. Errors: those of `ending`; NOT_FOUND if the capture ended before its first sample.
 */
export async function finishCapture(
  disk: Disk,
  capture: Capture,
  lock: DirectoryLock,
  ending: CaptureEnd | Promise<CaptureEnd>,
): Promise<CaptureRow> {
  try {
    await bundleCapture(disk, capture, await ending)
    return await captureRow(disk, capture)
  } catch (thrown) {
    if ((await samplesOf(disk, capture)).length === 0) await disk.remove(capture.directory)
    throw thrown
  } finally {
    await lock.release()
  }
}

async function bundleCapture(disk: Disk, capture: Capture, ended: CaptureEnd): Promise<void> {
  const {id, cluster, place, file, startedAt, everyMs} = capture.request
  const samples = await samplesOf(disk, capture)
  const last = lastSampledState(samples)
  if (last === null) throw notFound(sentence`capture ${id} ended before its first successful sample`)
  const {sample, parts, revision} = last
  const reading = new ContentReading(new Keys(cluster), place, {revision, kvs: keyValuesIn(parts)})
  const captured: Captured = {startedAt, everyMs, ended, samples}
  const text = await wholeText(backupLines(reading, sample.at, {bundle: bundledIn(last), capture: captured}))
  const hint = sentence`move it away, then run vearchctl debug capture stop ${id}`
  if (await disk.exists(file)) throw refused(sentence`file ${file} already exists`, hint)
  await createPrivately(file, text)
  await recordEnd(disk, capture, {ended, ...countsOf(samples), bytes: Buffer.byteLength(text)})
}
