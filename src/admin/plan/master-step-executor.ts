/**
 * Executes the steps of a plan through the masters' API. Vearch has `change_member` and `fail_server`. `move_replica`
 * and `transfer_leader` exist only in this program's masters.
 */

import type {NodeId, PartitionId} from '../../entity/ids.js'
import {refused, tolerating} from '../../errors/coded-error.js'
import type {Keys} from '../../meta/keys.js'
import type {KeyValue} from '../../meta/store.js'
import type {Step} from './plan.js'
import type {StepExecutor} from './plan-run.js'
import {decodedText} from './record-text.js'

export interface MasterCaller {
  call(method: 'POST' | 'DELETE', path: string, body: unknown, signal: AbortSignal): Promise<unknown>
}

export interface RecordWriter {
  get(key: string): Promise<KeyValue | null>
  /** Applies all changes or none, and only if every key is as it was read. Errors: GUARD_FAILED. */
  apply(
    action: string,
    changes: readonly {key: string; before: KeyValue | null; after: string | null}[],
  ): Promise<unknown>
}

/** The values of `method` in Vearch's request to change a member. */
const memberMethods = {add: 0, remove: 1} as const

export class MasterStepExecutor implements StepExecutor {
  constructor(
    private readonly master: MasterCaller,
    private readonly writer: RecordWriter,
    private readonly keys: Keys,
    /** The name of the action in the journal. */
    private readonly action: string,
  ) {}

  async execute(step: Step, modRevision: number | null, signal: AbortSignal): Promise<void> {
    if (step.do === 'writeRecord') return this.#write(step, modRevision)
    if (step.do === 'forgetNode') return this.#forgetNode(step.node, signal)
    const [route, fields] = requestOf(step)
    await this.master.call('POST', `/partitions/${route}`, {partition_ids: [step.partition], ...fields}, signal)
  }

  async #forgetNode(node: NodeId, signal: AbortSignal): Promise<void> {
    const ifAlreadyRemoved = tolerating('PARTITION_SERVER_NOT_EXIST', null)
    await this.master.call('DELETE', `/schedule/fail_server/${node}`, undefined, signal).catch(ifAlreadyRemoved)
  }

  async #write({key, before, after}: Step & {readonly do: 'writeRecord'}, modRevision: number | null): Promise<void> {
    const kv = await this.writer.get(key)
    const isAsExpected =
      modRevision === null
        ? (kv === null ? null : decodedText(this.keys, kv)) === before
        : (kv?.modRevision ?? 0) === modRevision
    if (!isAsExpected) throw refused(`${key} has changed since the plan was made`, 'make a new plan')
    await this.writer.apply(this.action, [{key, before: kv, after}])
  }
}

function requestOf(step: Extract<Step, {readonly partition: PartitionId}>): [route: string, fields: object] {
  switch (step.do) {
    case 'moveReplica': {
      const {from, to, force = false, bytesPerSecond} = step
      const rate = bytesPerSecond === undefined ? {} : {bytes_per_second: bytesPerSecond}
      return ['move_replica', {from, to, force, ...rate, wait: true}]
    }
    case 'addReplica':
      return ['change_member', {node_id: step.node, method: memberMethods.add, force: step.force ?? false}]
    case 'removeReplica':
      return ['change_member', {node_id: step.node, method: memberMethods.remove}]
    case 'transferLeader':
      return ['transfer_leader', {node_id: step.to}]
  }
}
