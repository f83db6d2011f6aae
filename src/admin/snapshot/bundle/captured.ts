/** The fields that a bundle made by a capture has in addition to those of any bundle. */
import type {Difference, Sample} from '../../../meta/offline/samples.js'
import type {TimedSamples} from '../../session/timed-samples.js'
import type {ClusterEvent} from '../cluster-event.js'

export interface CapturedSample extends Sample {
  /** Why taking the sample failed, or null. */
  readonly failed: string | null
  /** The events since the previous sample. */
  readonly events: readonly ClusterEvent[]
}

export interface Captured extends TimedSamples<CapturedSample> {
  readonly startedAt: string
  readonly ended: CaptureEnd
}

/** `cut off`: the process was killed, and the bundle was made afterwards from its samples. */
export type CaptureEnd = 'stopped' | 'time' | 'size' | 'cut off'

export const nothingChanged: Difference = {put: {}, gone: []}
