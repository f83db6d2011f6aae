/** Every check, by code. A new check is a file in `faults`, with its texts, and a line here. */

import {vc101} from '../faults/vc101-leaderless.js'
import {vc102} from '../faults/vc102-recorded-leader.js'
import {vc103} from '../faults/vc103-under-replicated.js'
import {vc104} from '../faults/vc104-replica-sets.js'
import {vc105} from '../faults/vc105-unregistered.js'
import {vc106} from '../faults/vc106-no-space.js'
import {vc107} from '../faults/vc107-no-db.js'
import {vc108} from '../faults/vc108-db-keys.js'
import {vc109} from '../faults/vc109-unknown-to-metadata.js'
import {vc110} from '../faults/vc110-next-start-wipes.js'
import {vc111} from '../faults/vc111-stale-fail-record.js'
import {vc112} from '../faults/vc112-two-addresses.js'
import {vc113} from '../faults/vc113-address-changed.js'
import {vc114} from '../faults/vc114-sequence-behind.js'
import {vc115} from '../faults/vc115-lock-without-holder.js'
import {vc116} from '../faults/vc116-dangling-alias.js'
import {vc117} from '../faults/vc117-foreign-directory.js'
import {vc118} from '../faults/vc118-slots.js'
import {vc119} from '../faults/vc119-lag.js'
import {vc120} from '../faults/vc120-divergence.js'
import {vc121} from '../faults/vc121-anti-affinity.js'
import {vc122} from '../faults/vc122-skew.js'
import {vc123} from '../faults/vc123-resources.js'
import {vc124} from '../faults/vc124-index.js'
import {vc125} from '../faults/vc125-store-size.js'
import {vc126} from '../faults/vc126-members.js'
import {vc127} from '../faults/vc127-clocks.js'
import {vc128} from '../faults/vc128-versions.js'
import {vc129} from '../faults/vc129-dead-config-key.js'
import {vc130} from '../faults/vc130-insecure-settings.js'
import {vc131} from '../faults/vc131-backup-age.js'
import {vc132} from '../faults/vc132-partition-count.js'
import {vc133} from '../faults/vc133-unreadable-record.js'
import {vc134} from '../faults/vc134-unreachable-server.js'
import {vc135} from '../faults/vc135-identity-mismatch.js'
import {vc136} from '../faults/vc136-two-spaces.js'
import {vc137} from '../faults/vc137-damaged-replica.js'
import {vc138} from '../faults/vc138-routers.js'
import {vc139} from '../faults/vc139-unopened-replica.js'
import {vc140} from '../faults/vc140-silent-master.js'
import {vc141} from '../faults/vc141-replica-change.js'
import {vc142} from '../faults/vc142-cordon.js'
import {vc143} from '../faults/vc143-deleted-log.js'
import {vc144} from '../faults/vc144-emptied-partition.js'
import {vc145} from '../faults/vc145-missing-root.js'
import {vc146} from '../faults/vc146-lost-metadata.js'
import {vc147} from '../faults/vc147-unconfirmed-writes.js'
import {vc148} from '../faults/vc148-raft-contact.js'
import {vc149} from '../faults/vc149-router-contact.js'
import {vc150} from '../faults/vc150-no-servers.js'
import {vc151} from '../faults/vc151-master-majority.js'
import {vc152} from '../faults/vc152-certificate.js'
import {vc153} from '../faults/vc153-older-metadata.js'
import {vc154} from '../faults/vc154-not-serving.js'
import {vc155} from '../faults/vc155-not-following.js'
import {vc156} from '../faults/vc156-blocked-port.js'
import {vc157} from '../faults/vc157-repeated-fault.js'
import {vc158} from '../faults/vc158-hot-partition.js'
import {vc159} from '../faults/vc159-lost-lease.js'
import type {Check} from './check.js'

export const catalogue: readonly Check[] = [
  vc101,
  vc102,
  vc103,
  vc104,
  vc105,
  vc106,
  vc107,
  vc108,
  vc109,
  vc110,
  vc111,
  vc112,
  vc113,
  vc114,
  vc115,
  vc116,
  vc117,
  vc118,
  vc119,
  vc120,
  vc121,
  vc122,
  vc123,
  vc124,
  vc125,
  vc126,
  vc127,
  vc128,
  vc129,
  vc130,
  vc131,
  vc132,
  vc133,
  vc134,
  vc135,
  vc136,
  vc137,
  vc138,
  vc139,
  vc140,
  vc141,
  vc142,
  vc143,
  vc144,
  vc145,
  vc146,
  vc147,
  vc148,
  vc149,
  vc150,
  vc151,
  vc152,
  vc153,
  vc154,
  vc155,
  vc156,
  vc157,
  vc158,
  vc159,
]
