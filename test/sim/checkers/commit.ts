import type {NodeId, PartitionId} from '../../../src/entity/ids.js'
import type {Applied, HardStateStored, LeaderElected, LogStored, MembershipKnown, Observation} from '../observation.js'
import type {Checker, Finding} from './checker.js'

/**
 * The durable part of a log: the terms of the entries after the index `before`. Earlier entries are part of the state.
 */
interface DurableLog {
  readonly before: number
  readonly terms: number[]
}

/**
 * P1, checked when an entry is committed: an entry that any replica has applied is on the disks of a majority by then,
 * and no disk loses it afterwards. This shows a bug long before a crash turns it into lost data.
 */
export class CommitChecker implements Checker {
  readonly #logs = new Map<string, DurableLog>()
  /** For each group, the newest membership, and the one before it. */
  readonly #members = new Map<PartitionId, MembershipKnown>()
  readonly #membersBefore = new Map<PartitionId, MembershipKnown>()
  /** For each group, the newest leadership. */
  readonly #newestLeaderships = new Map<PartitionId, LeaderElected>()
  /** For each group and node, the node's last leadership, and the term on its disk. */
  readonly #leaderships = new Map<string, LeaderElected>()
  readonly #terms = new Map<string, number>()
  /** For each group and index, the term of the entry that was applied. */
  readonly #applied = new Map<string, number>()
  /**
   * For each group, the last index that a disk stores as committed although its log has no entry of the newest leader.
   * The commit is therefore older than this leader.
   */
  readonly #committed = new Map<PartitionId, number>()
  /** For each group, the last index that any replica has applied. */
  readonly #lastApplied = new Map<PartitionId, number>()

  observe(observation: Observation): Finding[] {
    switch (observation.kind) {
      case 'members':
        this.#rememberMembers(observation)
        return []
      case 'led':
        this.#leaderships.set(`${observation.group} ${observation.node}`, observation)
        if (observation.term < (this.#newestLeaderships.get(observation.group)?.term ?? 0)) return []
        this.#newestLeaderships.set(observation.group, observation)
        return this.#checkCompleteness(observation)
      case 'hard-state':
        this.#terms.set(`${observation.group} ${observation.node}`, observation.term)
        this.#rememberCommit(observation)
        return []
      case 'log':
        return this.#checkStored(observation)
      case 'applied':
        return this.#checkMajority(observation)
      // Nothing changes here when a disk is wiped: its data counted until then, and its node never returns under the
      // same id.
      default:
        return []
    }
  }

  /**
   * Leader completeness (figure 3 of the raft paper): a new leader has every committed entry. It has them on disk,
   * because its vote for itself waits for the disk. This holds for later terms only: votes that were held up can still elect a
   * candidate whose term has passed, and it can commit nothing.
   */
  #checkCompleteness({group, node, term}: LeaderElected): Finding[] {
    const index = this.#lastApplied.get(group) ?? 0
    const applied = this.#applied.get(`${group} ${index}`) ?? 0
    if (index === 0 || this.#has(`${group} ${node}`, index, applied)) return []
    const detail = `group ${group}, term ${term}: node ${node} lacks index ${index} of term ${applied}`
    return [finding('a new leader lacks an applied entry', detail)]
  }

  #checkStored({group, node, from, terms}: LogStored): Finding[] {
    const key = `${group} ${node}`
    const known = this.#logs.get(key)
    const last = known === undefined ? 0 : known.before + known.terms.length
    if (known === undefined || from <= known.before || from > last + 1) {
      this.#logs.set(key, {before: from - 1, terms: [...terms]})
      return []
    }
    const cut = known.terms.splice(from - 1 - known.before)
    known.terms.push(...terms)
    const lost = cut.findIndex((term, at) => term !== terms[at] && this.#applied.get(`${group} ${from + at}`) === term)
    if (lost === -1 || !this.#mustKeep(group, node)) return []
    return [finding('a disk lost an applied entry', `group ${group}, node ${node}, index ${from + lost}`)]
  }

  /** A node that has left its group does not have to keep any entry. If it returns, it starts with an empty log. */
  #mustKeep(group: PartitionId, node: NodeId): boolean {
    const members = this.#members.get(group)
    return members === undefined || [members.voters, members.votersOutgoing].some((half) => half.includes(node))
  }

  #checkMajority(observation: Applied): Finding[] {
    const {group, index, term, node} = observation
    const key = `${group} ${index}`
    const members = this.#members.get(group)
    if (this.#applied.has(key) || members === undefined) return []
    this.#applied.set(key, term)
    this.#lastApplied.set(group, Math.max(index, this.#lastApplied.get(group) ?? 0))
    const detail = `group ${group}, index ${index}, term ${term}, first at node ${node}`
    const memberships = this.#committingMemberships(group, members)
    const has = (voter: NodeId) => this.#has(`${group} ${voter}`, index, term)
    if (!memberships.some((some) => isMajority(some, has))) {
      const disks = members.voters.map(
        (voter) => `${voter}${this.#has(`${group} ${voter}`, index, term) ? '' : ' lacks it'}`,
      )
      return [
        finding('an entry was applied before a majority had it on disk', `${detail}; disks of ${disks.join(', ')}`),
      ]
    }
    const leadership = this.#leadershipOf(observation)
    if (leadership === null) return []
    const reaches = (voter: NodeId) => this.#reaches(`${group} ${voter}`, index, leadership.term)
    if (memberships.some((some) => isMajority(some, reaches))) return []
    return [
      finding(
        'a leader committed an entry of an older term by counting replicas',
        `${detail}, leader of term ${leadership.term}`,
      ),
    ]
  }

  #rememberMembers(observation: MembershipKnown): void {
    const known = this.#members.get(observation.group)
    if (known !== undefined && observation.index < known.index) return
    this.#members.set(observation.group, observation)
    if (known !== undefined && observation.index > known.index) this.#membersBefore.set(observation.group, known)
  }

  /**
   * The memberships whose majority may commit an entry. If a leader did not know that the last membership change was
   * committed when it was elected, it commits the change together with the entries after it. The previous members do
   * this, which is safe because any majority of them and any majority of the new members overlap.
   */
  #committingMemberships(group: PartitionId, members: MembershipKnown): readonly MembershipKnown[] {
    const before = this.#membersBefore.get(group)
    const leadership = this.#newestLeaderships.get(group)
    return before === undefined || leadership === undefined || leadership.commit >= members.index
      ? [members]
      : [members, before]
  }

