import {segmentTasks} from '../segments/write-segment.js'
import {textTasks} from '../text/build-text-index.js'
import {rankSegments} from '../text/rank-texts.js'
import {vectorTasks} from '../vectors/build-vector-index.js'
import type {AnyTask} from './runtime.js'

/** Everything that a worker can be asked to do. */
export const engineTasks: readonly AnyTask[] = [...segmentTasks, ...vectorTasks, ...textTasks, rankSegments]
