import type {NodeId, PartitionId} from '../../../src/entity/ids.js'
import {errorCodes} from '../../../src/errors/codes.js'
import {noRoomFailure} from '../engine.js'
import type {CallEnded, Observation} from '../observation.js'
import type {Checker, Finding} from './checker.js'

/** The longest duration of a call. A call that started before the disk was full proves nothing. */
const settledMs = 15_000

/**
 * P11: while the disk of a group's leader is full, writes are refused with the error code for this, and reads continue.
 * No server ends because its disk is full.
 *
 * This is checked only while no other fault is active, and long enough after the last one, because other faults can
 * have the same effects. That no acknowledged write is lost and that writes resume is part of P1 and P10.
 */
export class DiskRoomChecker implements Checker {
  /** For each place, the time when its disk became full. */
  readonly #full = new Map<string, number>()
  readonly #nodes = new Map<string, NodeId>()
  readonly #leaders = new Map<PartitionId, {readonly node: NodeId; readonly sinceMs: number}>()
  #otherFaults = 0
  #quietSinceMs = 0

  observe(observation: Observation): Finding[] {
    switch (observation.kind) {
      case 'started':
        if (observation.node !== null) this.#nodes.set(observation.place, observation.node)
        return []
      case 'led':
        this.#leaders.set(observation.group, {node: observation.node, sinceMs: observation.atMs})
        return []
      case 'crashed':
      case 'stopped':
        // It leads nothing until it has opened its partitions again, which needs room.
        for (const [group, {node}] of this.#leaders)
          if (node === this.#nodes.get(observation.place)) this.#leaders.delete(group)
        return []
      case 'disk-room':
        if (!observation.isFull) this.#full.delete(observation.place)
        else if (!this.#full.has(observation.place)) this.#full.set(observation.place, observation.atMs)
        return []
      case 'fault':
        if (observation.fault === 'disk-full' || observation.phase === 'void') return []
        this.#otherFaults = Math.max(0, this.#otherFaults + (observation.phase === 'began' ? 1 : -1))
        this.#quietSinceMs = observation.atMs
        return []
      case 'failed':
        return observation.detail === noRoomFailure
          ? [finding('a process ended because its disk was full', `${observation.place} at ${observation.atMs} ms`)]
          : []
      case 'call':
        return this.#call(observation)
      default:
        return []
    }
  }

  #call({atMs, verb, outcome, code, group, client}: CallEnded): Finding[] {
    if (outcome !== 'rejected' || group === null || !this.#isSettled(group, atMs)) return []
    const what = `${verb} of ${client} in group ${group} at ${atMs} ms: code ${code}`
    if (verb === 'upsert' && code !== errorCodes.PARTITION_RESOURCE_EXHAUSTED.code) {
      return [finding('a write to a full disk was not refused with code 146', what)]
    }
    return verb === 'get' ? [finding('a read was refused while the disk was full', what)] : []
  }

  #isSettled(group: PartitionId, atMs: number): boolean {
    const leader = this.#leaders.get(group)
    const [place = ''] = [...this.#nodes].find(([, node]) => node === leader?.node) ?? []
    const since = Math.max(this.#full.get(place) ?? atMs, this.#quietSinceMs, leader?.sinceMs ?? atMs)
    return this.#otherFaults === 0 && atMs - since >= settledMs
  }
}

function finding(rule: string, detail: string): Finding {
  return {promise: 'P11', rule, detail}
}
