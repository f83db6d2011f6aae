import {sentence} from '../../../../entity/sentence.js'
import {askToStop, holderOf} from '../../../../env/process/directory-lock.js'
import {CodedError} from '../../../../errors/coded-error.js'
import type {Session} from '../../../session/session.js'
import {finishCapture} from './capture-bundle.js'
import {type Capture, type CaptureRow, Captures, captureRow} from './captures.js'

const everyMs = 100

/** Returns the named capture, or the only one that has not ended. Errors: NOT_FOUND; USAGE if there are several. */
export async function captureToStop(session: Session, named: string | null): Promise<Capture> {
  const captures = await Captures.of(session)
  const id = named ?? (await onlyOne(captures))
  const capture = await captures.find(id)
  if (capture !== null) return capture
  throw new CodedError('NOT_FOUND', sentence`capture ${id} does not exist`, {hint: 'vearchctl debug capture status'})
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
    while ((await holderOf(capture.directory)) === pid) await env.clock.sleep(everyMs, signal)
  }
  const row = await captureRow(env.disk, capture)
  if (row.state === 'ended') return row
  return finishCapture(env.disk, capture, await env.disk.lock(capture.directory), 'cut off')
}

async function onlyOne(captures: Captures): Promise<string> {
  const open = (await captures.list()).filter(({state}) => state !== 'ended')
  const [first] = open
  if (first === undefined) {
    throw new CodedError('NOT_FOUND', sentence`no capture is running`, {hint: 'vearchctl debug capture status'})
  }
  if (open.length === 1) return first.id
  throw new CodedError('USAGE', sentence`${open.length} captures are running`, {
    hint: sentence`choose one of ${open.map(({id}) => id).join(', ')}`,
  })
}
