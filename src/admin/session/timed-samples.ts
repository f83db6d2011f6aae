/** Selects a state of the metadata by time in a file that has several, which a capture made. */

import {isObject} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import type {Env} from '../../env/env.js'
import {notFound} from '../../errors/coded-error.js'
import {lastSampledState, type Sample, type SampledState} from '../../meta/offline/samples.js'
import type {Target} from './contexts/target.js'
import {objectOrNull} from './loose-json.js'
import {contentBytes} from './text-file.js'
import {requireTime} from './time-word.js'

export interface TimedSamples<S extends Sample = Sample> {
  readonly everyMs: number
  readonly samples: readonly S[]
}

/** Returns the first line of a debug bundle; null for another metadata file. */
export function bundleLine(bytes: Uint8Array): Readonly<Record<string, unknown>> | null {
  const end = bytes.indexOf(0x0a)
  if (bytes[0] !== openingBrace || end < 0) return null
  const first = objectOrNull(bytes.subarray(0, end))
  return isObject(first?.bundle) ? first : null
}

const openingBrace = 0x7b

/**
 * Returns the last sample before a time. Errors: USAGE; NOT_FOUND if the time is before the first sample or more than
 * one interval after the last.
 */
export function sampledStateAt<S extends Sample>(
  {samples, everyMs}: TimedSamples<S>,
  time: string,
  nowMs: number,
): SampledState<S> & {readonly revision: number} {
  const timeMs = requireTime(time, nowMs)
  const isNotLater = ({at}: Sample) => Date.parse(at) <= timeMs
  const state = lastSampledState(samples, isNotLater)
  const [first, last] = [samples[0]?.at ?? '', samples.at(-1)?.at ?? '']
  if (state !== null && timeMs <= Date.parse(last) + everyMs) return state
  const detail = sentence`the capture has no sample at or before ${new Date(timeMs).toISOString()}`
  throw notFound(detail, sentence`its samples are from ${first} to ${last}`)
}

/**
 * Returns the metadata revision of the last sample before a time, or null if the file was not made by a capture.
 * Errors: those of `sampledStateAt`.
 */
export async function sampledRevision(
  {env, target}: {readonly env: Env; readonly target: Target},
  path: string,
  time: string,
): Promise<number | null> {
  const capture = bundleLine(await contentBytes(env.disk, path, target))?.capture
  return capture === undefined ? null : sampledStateAt(capture as TimedSamples, time, env.clock.wallMs()).revision
}
