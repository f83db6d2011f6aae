import type {Check} from '../check.js'
import * as faults from '../faults/all.js'

/** Every check, by code. */
export const catalogue: readonly Check[] = Object.values(faults)
