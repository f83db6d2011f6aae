import type {Check} from '../doctor/check.js'
import {vc110} from '../faults/vc110-next-start-wipes.js'
import {vc112} from '../faults/vc112-two-addresses.js'
import {vc114} from '../faults/vc114-sequence-behind.js'
import {vc117} from '../faults/vc117-foreign-directory.js'
import {vc118} from '../faults/vc118-slots.js'
import {vc120} from '../faults/vc120-divergence.js'
import {vc132} from '../faults/vc132-partition-count.js'
import {vc135} from '../faults/vc135-identity-mismatch.js'
import {vc136} from '../faults/vc136-two-spaces.js'
import {vc151} from '../faults/vc151-master-majority.js'
import {vc152} from '../faults/vc152-certificate.js'

/**
 * The checks with critical findings that show in no state of a partition, server, router or store. `health` runs them, so that
 * it never says OK while the doctor finds something critical.
 */
export const unjudgedChecks: readonly Check[] = [
  vc110,
  vc112,
  vc114,
  vc117,
  vc118,
  vc120,
  vc132,
  vc135,
  vc136,
  vc151,
  vc152,
]
