/**
 * A fixed workload for a write-ahead log, and the contents that the log may have after a crash.
 *
 * Records reach the disk in the order in which they were submitted. So after any fault, the log must have the content
 * after some number of them: at least all that were acknowledged, at most all that were not refused.
 */
import {partitionId} from '../../src/entity/ids.js'
import {nextTurn, systemClock} from '../../src/env/clock.js'
import {CodedError} from '../../src/errors/coded-error.js'
import type {LogEntry} from '../../src/raftstore/log.js'
import type {WriteAheadLog} from '../../src/raftstore/wal/write-ahead-log.js'
import type {SeededRandom} from '../harness/random.js'
import {LogModel, type Step} from './log-model.js'

interface Submitted {
  readonly steps: readonly Step[]
  outcome: 'open' | 'acknowledged' | 'refused'
}

export class WalWorkload {
  readonly #random: SeededRandom
  readonly #groups: number
  readonly #submitted: Submitted[] = []
  /** The content of the log if every open change takes effect. */
  #model = new LogModel()
  #term = 1
  /** Groups that are being truncated or dropped. No other change is submitted to them before the outcome is known. */
  readonly #truncating = new Set<number>()

  constructor(random: SeededRandom, groups: number) {
    this.#random = random
    this.#groups = groups
  }

  /** Submits `operations` changes, a few at a time. `stop` ends the run early. */
  async run(log: WriteAheadLog, operations: number, stop: () => boolean = () => false): Promise<void> {
    for (let done = 0; done < operations && !stop();) {
      const together = 1 + this.#random.below(4)
      this.#truncating.clear()
      await Promise.all(Array.from({length: together}, () => this.#submitOne(log)))
      done += together
      if (this.#random.below(3) === 0) await idle()
    }
  }

  /** Every content that the log may have now, with the steps that lead to it. */
  possibleContents(): Map<string, readonly Step[]> {
    const notRefused = this.#submitted.filter(({outcome}) => outcome !== 'refused')
    const acknowledged = notRefused.slice(0, notRefused.findLastIndex(({outcome}) => outcome === 'acknowledged') + 1)
    const steps = acknowledged.flatMap((submitted) => submitted.steps)
    const model = new LogModel()
    for (const step of steps) model.apply(step)
    const contents = new Map([[model.contentText(), [...steps]]])
    for (const step of notRefused.slice(acknowledged.length).flatMap((submitted) => submitted.steps)) {
      model.apply(step)
      steps.push(step)
      contents.set(model.contentText(), [...steps])
    }
    return contents
  }

  /** Takes the steps that lead to the content found after a crash as the new start. */
  settle(steps: readonly Step[]): void {
    this.#submitted.splice(0, this.#submitted.length, {steps, outcome: 'acknowledged'})
    this.#replay()
  }

  async #submitOne(log: WriteAheadLog): Promise<void> {
    const group = 1 + this.#random.below(this.#groups)
    if (this.#truncating.has(group)) return
    const handle = log.group(partitionId(group))
    const first = this.#model.firstIndex(group)
    const last = this.#model.lastIndex(group)
    const dice = this.#random.below(20)
    if (dice < 11) {
      const steps = this.#append(group, last + 1)
      return this.#submit(steps, () => handle.append(entriesOf(steps)))
    }
    if (dice >= 16 || (dice < 13 && last >= first)) this.#truncating.add(group)
    if (dice < 13 && last >= first) {
      const from = first + this.#random.below(last - first + 1)
      const steps: Step[] = [{kind: 'cut suffix', group, from}, ...this.#append(group, from)]
      return this.#submit(steps, () => handle.append(entriesOf(steps)))
    }
    if (dice < 16) {
      const state = {term: ++this.#term, vote: this.#random.below(4), commit: last}
      return this.#submit([{kind: 'hard state', group, state}], () => handle.saveHardState(state))
    }
    if (dice < 19) {
      // Only applied entries are truncated, and applied entries are on disk.
      if (handle.lastIndex < last) return
      const to = this.#random.below(10) === 0 ? last + 3 : first + this.#random.below(Math.max(1, last - first + 1))
      const term = to > last ? this.#term : 0
      return this.#submit([{kind: 'cut prefix', group, to, term}], () => handle.truncatePrefix(to, term))
    }
    return this.#submit([{kind: 'drop', group}], () => log.dropGroup(partitionId(group)))
  }

  async #submit(steps: readonly Step[], change: () => Promise<void>): Promise<void> {
    for (const step of steps) this.#model.apply(step)
    const submitted: Submitted = {steps, outcome: 'open'}
    this.#submitted.push(submitted)
    try {
      await change()
      submitted.outcome = 'acknowledged'
    } catch (thrown) {
      if (!(thrown instanceof CodedError)) throw thrown
      if (thrown.outcome === 'unknown') return
      submitted.outcome = 'refused'
      this.#replay()
    }
  }

  #replay(): void {
    this.#model = new LogModel()
    for (const {outcome, steps} of this.#submitted) {
      if (outcome !== 'refused') for (const step of steps) this.#model.apply(step)
    }
  }

  #append(group: number, from: number): Step[] {
    return Array.from({length: 1 + this.#random.below(4)}, (_, at) => {
      const payload = Buffer.alloc(
        this.#random.below(400),
        `${group}/${from + at}/${this.#term}/${this.#submitted.length} `,
      )
      return {kind: 'entry', group, entry: {index: from + at, term: this.#term, payload}}
    })
  }
}

/** Waits long enough for the log to notice that no other write comes. */
async function idle(): Promise<void> {
  for (let turn = 0; turn < 4; turn++) await nextTurn(systemClock)
}

function entriesOf(steps: readonly Step[]): LogEntry[] {
  return steps.flatMap((step) => (step.kind === 'entry' ? [step.entry] : []))
}