  /**
   * A node may be slow to apply what it knows to be committed. It may then inform the next leader first, together with
   * its vote. That vote may be stored before the election ends, and arrive after it.
   */
  #rememberCommit({group, node, term, commit}: HardStateStored): void {
    const leadership = this.#newestLeaderships.get(group)
    if (leadership === undefined) return
    if (this.#logs.get(`${group} ${node}`)?.terms.includes(Math.max(term, leadership.term))) return
    this.#committed.set(group, Math.max(commit, this.#committed.get(group) ?? 0))
  }

  /**
   * The leadership in which the entry was committed, or null if the entry may have been committed before. Entries that
   * were committed before may have any older term (figure 8 of the raft paper).
   */
  #leadershipOf({group, node, index}: Applied): LeaderElected | null {
    const leadership = this.#leaderships.get(`${group} ${node}`)
    if (leadership === undefined || index <= Math.max(leadership.commit, this.#committed.get(group) ?? 0)) return null
    return (this.#terms.get(`${group} ${node}`) ?? 0) > leadership.term ? null : leadership
  }

  /** Whether the log has an entry of this term at the index or after it. */
  #reaches(key: string, index: number, term: number): boolean {
    const log = this.#logs.get(key)
    if (log === undefined) return false
    return index <= log.before || log.terms.slice(index - log.before - 1).includes(term)
  }

  #has(key: string, index: number, term: number): boolean {
    const log = this.#logs.get(key)
    if (log === undefined) return false
    return index <= log.before || log.terms[index - log.before - 1] === term
  }
}

function isMajority({voters, votersOutgoing}: MembershipKnown, has: (voter: NodeId) => boolean): boolean {
  return [voters, votersOutgoing].every((half) => half.length === 0 || half.filter(has).length > half.length / 2)
}

function finding(rule: string, detail: string): Finding {
  return {promise: 'P1', rule, detail}
}
