/** Polls the partitions of a backup for the bytes stored so far, and reports the sum as the task's progress. */

import {nodeId, type PartitionId} from '../../entity/ids.js'
import type {Partition} from '../../entity/partition.js'
import type {Call, Dependencies} from '../dependencies.js'
import {callServer, onEach, reportTimeoutMs} from '../servers/partition-servers.js'
import type {RunningTask} from './backup-tasks.js'

/** A server counts the documents for its answer, which takes 23 ms for each million. */
const everyMs = 5_000

export class BackedUpBytes {
  readonly #sizes = new Map<PartitionId, {readonly total: number; readonly stored: number}>()
  readonly #left: Set<PartitionId>

  constructor(
    private readonly dependencies: Dependencies,
    partitions: readonly Partition[],
    private readonly task: Pick<RunningTask, 'stored'>,
  ) {
    this.#left = new Set(partitions.map(({id}) => id))
  }

  /** Reports progress while `work` runs. Partitions that do not answer keep their last values. */
  async shownDuring<T>(call: Call, work: () => Promise<T>): Promise<T> {
    const ended = new AbortController()
    const signal = AbortSignal.any([call.signal, ended.signal])
    const showing = this.#show({...call, signal}).catch(() => {})
    try {
      return await work()
    } finally {
      ended.abort()
      await showing
    }
  }

  complete(id: PartitionId, bytes: number): void {
    this.#left.delete(id)
    this.#sizes.set(id, {total: bytes, stored: bytes})
    this.#report()
  }

  async #show(call: Call): Promise<void> {
    for (;;) {
      const {partitions} = this.dependencies.view
      const byLeader = Map.groupBy(this.#left, (id) => nodeId(partitions.get(id)?.leader_name ?? 0))
      await onEach([...byLeader], async ([node, partitionIds]) => {
        const request = {partitionIds, detail: false}
        const answer = await callServer(this.dependencies, node, 'partitionInfo', request, call, reportTimeoutMs)
        for (const {pid, size = 0, backup_bytes: stored = 0} of answer.partitions) {
          if (this.#left.has(pid)) this.#sizes.set(pid, {total: Math.max(size, stored), stored})
        }
      })
      this.#report()
      await this.dependencies.clock.sleep(everyMs, call.signal)
    }
  }

  #report(): void {
    const sizes = [...this.#sizes.values()]
    const sum = (of: 'total' | 'stored') => sizes.reduce((all, size) => all + size[of], 0)
    this.task.stored(sum('stored'), sum('total'))
  }
}
