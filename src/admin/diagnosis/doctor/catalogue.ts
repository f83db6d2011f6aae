import * as faults from '../faults/all.js'
import type {Check} from './check.js'

/** Every check, by code. */
export const catalogue: readonly Check[] = Object.values(faults)
