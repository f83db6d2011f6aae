/**
 * Captures: each is a process that takes cluster snapshots at an interval, to catch an intermittent fault.
 *
 * Each capture has a directory under the state directory: `capture.json` (the request), `samples.jsonl` (one line for
 * each sample, synced before the next one), `ended.json` (the outcome), and the lock of the process that writes it.
 * When a capture ends by a signal, its time or its size, its samples become a debug bundle and are removed. After a
 * SIGKILL they remain, and `stop` makes the bundle from them, without an incomplete last line.
 *
 * Reading order: `meta/offline/samples.ts` (the changes between samples), snapshot-parts, captured (the bundle's
 * fields), this file, run-capture (the loop), stop-capture (the bundle), captured-timeline.
 */

import {Buffer} from 'node:buffer'
import {join} from 'node:path'
import {stringifyJson} from '../../../../entity/json.js'
import type {Disk} from '../../../../env/disk.js'
import {appendPrivately, writePrivately} from '../../../../env/files/private-file.js'
import {holderOf} from '../../../../env/process/directory-lock.js'
import {objectOrNull, wholeLines} from '../../../session/loose-json.js'
import type {Session} from '../../../session/session.js'
import type {CapturedSample, CaptureEnd} from '../../../snapshot/bundle/snapshot-parts.js'

export interface CaptureRequest {
  readonly id: string
  readonly cluster: string
  /** For example `etcd 10.0.0.1:2370`. */
  readonly place: string
  /** The absolute path of the bundle to write. */
  readonly file: string
  readonly startedAt: string
  readonly everyMs: number
  readonly forMs: number
  /** The size limit of the bundle in bytes. */
  readonly sizeMax: number
}

export interface CaptureRow extends Omit<CaptureRequest, 'place'> {
  /** `cut off`: the process is gone, and there is no bundle yet. */
  readonly state: 'running' | 'ended' | 'cut off'
  /** The process id; null if no process is running. */
  readonly pid: number | null
  readonly samples: number
  /** The number of samples that failed. */
  readonly failed: number
  readonly events: number
  /** The size of the bundle, or of the samples until there is a bundle. */
  readonly bytes: number
  readonly ended: CaptureEnd | null
}

/** Written when the bundle is complete. */
export type CaptureOutcome = Pick<CaptureRow, 'samples' | 'failed' | 'events' | 'bytes'> & {readonly ended: CaptureEnd}

export interface Capture {
  readonly request: CaptureRequest
  readonly directory: string
}

/** The number of ended captures that are remembered. */
const endedMax = 20

const requestFile = 'capture.json'
const samplesFile = 'samples.jsonl'
const endedFile = 'ended.json'

async function capturesDirectory(session: Session): Promise<string> {
  return join(session.options.stateDirectory, `captures-${encodeURIComponent(await session.cluster())}`)
}

/** Forgets the oldest captures that have ended. This process owns the new capture until the lock is released. */
export async function beginCapture(session: Session, asked: Omit<CaptureRequest, 'id'>) {
  const {disk, random} = session.env
  const parent = await capturesDirectory(session)
  const ended = (await listCaptures(session)).filter(({state}) => state === 'ended')
  for (const {id} of ended.slice(0, Math.max(0, ended.length - endedMax + 1))) await disk.remove(join(parent, id))
  const request = {id: `c${Buffer.from(random.bytes(4)).toString('hex')}`, ...asked}
  const directory = join(parent, request.id)
  const lock = await disk.lock(directory)
  await writePrivately(join(directory, requestFile), stringifyJson(request))
  return {capture: {request, directory}, lock}
}

/** Oldest first. */
export async function storedCaptures(session: Session): Promise<Capture[]> {
  const {disk} = session.env
  const parent = await capturesDirectory(session)
  const captures: Capture[] = []
  for (const name of await disk.list(parent)) {
    const directory = join(parent, name)
    const request = objectOrNull(await disk.readFile(join(directory, requestFile)))
    if (request !== null) captures.push({directory, request: request as unknown as CaptureRequest})
  }
  return captures.sort((a, b) => (a.request.startedAt < b.request.startedAt ? -1 : 1))
}

export async function listCaptures(session: Session): Promise<CaptureRow[]> {
  return Promise.all((await storedCaptures(session)).map((capture) => captureRow(session.env.disk, capture)))
}

export function appendSample({directory}: Capture, line: string): Promise<void> {
  return appendPrivately(join(directory, samplesFile), line)
}

/** Reads the samples up to an incomplete line. */
export async function samplesOf(disk: Disk, {directory}: Capture): Promise<readonly CapturedSample[]> {
  const bytes = (await disk.readFile(join(directory, samplesFile))) ?? new Uint8Array()
  return wholeLines(bytes, objectOrNull).lines as unknown as CapturedSample[]
}

/** Called when the bundle is complete: it contains the samples, so their file is removed. */
export async function recordEnd(disk: Disk, {directory}: Capture, outcome: CaptureOutcome): Promise<void> {
  await writePrivately(join(directory, endedFile), stringifyJson(outcome))
  await disk.remove(join(directory, samplesFile))
}

export function countsOf(samples: readonly CapturedSample[]): Pick<CaptureRow, 'samples' | 'failed' | 'events'> {
  return {
    samples: samples.length,
    failed: samples.filter(({failed}) => failed !== null).length,
    events: samples.reduce((sum, {events}) => sum + events.length, 0),
  }
}

export async function captureRow(disk: Disk, capture: Capture): Promise<CaptureRow> {
  const {place, ...request} = capture.request
  // The lock is read before the outcome. In the other order, a capture that ends in between would look killed.
  const pid = await holderOf(capture.directory)
  const outcome = objectOrNull(await disk.readFile(join(capture.directory, endedFile))) as CaptureOutcome | null
  if (outcome !== null) return {...request, state: 'ended', pid: null, ...outcome}
  const samples = await samplesOf(disk, capture)
  const bytes = Buffer.byteLength(samples.map((sample) => stringifyJson(sample)).join('\n'))
  return {...request, state: pid === null ? 'cut off' : 'running', pid, ...countsOf(samples), bytes, ended: null}
}
