/**
 * The loop of a capture. A failed snapshot is recorded as a sample with the reason, and the loop goes on, because
 * masters may restart and the cluster may be unreachable for a while. The capture ends when its time is over or when
 * the next sample would exceed the size limit.
 */

import {Buffer} from 'node:buffer'
import {resolve} from 'node:path'
import {stringifyJson} from '../../../../entity/json.js'
import {sentence} from '../../../../entity/sentence.js'
import {writePrivately} from '../../../../env/files/private-file.js'
import {refused, toCodedError} from '../../../../errors/coded-error.js'
import {Differences} from '../../../../meta/offline/samples.js'
import {keyValuesUnder} from '../../../../meta/reading.js'
import type {Catalogue} from '../../../messages/message.js'
import {Session} from '../../../session/session.js'
import type {Redaction} from '../../../snapshot/bundle/redaction.js'
import {type CapturedSample, type CaptureEnd, nothingChanged, partsOf} from '../../../snapshot/bundle/snapshot-parts.js'
import {collectSnapshot} from '../../../snapshot/collect-snapshot.js'
import {appendSample, beginCapture, type Capture, type CaptureRow, captureRow, listCaptures} from './captures.js'
import {EventTap} from './event-tap.js'
import {finishCapture} from './stop-capture.js'

export interface CaptureOptions extends Pick<CaptureRow, 'everyMs' | 'forMs' | 'sizeMax'> {
  /** Null: a file in the working directory, with the time in its name. */
  readonly path: string | null
  readonly redaction: Redaction
  readonly catalogue: Catalogue
  /** Ends the capture; its bundle is then written. */
  readonly signal: AbortSignal
  /** Called when the first sample is stored. */
  onReady(row: CaptureRow): void
}

/**
 * Runs until the capture ends, and resolves when its bundle is complete. Errors: GUARD_FAILED if the file already
 * exists, or if the first sample exceeds the size limit; those of the first snapshot.
 */
export async function runCapture(session: Session, options: CaptureOptions): Promise<CaptureRow> {
  const {env} = session
  const {path, everyMs, forMs, sizeMax, redaction} = options
  const startedAt = new Date(env.clock.wallMs()).toISOString()
  const cluster = await session.cluster()
  const file = resolve(path ?? `vearch-${cluster}-${startedAt.replaceAll(/[:.]/g, '-')}.capture.jsonl`)
  const isTaken = (await listCaptures(session)).some((other) => other.file === file && other.state !== 'ended')
  if (isTaken || (await env.disk.exists(file))) {
    throw refused(
      sentence`file ${file} already exists, or another capture is writing it`,
      sentence`choose another name; existing files are never overwritten`,
    )
  }
  // A path that cannot be written must not fail only hours later.
  await writePrivately(`${file}.partial`, '').then(() => env.disk.remove(`${file}.partial`))
  const place = redaction.said(await session.connections.place())
  const {capture, lock} = await beginCapture(session, {cluster, place, file, startedAt, everyMs, forMs, sizeMax})
  return finishCapture(env.disk, capture, lock, takeSamples(session, capture, options))
}

async function takeSamples(session: Session, capture: Capture, options: CaptureOptions): Promise<CaptureEnd> {
  const {clock} = session.env
  const {everyMs, forMs, sizeMax, catalogue, redaction, onReady} = options
  const over = new AbortController()
  const signal = AbortSignal.any([options.signal, over.signal])
  const newSession = () => new Session(session.connections, {...session.options, interrupt: signal})
  const events = new EventTap(newSession(), catalogue)
  let following: Promise<void> | null = null
  const differences = new Differences()
  const endsAtMs = clock.nowMs() + forMs
  let written = 0
  try {
    for (;;) {
      const sample = await takeSample(newSession(), differences, {redaction, interrupt: signal, isFirst: written === 0})
      if (sample === null) return 'stopped'
      const line = `${stringifyJson({...sample, events: events.take().map((event) => redaction.event(event))})}\n`
      const bundleBytes = written + Buffer.byteLength(line) + differences.bytes + frameBytes
      if (bundleBytes > sizeMax) {
        if (written > 0) return 'size'
        const detail = `a bundle with one sample has ${bundleBytes} bytes, more than the limit of ${sizeMax}`
        throw refused(detail, 'nothing was written; raise the limit with --size-limit')
      }
      await appendSample(capture, line)
      // Events are followed from the revision of the first sample, so that none is missed in between.
      following ??= events.follow(Number(sample.revision), signal)
      if (written === 0) onReady(await captureRow(session.env.disk, capture))
      written += Buffer.byteLength(line)
      const leftMs = endsAtMs - clock.nowMs()
      if (leftMs <= 0) return 'time'
      await clock.sleep(Math.min(everyMs, leftMs), signal).catch(() => {})
      if (signal.aborted) return 'stopped'
    }
  } finally {
    over.abort()
    await following
  }
}

/** The size of the other parts of a bundle, such as names and counts. */
const frameBytes = 1_000

/** Returns null if it was interrupted. A failure is recorded in the sample, unless this is the first one. */
async function takeSample(
  session: Session,
  differences: Differences,
  {redaction, interrupt, isFirst}: {redaction: Redaction; interrupt: AbortSignal; isFirst: boolean},
): Promise<Omit<CapturedSample, 'events'> | null> {
  const isoTime = (ms: number) => new Date(ms).toISOString()
  try {
    const snapshot = await collectSnapshot(session)
    const {keys, revision} = snapshot.metadata
    const kvs = await keyValuesUnder(await session.readingAt(revision), keys.all)
    const changes = differences.next(partsOf(snapshot, kvs, redaction))
    return {at: isoTime(snapshot.takenAtMs), revision, ...changes, failed: null}
  } catch (thrown) {
    if (interrupt.aborted) return null
    if (isFirst) throw thrown
    const failed = redaction.said(toCodedError(session.signal.aborted ? session.signal.reason : thrown).detail)
    return {at: isoTime(session.env.clock.wallMs()), revision: null, ...nothingChanged, failed}
  } finally {
    session.end()
  }
}
