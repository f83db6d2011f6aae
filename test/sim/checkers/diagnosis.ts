import type {CallEnded, Diagnosed, Observation} from '../observation.js'
import type {Checker, Finding} from './checker.js'

/** The time that a fault may take to show: a connection's timeout, and the time for which servers watch their symptoms. */
const noticeMs = 25_000
/** A new leader watches its followers for 10 s before it reports one. */
const newLeaderMs = 12_000
/** Fewer failed calls may be bad luck on a lossy network. */
const failuresMin = 8

interface Outage {
  readonly sinceMs: number
  failures: number
  /** A diagnosis that did not show it. It counts if calls go on failing afterwards. */
  missedBy: {readonly diagnosis: Diagnosed; readonly failures: number} | null
}

/**
 * P15: if clients cannot read or write a partition, or a replica has stopped following, `health` is not OK and `doctor` is not empty.
 * The stopped replica is named. When the faults have ended, both are clean again.
 */
export class DiagnosisChecker implements Checker {
  readonly #outages = new Map<string, Outage>()
  /** The replicas that are closed or behind, with what they have applied, and since when. */
  #behind = new Map<string, {readonly applied: number | null; readonly sinceMs: number}>()
  readonly #highestApplied = new Map<string, number>()
  readonly #electedAtMs = new Map<number, number>()

  observe(observation: Observation): Finding[] {
    if (observation.kind === 'led') this.#electedAtMs.set(observation.group, observation.atMs)
    if (observation.kind === 'applied') this.#applied(replicaName(observation), observation.index)
    if (observation.kind === 'call') this.#called(observation)
    if (observation.kind !== 'diagnosis') return []
    const {isHealed, word, findings} = observation
    if (!isHealed) return [...this.#missedOutages(observation), ...this.#missedReplicas(observation)]
    return word === 'OK' && findings.length === 0
      ? []
      : [finding('clean after healing', 'no fault is left', observation)]
  }

  /** A replica that has advanced between two diagnoses has not stopped, even if both see it closed. A replay is no advance. */
  #applied(replica: string, index: number): void {
    if (index <= (this.#highestApplied.get(replica) ?? 0)) return
    this.#highestApplied.set(replica, index)
    this.#behind.delete(replica)
  }

  #called({atMs, verb, group, outcome}: CallEnded): void {
    if (group === null) return
    const what = `${verb === 'get' ? 'reads' : 'writes'} of group ${group}`
    const outage = this.#outages.get(what) ?? {sinceMs: atMs, failures: 0, missedBy: null}
    outage.failures += 1
    if (outcome === 'ok') this.#outages.delete(what)
    else this.#outages.set(what, outage)
  }

  /** Calls that were under way may fail after the fault has ended, so it takes two diagnoses in a row, with failures in between. */
  #missedOutages(diagnosis: Diagnosed): Finding[] {
    return [...this.#outages].flatMap(([what, outage]) => {
      const {sinceMs, failures, missedBy} = outage
      const isMissed = isClean(diagnosis) && diagnosis.atMs - sinceMs >= noticeMs && failures >= failuresMin
      outage.missedBy = isMissed ? (missedBy ?? {diagnosis, failures}) : null
      if (!isMissed || missedBy === null || failures < missedBy.failures + failuresMin) return []
      return [finding('an outage is reported', `all ${failures} ${what} have failed since ${sinceMs} ms`, diagnosis)]
    })
  }

  #missedReplicas(diagnosis: Diagnosed): Finding[] {
    const {atMs, replicas, word, text} = diagnosis
    const before = this.#behind
    this.#behind = new Map()
    return replicas.flatMap(({group, node, applied}) => {
      const isAhead = (other: Diagnosed['replicas'][number]) =>
        other.group === group && (other.applied ?? 0) > (applied ?? 0)
      if (applied !== null && !replicas.some(isAhead)) return []
      const what = replicaName({group, node})
      const known = before.get(what)
      const sinceMs = known?.applied === applied ? known.sinceMs : atMs
      this.#behind.set(what, {applied, sinceMs})
      const isLeaderNew = applied !== null && atMs - (this.#electedAtMs.get(group) ?? 0) < newLeaderMs
      if (atMs - sinceMs < noticeMs || isLeaderNew || word === null) return []
      const truth = `${what} has been ${applied === null ? 'closed' : `at entry ${applied}`} since ${sinceMs} ms`
      if (isClean(diagnosis)) return [finding('a stopped replica is reported', truth, diagnosis)]
      const name = new RegExp(`\\b(?:nodes? (?:\\d+, )*${node}|partition ${group})\\b`)
      return text.some((line) => name.test(line)) ? [] : [finding('a stopped replica is named', truth, diagnosis)]
    })
  }
}

function replicaName({group, node}: {readonly group: number; readonly node: number}): string {
  return `the replica of group ${group} on node ${node}`
}

/** Whether one of the two commands shows nothing. */
function isClean({word, findings}: Diagnosed): boolean {
  return word === 'OK' || (word !== null && findings.length === 0)
}

function finding(rule: string, truth: string, {atMs, word, text}: Diagnosed): Finding {
  return {promise: 'P15', rule, detail: [`${truth}; at ${atMs} ms health is ${word}`, ...text].join('\n  ')}
}
