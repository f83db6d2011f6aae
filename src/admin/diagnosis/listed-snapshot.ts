import {type Catalogue, messageText} from '../messages/message.js'
import type {Session} from '../session/session.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import {collectSnapshot, namesServers} from '../snapshot/collect-snapshot.js'

/**
 * The snapshot for `partitions list` and `node list`. While etcd does not answer, remembered records serve only if the servers can be
 * asked, because a list of old leases would call dead servers up. A list has no column for etcd, so a warning says how to bring it back.
 */
export async function listedSnapshot(session: Session, catalogue: Catalogue): Promise<ClusterSnapshot> {
  const snapshot = await collectSnapshot(session, {canUseRemembered: namesServers(session)})
  if (snapshot.metadata.rememberedAtMs === undefined) return snapshot
  const {observedStoreFault} = await import('./store-fault.js')
  const fault = observedStoreFault(snapshot)
  if (fault !== null) session.warn(messageText(fault.advice, catalogue))
  return snapshot
}
