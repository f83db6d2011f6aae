/**
 * A chaos run: a cluster with clients, rounds of faults, and the verdict. `schedule` chooses the faults, `faults`
 * applies them, `traffic` has the clients, and `cluster` and `machines` have the servers.
 *
 * A round ends when everything is repaired: every process is ready, and every partition takes writes within ten
 * election timeouts (P10). After the last round, every document that was ever written is read from leaders and
 * followers, and `diagnosis` checks what `health` and `doctor` say.
 */
import {setTimeout as delay} from 'node:timers/promises'
import type {History} from '../check/history.js'
import {allowedMs} from '../harness/repeatable.js'
import {type Fault, type Plan, planText} from '../sim/plan.js'
import {Prng} from '../sim/prng.js'
import {Arena} from './arena.js'
import {ChaosCluster, type ClusterShape, electionMs} from './cluster.js'
import {judgeDiagnosis} from './diagnosis.js'
import {execute} from './faults.js'
import type {Machines} from './machines.js'
import {takesWrites} from './probe.js'
import {roundOf} from './schedule.js'
import {createSpace} from './space.js'
import {Traffic} from './traffic.js'
import {judgeEnd, judgeHistory} from './verdict.js'

export interface RunOptions {
  readonly seed: number
  /** No round begins after this time. */
  readonly minutes: number
  readonly roundsMax: number
  /** A plan that is run once instead of the seed's rounds. */
  readonly plan?: Plan
  readonly machines: Machines
  readonly say: (line: string) => void
}

export interface Verdict {
  readonly done: Arena['done']
  readonly history: History
  readonly undecided: number
  /** One text for each broken promise. */
  readonly violations: readonly string[]
  /** The longest time in any round until writes were accepted again. */
  readonly slowestRecoveryMs: number
}

export const shape: ClusterShape = {masters: 2, routers: 2, ps: 4}
const progressMs = allowedMs(10 * electionMs)
/** The number of processes that are restarted after they ended by themselves. */
const restartsMax = 3
/** The pause between two rounds, so that the history also has a time without faults. */
const restMs = 500

export async function run({seed, minutes, roundsMax, plan, machines, say}: RunOptions): Promise<Verdict> {
  const endsAt = performance.now() + minutes * 60_000
  const violations: string[] = []
  let isStarted = false
  const onUnexpectedExit = (
    place: string,
    {code, signal}: {code: number | null; signal: string | null},
    output: string,
  ) => {
    violations.push(`${place} ended by itself, ${signal ?? `exit code ${code}`}: ${output.slice(-2_000)}`)
    if (isStarted && violations.length <= restartsMax) cluster.restart(place)
  }
  const cluster = await ChaosCluster.prepare({machines, shape, onUnexpectedExit})
  try {
    await cluster.start()
    isStarted = true
    await createSpace(cluster)
    const random = new Prng(seed)
    const arena = new Arena(cluster)
    const traffic = new Traffic(cluster, random.fork('traffic'))
    traffic.start()
    const drawn: Fault[] = []
    let rounds = 0
    let slowestRecoveryMs = 0
    do {
      const faults = plan ?? roundOf(random.fork(`round/${rounds}`), shape)
      drawn.push(...faults)
      await execute(faults, arena, (text) => say(`  ${text}`))
      const recovery = await recover(cluster)
      slowestRecoveryMs = Math.max(slowestRecoveryMs, recovery.ms)
      if (recovery.broken !== null) violations.push(`${recovery.broken}, after\n${planText(faults)}`)
      await delay(restMs)
      rounds += 1
      say(`round ${rounds}: ${faults.length} faults, writes again after ${Math.round(recovery.ms)} ms`)
      if (recovery.broken !== null) break
      traffic.era += 1
    } while (plan === undefined && rounds < roundsMax && performance.now() < endsAt && violations.length === 0)
    await traffic.stop()
    const history = traffic.history()
    const judged = judgeHistory(history)
    violations.push(...arena.broken, ...traffic.wrongAnswers, ...judged.violations)
    if (violations.length === 0) violations.push(...(await judgeEnd(traffic, history)))
    if (violations.length === 0) violations.push(...(await judgeDiagnosis(drawn, arena, say)), ...arena.broken)
    return {done: arena.done, history, undecided: judged.undecided, violations, slowestRecoveryMs}
  } finally {
    await cluster.kill()
  }
}

async function recover(cluster: ChaosCluster): Promise<{readonly ms: number; readonly broken: string | null}> {
  const notReady = await cluster.whenReady().then(
    () => null,
    (thrown: Error) => thrown.message,
  )
  const startedAt = performance.now()
  const isWriting = await takesWrites(cluster, progressMs)
  const broken = notReady ?? (isWriting ? null : `P10: no writes within ${progressMs} ms`)
  return {ms: performance.now() - startedAt, broken}
}
