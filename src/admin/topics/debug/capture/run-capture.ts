/**
 * The loop of a capture. A failed snapshot is recorded as a sample with the reason, and the loop goes on, because
 * masters may restart and the cluster may be unreachable for a while. The capture ends when its time is over or when
 * the next sample would exceed the size limit.
 */

import {Buffer} from 'node:buffer'
import {resolve} from 'node:path'
import {stringifyJson} from '../../../../entity/json.js'
import {sentence} from '../../../../entity/sentence.js'
import {CodedError, toCodedError} from '../../../../errors/coded-error.js'
import {Differences} from '../../../../meta/offline/samples.js'
import type {KeyValue} from '../../../../meta/store.js'
import type {Catalogue} from '../../../messages/message.js'
import {Session} from '../../../session/session.js'
import {type CapturedSample, type CaptureEnd, nothingChanged} from '../../../snapshot/bundle/captured.js'
import type {Redaction} from '../../../snapshot/bundle/redaction.js'
import {partsOf} from '../../../snapshot/bundle/snapshot-parts.js'
import {collectSnapshot} from '../../../snapshot/collect-snapshot.js'
import {finishCapture} from './capture-bundle.js'
import {appendSample, type Capture, type CaptureRow, Captures, captureRow} from './captures.js'
import {EventTap} from './event-tap.js'

export interface CaptureOptions {
  /** Null: a file in the working directory, with the time in its name. */
  readonly path: string | null
  readonly everyMs: number
  readonly forMs: number
  /** The size limit of the bundle in bytes. */
  readonly sizeMax: number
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
  const captures = await Captures.of(session)
  const isTaken = (await captures.list()).some((other) => other.file === file && other.state !== 'ended')
  if (isTaken || (await env.disk.exists(file))) {
    throw new CodedError('GUARD_FAILED', sentence`file ${file} already exists, or another capture is writing it`, {
      hint: sentence`choose another name; existing files are never overwritten`,
    })
  }
  const place = redaction.said(await session.connections.place())
  const {capture, lock} = await captures.begin({cluster, place, file, startedAt, everyMs, forMs, sizeMax})
  return finishCapture(env.disk, capture, lock, takeSamples(session, capture, options))
}

async function takeSamples(session: Session, capture: Capture, options: CaptureOptions): Promise<CaptureEnd> {
  const {clock} = session.env
  const {everyMs, forMs, sizeMax, catalogue, redaction, onReady} = options
  const over = new AbortController()
  const signal = AbortSignal.any([options.signal, over.signal])
  const events = new EventTap(new Session(session.connections, {...session.options, interrupt: signal}), catalogue)
  let following: Promise<void> | null = null
  const differences = new Differences()
  const endsAtMs = clock.nowMs() + forMs
  let written = 0
  try {
    for (;;) {
      const sample = await takeSample(session, {signal, differences, events, redaction, isFirst: written === 0})
      if (sample === null) return 'stopped'
      const line = `${stringifyJson(sample)}\n`
      const bundleBytes = written + Buffer.byteLength(line) + differences.bytes + frameBytes
      if (bundleBytes > sizeMax) {
        if (written === 0) throw tooSmall(sizeMax, bundleBytes)
        return 'size'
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

function tooSmall(sizeMax: number, bytes: number): CodedError {
  return new CodedError(
    'GUARD_FAILED',
    `a bundle with one sample has ${bytes} bytes, more than the limit of ${sizeMax}`,
    {
      hint: 'nothing was written; raise the limit with --size-limit',
    },
  )
}

interface SampleParts {
  readonly signal: AbortSignal
  readonly differences: Differences
  readonly events: EventTap
  readonly redaction: Redaction
  readonly isFirst: boolean
}

/** Returns null if it was interrupted. Only a failure of the first sample is thrown. */
async function takeSample(
  {connections, options, env}: Session,
  {signal, differences, events, redaction, isFirst}: SampleParts,
): Promise<CapturedSample | null> {
  const session = new Session(connections, {...options, interrupt: signal})
  const isoTime = (ms: number) => new Date(ms).toISOString()
  try {
    const snapshot = await collectSnapshot(session)
    const {keys, revision} = snapshot.metadata
    const kvs: KeyValue[] = []
    for await (const kv of (await session.readingAt(revision)).scan(keys.all)) kvs.push(kv)
    const at = isoTime(snapshot.takenAtMs)
    return {
      at,
      revision,
      ...differences.next(partsOf(snapshot, kvs, redaction)),
      failed: null,
      events: events.take().map((event) => redaction.event(event)),
    }
  } catch (thrown) {
    if (signal.aborted) return null
    if (isFirst) throw thrown
    const failed = redaction.said(toCodedError(session.signal.aborted ? session.signal.reason : thrown).detail)
    const at = isoTime(env.clock.wallMs())
    return {at, revision: null, ...nothingChanged, failed, events: events.take().map((event) => redaction.event(event))}
  } finally {
    session.end()
  }
}
