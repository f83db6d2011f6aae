import {parseJson} from '../../../src/entity/json.js'
import type {Partition} from '../../../src/entity/partition.js'
import type {Space} from '../../../src/entity/space.js'
import {Keys, type ParsedKey} from '../../../src/meta/keys.js'
import type {AdminCall, MetaChanged, Observation, RunRecord} from '../observation.js'
import type {Checker, Finding} from './checker.js'

/**
 * P7: metadata only moves forward. Revisions and the versions of spaces increase, and the leader of a partition is only
 * replaced by one of a newer term. When the cluster is idle, nothing is incomplete: a space exists with all of its
 * records, or none of them exists.
 */
export class MetadataChecker implements Checker {
  readonly #keys: Keys
  #revision = 0
  /** The last revision that a fault has put an earlier state back with; 0 if there is none. */
  #rewoundAt = 0
  readonly #spaces = new Map<string, Space>()
  readonly #partitions = new Map<string, Partition>()
  /** For each partition id, the first space that had it. */
  readonly #owners = new Map<number, number>()
  readonly #others = new Set<string>()

  constructor(cluster: string) {
    this.#keys = new Keys(cluster)
  }

  observe(observation: Observation): Finding[] {
    if (observation.kind === 'meta-rewound') this.#rewoundAt = observation.revision
    if (observation.kind !== 'meta') return []
    const before = this.#revision
    this.#revision = observation.revision
    const found =
      observation.revision < before ? [finding('a revision went back', `${before}, then ${observation.revision}`)] : []
    found.push(...this.#changed(observation, this.#keys.parse(observation.key)))
    return observation.revision === this.#rewoundAt ? [] : found
  }

  finish({finalReads, admin}: RunRecord): Finding[] {
    if (finalReads === null) return []
    const spaces = [...this.#spaces.values()]
    const partitions = new Set(spaces.flatMap((space) => space.partitions.map(({id}) => this.#keys.partition(id))))
    const strays = [...this.#partitions.keys()].filter((key) => !partitions.has(key))
    return [
      ...spaces.flatMap((space) => this.#unfinished(space)),
      ...strays.map((key) => finding('a deleted space left a partition', key)),
      ...(this.#rewoundAt === 0 ? this.#broken(admin) : []),
    ]
  }

  /**
   * Compares the spaces with what the administrator was told. After an unknown outcome, a space may exist or not until
   * the next call succeeds.
   */
  #broken(admin: RunRecord['admin']): Finding[] {
    const names = new Set([...this.#spaces.values()].map(({name}) => name))
    const told = new Map<string, AdminCall>()
    for (const call of admin) if (call.outcome !== 'rejected') told.set(call.name, call)
    return [...told.values()].flatMap(({name, verb, outcome}) => {
      if (outcome === 'unknown' || (verb === 'create') === names.has(name)) return []
      return [finding(verb === 'create' ? 'a created space does not exist' : 'a deleted space still exists', name)]
    })
  }

  #changed({key, value}: MetaChanged, parsed: ParsedKey): Finding[] {
    if (parsed.kind === 'space') return this.#spaceChanged(key, value)
    if (parsed.kind === 'partition') return this.#partitionChanged(key, value)
    if (value === null) this.#others.delete(key)
    else this.#others.add(key)
    return []
  }

  #spaceChanged(key: string, value: string | null): Finding[] {
    const before = this.#spaces.get(key)
    this.#spaces.delete(key)
    if (value === null) return []
    const now = parseJson(value) as Space
    const others = [...this.#spaces.values()].filter(({db_id, name}) => db_id === now.db_id && name === now.name)
    this.#spaces.set(key, now)
    const found: Finding[] = others.map(({id}) =>
      finding('two spaces have one name', `${now.name}: ${id} and ${now.id}`),
    )
    if (now.version <= (before?.version ?? 0)) {
      found.push(
        finding('a space changed without a higher version', `${key}: version ${before?.version}, then ${now.version}`),
      )
    }
    for (const {id, replicas = []} of now.partitions) {
      const owner = this.#owners.get(id) ?? now.id
      this.#owners.set(id, owner)
      if (owner !== now.id) found.push(finding('two spaces have one partition', `${id}: ${owner} and ${now.id}`))
      if (new Set(replicas).size !== replicas.length) {
        found.push(finding('two replicas of a partition on one node', `${key}, partition ${id}: ${replicas}`))
      }
    }
    return found
  }

  #partitionChanged(key: string, value: string | null): Finding[] {
    const before = this.#partitions.get(key)
    this.#partitions.delete(key)
    if (value === null) return []
    const now = parseJson(value) as Partition
    this.#partitions.set(key, now)
    const [old, next] = [before?.term ?? 0, now.term ?? 0]
    if (next < old) return [finding('an older leader replaced a newer one', `${key}: term ${old}, then ${next}`)]
    const isOther = before?.leader_name !== undefined && before.leader_name !== now.leader_name
    if (next === old && old > 0 && isOther) {
      return [finding('a term has two leaders', `${key}, term ${old}: ${before.leader_name}, ${now.leader_name}`)]
    }
    return []
  }

  #unfinished(space: Space): Finding[] {
    const {id, db_id, name} = space
    const lacking = [
      ...(space.enabled === true && space.version > 1 ? [] : ['the end of its creation']),
      ...(this.#others.has(this.#keys.db(db_id)) ? [] : ['its database']),
      ...(this.#others.has(this.#keys.spaceConfig(db_id, id)) ? [] : ['its configuration']),
      ...space.partitions
        .filter((each) => !this.#partitions.has(this.#keys.partition(each.id)))
        .map((each) => `partition ${each.id}`),
    ]
    return lacking.length === 0
      ? []
      : [finding('a space is incomplete', `${name} (${id}) lacks: ${lacking.join(', ')}`)]
  }
}

function finding(rule: string, detail: string): Finding {
  return {promise: 'P7', rule, detail}
}
