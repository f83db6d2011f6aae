/** Reports what the current step of a plan waits for. The master writes its progress into the record of the change. */
import type {PartitionId} from '../../entity/ids.js'
import {isUnderWay, type ReplicaChange} from '../../entity/replica-change.js'
import {decodeRecord} from '../../meta/repository.js'
import {type Message, texts} from '../messages/message.js'
import type {Session} from '../session/session.js'
import type {Step} from './plan.js'

const say = texts({'plan.waits': 'partition {partition}: {at}, waiting for {waitsFor}'})

const everyMs = 1_000

/** Returns null if the change has ended, or if the step does not change members. */
export async function changeUnderWay(session: Session, step: Step): Promise<ReplicaChange | null> {
  if (!('partition' in step)) return null
  const change = await changeOf(session, step.partition)
  return change !== null && isUnderWay(change) && isOf(step, change) ? change : null
}

async function changeOf(session: Session, partition: PartitionId): Promise<ReplicaChange | null> {
  const meta = await session.readAnew()
  const kv = await meta.get(meta.keys.replicaChange(partition))
  return kv === null ? null : decodeRecord<ReplicaChange>(kv.value)
}

/** Waits until the change ends and returns its final state; null if none is in flight. */
export async function whenChangeEnds(
  session: Session,
  step: Step,
  signal: AbortSignal,
): Promise<ReplicaChange['state'] | null> {
  const begun = await changeUnderWay(session, step)
  if (begun === null) return null
  for (;;) {
    const change = await changeOf(session, begun.partition_id)
    // The record now describes another change.
    if (change?.id !== begun.id) return null
    if (!isUnderWay(change)) return change.state
    await session.env.clock.sleep(everyMs, signal)
  }
}

/** Checks that the change belongs to this step, because other operators may change the partition too. */
function isOf(step: Step, {add, remove}: ReplicaChange): boolean {
  switch (step.do) {
    case 'moveReplica':
      return add === step.to && remove === step.from
    case 'addReplica':
      return add === step.node
    case 'removeReplica':
      return remove === step.node
    default:
      return false
  }
}

/** Reports whenever the step waits for something else. Rejects when the signal aborts, or if the progress cannot be read. */
export async function reportWaits(
  session: Session,
  step: Step,
  onWait: (message: Message) => void,
  signal: AbortSignal,
): Promise<never> {
  let reported = ''
  for (;;) {
    await session.env.clock.sleep(everyMs, signal)
    const change = await changeUnderWay(session, step)
    if (change === null || change.waits_for === '' || signal.aborted) continue
    const {partition_id: partition, step: at, waits_for: waitsFor} = change
    const current = `${at} ${waitsFor}`
    if (current !== reported) onWait(say('plan.waits', {partition, at, waitsFor}))
    reported = current
  }
}
