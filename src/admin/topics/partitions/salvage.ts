/** `partitions salvage`: opens a replica without the log entries that its server has lost. */

import type {NodeId, PartitionId} from '../../../entity/ids.js'
import {jsonOrNull} from '../../../entity/json.js'
import {isUnderWay, type ReplicaChange} from '../../../entity/replica-change.js'
import {sentence} from '../../../entity/sentence.js'
import {identityOf, type Space} from '../../../entity/space.js'
import {CodedError, refused} from '../../../errors/coded-error.js'
import type {MetaReading} from '../../../meta/reading.js'
import type {Owned} from '../../../rpc/ps-api.js'
import type {LogLoss} from '../../../rpc/ps-messages.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {proposal} from '../../session/changes/proposal.js'
import type {NodeAddress} from '../../session/node-calls.js'
import {readableRecord} from '../../session/records/records.js'
import type {Session} from '../../session/session.js'
import type {PreparedAction} from '../nodes/prepared-action.js'
import {registeredServers, rpcAddress} from '../nodes/registered.js'

export interface SalvageLine extends LogLoss {
  readonly partition: PartitionId
  readonly node: NodeId
}

/** The time that a server may take to check its checkpoints, or to open one and replay the log. */
export const salvageMs = 300_000

/**
 * Finds out what the partition has lost. Errors: PARTITION_NOT_EXIST if no live server has it; GUARD_FAILED if nothing
 * is lost, or several other servers have a replica.
 */
export async function prepareSalvage(session: Session, partition: PartitionId): Promise<PreparedAction<SalvageLine>> {
  const meta = await session.readAnew()
  const change = await meta.get(meta.keys.replicaChange(partition))
  if (change !== null && isUnderWay(readableRecord(change) as unknown as ReplicaChange)) {
    // A new member may have a part in what was acknowledged, and the metadata does not name it yet.
    throw refused(
      sentence`the replicas of partition ${partition} are being changed`,
      `vearchctl why partition ${partition} --placement`,
    )
  }
  const {servers} = await registeredServers(meta, [])
  const holders = servers.filter(({p_ids = []}) => p_ids.includes(partition)).map(rpcAddress)
  const nodes = await session.nodes({workMs: salvageMs})
  const answers = await nodes.askAll(holders, 'salvagePartition', () => ({partitionId: partition, accept: false}))
  for (const [at, answer] of answers.entries()) {
    const address = holders[at]
    if (answer.answered && address !== undefined) return salvageOn(session, partition, address, answer.value)
  }
  const errors = answers.flatMap((answer) => (answer.answered ? [] : answer.error))
  // That one replica has lost nothing says nothing about the others.
  if (errors.length > 0) throw errors.find(({facts}) => facts.isIntact !== true) ?? errors[0]
  throw new CodedError('PARTITION_NOT_EXIST', sentence`no server that is up has partition ${partition}`, {
    hint: `vearchctl why partition ${partition}`,
  })
}

function salvageOn(session: Session, partition: PartitionId, address: NodeAddress, loss: LogLoss) {
  const action = 'partitions salvage'
  const what = `partition ${partition} on node ${address.id} without ${lossText(loss)}`
  const consequence =
    loss.other === null
      ? '; the writes in them are lost'
      : `, which node ${loss.other} has unless its log is damaged too`
  const step = `open ${what}${consequence}`
  const steps = [{step, subject: `partition ${partition}`, before: loss, isInWords: true}]
  const apply = async (writer: GuardedWriter) => {
    const nodes = await session.nodes({workMs: salvageMs})
    const request = `salvagePartition ${partition} of node ${address.id}`
    const owned = await ownerOf(await session.readAnew(), partition)
    const {value} = await writer.request({action, request}, () =>
      nodes.demand(address, 'salvagePartition', {partitionId: partition, accept: true, ...owned}),
    )
    return {rows: [{partition, node: address.id, ...value}], source: null, warnings: []}
  }
  return {plan: proposal(action, steps, {isDestructive: true}), apply}
}

/** Empty if no space that can be read has the partition. */
async function ownerOf(meta: MetaReading, partition: PartitionId): Promise<Owned> {
  for await (const kv of meta.scan(meta.keys.spacePrefix)) {
    const space = jsonOrNull(kv.value) as Space | null
    if (space?.partitions?.some(({id}) => id === partition)) return {owner: identityOf(space)}
  }
  return {}
}

/** "entries 12 to 14, 20 of its log, and perhaps the last ones". */
export function lossText({lost, mayLackMore, cutBytes}: Pick<LogLoss, 'lost' | 'mayLackMore' | 'cutBytes'>): string {
  const ranges = lost.map(([from, to]) => (from === to ? String(from) : `${from} to ${to}`)).join(', ')
  const cut = cutBytes ? ` (the log of all partitions of this server has lost at least its last ${cutBytes} bytes)` : ''
  if (ranges === '') return `perhaps the last entries of its log${cut}`
  return `entries ${ranges} of its log${mayLackMore ? `, and perhaps the last ones${cut}` : ''}`
}
