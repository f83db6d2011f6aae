import {parseJson} from '../../../src/entity/json.js'
import type {Removal} from '../../../src/entity/removal.js'
import type {Space} from '../../../src/entity/space.js'
import {Keys} from '../../../src/meta/keys.js'
import type {Observation} from '../observation.js'
import type {Checker, Finding} from './checker.js'

/**
 * P6: a partition belongs to one space for ever, also when the metadata goes back in time, and its replicas are deleted
 * only when that space is removed. Spaces are told apart by name here, because their ids are what may return.
 */
export class OwnershipChecker implements Checker {
  readonly #keys: Keys
  readonly #owners = new Map<number, string>()
  readonly #removed = new Set<number>()

  constructor(cluster: string) {
    this.#keys = new Keys(cluster)
  }

  observe(observation: Observation): Finding[] {
    if (observation.kind === 'replica-deleted' && !this.#removed.has(observation.group)) {
      const {group, node} = observation
      const detail = `partition ${group} of ${this.#owners.get(group)} on node ${node}`
      return [finding('a replica was deleted although its space was not', detail)]
    }
    if (observation.kind !== 'meta' || observation.value === null) return []
    const {kind} = this.#keys.parse(observation.key)
    if (kind === 'space') return this.#spaceWritten(parseJson(observation.value) as Space)
    if (kind !== 'removal') return []
    const {name, pending} = parseJson(observation.value) as Removal
    for (const {partition} of pending) if (this.#owners.get(partition) === name) this.#removed.add(partition)
    return []
  }

  #spaceWritten({name, partitions}: Space): Finding[] {
    return partitions.flatMap(({id}) => {
      const owner = this.#owners.get(id) ?? name
      this.#owners.set(id, owner)
      return owner === name ? [] : finding('a partition id was given to a second space', `${id}: ${owner} and ${name}`)
    })
  }
}

function finding(rule: string, detail: string): Finding {
  return {promise: 'P6', rule, detail}
}
