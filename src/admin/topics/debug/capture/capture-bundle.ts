/** The debug bundle that a capture produces: the last snapshot in the form of any bundle, and all samples beside it. */

import {Buffer} from 'node:buffer'
import {sentence} from '../../../../entity/sentence.js'
import type {Env} from '../../../../env/env.js'
import {writePrivately} from '../../../../env/files/private-file.js'
import type {DirectoryLock} from '../../../../env/process/directory-lock.js'
import {CodedError} from '../../../../errors/coded-error.js'
import {Keys} from '../../../../meta/keys.js'
import {backupLines, keyValuesIn} from '../../../../meta/offline/meta-backup.js'
import {lastSampledState} from '../../../../meta/offline/samples.js'
import {ContentReading} from '../../../../meta/reading.js'
import type {Captured, CaptureEnd} from '../../../snapshot/bundle/captured.js'
import {bundledIn} from '../../../snapshot/bundle/snapshot-parts.js'
import {type Capture, type CaptureRow, captureRow, countsOf, recordEnd, removeIfEmpty, samplesOf} from './captures.js'

/**
 * Writes the bundle when the capture has ended, and releases its lock. After an error, a capture without samples is
 * removed. Errors: those of `ending`; NOT_FOUND if the capture ended before its first sample.
 */
export async function finishCapture(
  disk: Env['disk'],
  capture: Capture,
  lock: DirectoryLock,
  ending: CaptureEnd | Promise<CaptureEnd>,
): Promise<CaptureRow> {
  try {
    await bundleCapture(disk, capture, await ending)
    return await captureRow(disk, capture)
  } catch (thrown) {
    await removeIfEmpty(disk, capture)
    throw thrown
  } finally {
    await lock.release()
  }
}

async function bundleCapture(disk: Env['disk'], capture: Capture, ended: CaptureEnd): Promise<void> {
  const {id, cluster, place, file, startedAt, everyMs} = capture.request
  const samples = await samplesOf(disk, capture)
  const last = lastSampledState(samples)
  if (last === null) throw new CodedError('NOT_FOUND', sentence`capture ${id} ended before its first successful sample`)
  const {sample, parts, revision} = last
  const reading = new ContentReading(new Keys(cluster), place, {revision, kvs: keyValuesIn(parts)})
  const captured: Captured = {startedAt, everyMs, ended, samples}
  const lines: string[] = []
  for await (const line of backupLines(reading, sample.at, {bundle: bundledIn(last), capture: captured}))
    lines.push(line)
  const text = lines.join('')
  const unfinished = `${file}.partial`
  await writePrivately(unfinished, text)
  await disk.rename(unfinished, file)
  await recordEnd(disk, capture, {ended, ...countsOf(samples), bytes: Buffer.byteLength(text)})
}
