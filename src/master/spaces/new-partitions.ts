/** Chooses servers for new partitions, of a new space or of one that exists. */
import type {Db} from '../../entity/db.js'
import {partitionId, type SpaceId} from '../../entity/ids.js'
import type {Partition} from '../../entity/partition.js'
import type {Server} from '../../entity/server.js'
import type {Space} from '../../entity/space.js'
import {CodedError} from '../../errors/coded-error.js'
import type {HighestIds} from '../../meta/highest-ids.js'
import type {Call, Dependencies} from '../dependencies.js'
import {askServers} from '../sequences.js'
import {type AntiAffinity, eligibilityIn, eligibleServers, place, replicasPerServer} from './placement.js'

export interface LiveCandidates {
  /** The eligible servers that answer. */
  readonly servers: readonly Server[]
  /** The ids that any server holds, eligible or not. */
  readonly held: HighestIds
}

type Wanted = Pick<Space, 'resource_name' | 'replica_num'>

/** Throws MASTER_PS_NOT_ENOUGH_SELECT if fewer eligible servers answer than there are replicas to place. */
export async function liveCandidates(
  dependencies: Dependencies,
  db: Db,
  {resource_name, replica_num: needed}: Wanted,
  call: Call,
): Promise<LiveCandidates> {
  const {answered, highest: held} = await askServers(dependencies, call)
  const servers = eligibleServers(answered, eligibilityIn(dependencies.view, db, resource_name))
  if (servers.length < needed)
    throw notEnough(`not enough partition servers, need ${needed} replicas but only have ${servers.length}`)
  return {servers, held}
}

interface NewPartitions extends Wanted {
  readonly space_id: SpaceId
  readonly names: readonly string[]
  readonly firstId: number
  /** The first slot of each partition; 0 if absent. */
  readonly slots?: readonly number[]
  readonly antiAffinity: AntiAffinity
}

/** Places the replicas by the load that the view shows. Throws MASTER_PS_NOT_ENOUGH_SELECT. */
export function newPartitions({view}: Dependencies, db: Db, servers: readonly Server[], wanted: NewPartitions) {
  const {space_id, names, firstId, slots, replica_num: replicas, antiAffinity} = wanted
  const shape = {partitions: names.length, replicas, antiAffinity, rotation: firstId - 1}
  const placement = place(servers, replicasPerServer(view), {
    ...eligibilityIn(view, db, wanted.resource_name),
    ...shape,
  })
  if (!placement.placed) throw notEnough(placement.reason)
  return names.map(
    (name, position): Partition => ({
      id: partitionId(firstId + position),
      name,
      space_id,
      db_id: db.id,
      partition_slot: slots?.[position] ?? 0,
      replicas: placement.assignment[position] ?? [],
      resourceExhausted: false,
    }),
  )
}

function notEnough(text: string): CodedError {
  return new CodedError('MASTER_PS_NOT_ENOUGH_SELECT', text, {retryable: true})
}
