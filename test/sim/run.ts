/**
 * Executes one run, from its configuration and plan to its result.
 *
 * First, the cluster starts and creates its spaces without faults. In the fault phase, clients work while the faults of
 * the plan occur. In the recovery phase, the faults end, and the cluster must work again with all acknowledged data. In
 * some runs only a majority of the nodes returns at first (`majority-recovery.ts`), and the others follow
 * (`full-recovery.ts`). The run stops at the first finding of a checker.
 */
import type {PartitionId} from '../../src/entity/ids.js'
import type {LogFields} from '../../src/env/log.js'
import type {FinalRead} from '../check/ledger.js'
import {HistoryRecorder} from '../check/recorder.js'
import {Administrator} from './administrator.js'
import type {Finding} from './checkers/checker.js'
import {Checkers} from './checkers/checkers.js'
import {GroupActivity} from './checkers/wall-clock.js'
import {Cluster, clusterName} from './cluster.js'
import {FullRecovery} from './full-recovery.js'
import {Injector} from './injector.js'
import {checkMajorityRecovery} from './majority-recovery.js'
import type {Observation} from './observation.js'
import {Operator} from './operator.js'
import {faultKinds, type Plan} from './plan.js'
import {Prng} from './prng.js'
import {SimRecoveryCluster} from './recovery-cluster.js'
import {Api} from './routines/api.js'
import {BackupsRoutine} from './routines/backups.js'
import {KeysRoutine} from './routines/keys.js'
import {RestartRoutine} from './routines/restart.js'
import type {Routine} from './routines/routine.js'
import {routinePromises} from './routines/routines.js'
import {ScrubRoutine} from './routines/scrub.js'
import type {RunConfig} from './run-config.js'
import {Workload} from './workload.js'
import {World} from './world.js'

export interface RunResult {
  readonly seed: number
  /** A hash of all events. */
  readonly hash: string
  /** A hash of what the groups did. */
  readonly groups: string
  readonly virtualMs: number
  readonly events: number
  readonly ops: number
  /** The number of faults that had an effect. */
  readonly faults: number
  readonly findings: readonly Finding[]
  /** An unhandled error of the program or of the simulator. No checker reports these. */
  readonly error: string | null
  /** How often each event was logged. */
  readonly eventCounts: Readonly<Record<string, number>>
  /** The last events. */
  readonly lines: readonly string[]
}

const routines = {backups: BackupsRoutine, scrub: ScrubRoutine, keys: KeysRoutine, restart: RestartRoutine}

const bootMs = 300_000
/** The limit of each step after the fault phase. It is longer than any call of a client. */
const phaseMsMax = 120_000
const routineMsMax = 600_000
const idlePollMs = 100
/** The share of the runs in which a majority must first recover without the other nodes. */
const majorityPhaseShare = 0.5

export class Run {
  readonly #world: World
  readonly #checkers = new Checkers(clusterName)
  readonly #findings: Finding[] = []
  readonly #groupActivity = new GroupActivity()
  readonly #cluster: Cluster
  readonly #injector: Injector
  readonly #recoveryCluster: SimRecoveryCluster
  readonly #fullRecovery: FullRecovery
  readonly #recorder: HistoryRecorder
  readonly #administrator: Administrator
  #workload: Workload | null = null

  constructor(
    private readonly runConfig: RunConfig,
    private readonly plan: Plan,
    runRealCallbacks: () => Promise<void>,
  ) {
    const report = (observation: Observation) => this.#observe(observation)
    this.#world = new World(new Prng(runConfig.seed).fork('world'), runRealCallbacks)
    this.#cluster = new Cluster(this.#world, runConfig, report)
    this.#administrator = new Administrator((...request) => this.#cluster.changeSpace(...request))
    this.#injector = new Injector(this.#world, this.#cluster, this.#administrator, report)
    this.#recorder = new HistoryRecorder(this.#cluster.clientClock)
    const {heartbeatMs, routers} = runConfig.cluster
    this.#recoveryCluster = new SimRecoveryCluster(this.#cluster, this.#injector, heartbeatMs, this.#recorder, report)
    const write = (group: PartitionId) => this.#recoveryCluster.write(group, `router/${1 + (group % routers)}`)
    this.#fullRecovery = new FullRecovery(this.#world, this.#cluster, heartbeatMs, write, report)
  }

  /** Ends the run with an unhandled error. */
  fail(error: unknown): void {
    this.#world.fail(error)
  }

  async execute(): Promise<RunResult> {
    let error: string | null = null
    try {
      await this.#runPhases()
    } catch (thrown) {
      error = thrown instanceof Error ? (thrown.stack ?? thrown.message) : String(thrown)
    }
    const {trace, nowMs, events} = this.#world
    const {seed} = this.runConfig
    const {hash} = trace
    const [ops, faults] = [this.#workload?.calls ?? 0, this.#injector.effectiveFaults]
    return {
      seed,
      hash,
      groups: this.#groupActivity.hash,
      virtualMs: nowMs,
      events,
      ops,
      faults,
      findings: this.#findings,
      error,
      eventCounts: trace.eventCounts,
      lines: trace.lines(),
    }
  }

  async #runPhases(): Promise<void> {
    this.#cluster.makeReliable()
    await this.#until(bootMs, this.#cluster.boot(), 'the cluster did not start')
    const routine = this.#routine()
    if (routine !== null) await this.#until(bootMs, routine.prepare(), 'the routine did not begin')
    this.#cluster.restoreConditions()
    const workload = this.#clients()
    const clients = workload.run()
    const operator = new Operator(this.#cluster, this.#world.random.fork('operator'), (one) => this.#observe(one))
    operator.watch().catch((thrown: unknown) => this.#world.fail(thrown))
    let isStepping = true
    const steps = (async () => {
      while (routine !== null && isStepping) await routine.step()
    })().catch((thrown: unknown) => this.#world.fail(thrown))
    this.#injector.schedule(this.plan)
    await this.#world.runUntil(this.#world.nowUs + this.runConfig.lengthMs * 1_000, () => this.#isOver)
    this.#cluster.makeReliable()
    if (this.#hasMajorityPhase) await this.#recoverMajority()
    this.#injector.endAll()
    await this.#until(phaseMsMax, this.#fullRecovery.checkWrites(), 'the recovery did not end')
    workload.stop()
    operator.stop()
    isStepping = false
    await this.#until(phaseMsMax, clients, 'a call of a client did not end')
    await this.#until(
      phaseMsMax,
      this.#waitForIdleMetadata(),
      'the masters did not complete their changes of the metadata',
    )
    const converged = await this.#until(phaseMsMax, this.#fullRecovery.checkAgreement(), 'the recovery did not end')
    const finalReads = converged === true ? await this.#finalReads(workload) : null
    if (routine !== null)
      await this.#until(
        routineMsMax,
        steps.then(() => routine.check()),
        'the routine did not end',
      )
    // In the meantime, a master may have started to create a space for a request whose sender has timed out.
    await this.#until(
      phaseMsMax,
      this.#waitForIdleMetadata(),
      'the masters did not complete their changes of the metadata',
    )
    if (!this.#needsRepair) await this.#until(phaseMsMax, operator.awaitClean(), 'the operator got no answer')
    if (this.#isOver) return
    const history = this.#recorder.history()
    const {searches} = workload
    this.#findings.push(...this.#checkers.finish({history, searches, admin: this.#administrator.calls, finalReads}))
  }

  /**
   * If a plan moves replicas, all nodes return at once. A move that was interrupted can leave a group whose current
   * members the metadata does not show, so it would not be known which nodes are a majority.
   */
  get #hasMajorityPhase(): boolean {
    const movesNothing = this.plan.every(({kind}) => kind !== 'move-replica')
    // Another name for this fork would change every run.
    return movesNothing && this.#world.random.fork('second act').chance(majorityPhaseShare)
  }

  /** Lost data and metadata that went back in time are rightly reported until an operator repairs them. */
  get #needsRepair(): boolean {
    return this.#injector.damaged.size > 0 || this.plan.some(({kind}) => kind === 'etcd-rewind')
  }

  /** Only a majority returns at first. */
  async #recoverMajority(): Promise<void> {
    const recovery = checkMajorityRecovery(this.#recoveryCluster, this.#world.random.fork('core'))
    await this.#until(2 * phaseMsMax, recovery, 'the recovery did not end')
    this.#recoveryCluster.restartAll()
  }

  /**
   * Waits until the masters have completed or undone all interrupted creations and deletions of spaces. An operator
   * only has to say which servers will not return.
   */
  async #waitForIdleMetadata(): Promise<void> {
    while (!this.#cluster.isMetadataIdle) {
      await this.#cluster.removeLostServers(this.#injector.damaged)
      await this.#cluster.clientClock.sleep(idlePollMs)
    }
  }

  async #finalReads(workload: Workload): Promise<readonly FinalRead[] | null> {
    const timeout = new AbortController()
    const reads = workload.finalReads(timeout.signal)
    try {
      return await this.#until(phaseMsMax, reads, 'a document could not be read')
    } finally {
      timeout.abort(new Error('the time is up'))
    }
  }

  /** Runs the simulation until `work` is done. Returns null if a checker reports a violation first. */
  async #until<T>(ms: number, work: Promise<T>, failure: string): Promise<T | null> {
    let result: {readonly value: T} | null = null
    work.then(
      (value) => {
        result = {value}
      },
      (thrown: unknown) => this.#world.fail(thrown),
    )
    await this.#world.runUntil(this.#world.nowUs + ms * 1_000, () => result !== null || this.#isOver)
    if (result === null && !this.#isOver) throw new Error(`${failure} within ${ms} ms`)
    return (result as {readonly value: T} | null)?.value ?? null
  }

  get #isOver(): boolean {
    return this.#findings.length > 0
  }

  #routine(): Routine | null {
    const {runConfig} = this
    const {routine: name} = runConfig
    if (name === undefined) return null
    const [cluster, random] = [this.#cluster, this.#world.random.fork('routine')]
    return new routines[name]({
      ...{runConfig, cluster, random, injector: this.#injector, clock: cluster.clientClock, trace: this.#world.trace},
      api: new Api(cluster, random.fork('api')),
      history: () => this.#recorder.history(),
      broken: (rule, detail) => void this.#findings.push({promise: routinePromises[name], rule, detail}),
    })
  }

  #clients(): Workload {
    const {runConfig} = this
    this.#workload = new Workload({
      clock: this.#cluster.clientClock,
      random: this.#world.random.fork('workload'),
      shape: runConfig.workload,
      spaces: this.#cluster.workloadSpaces,
      recorder: this.#recorder,
      sender: (client) => this.#cluster.sender(client),
      report: (observation) => this.#observe(observation),
      admin: (random) => this.#administrator.createOrDelete(random),
    })
    return this.#workload
  }

  #observe(observation: Observation): void {
    const {trace} = this.#world
    const line = lineOf(observation)
    if (line !== null) trace.log(observation.atMs, line.place, line.event, line.fields)
    // The content of the states is part of the hash, because identical runs must agree on it.
    if (observation.kind === 'state') trace.text(observation.hash)
    if (this.#isOver) return
    this.#groupActivity.observe(observation)
    this.#findings.push(...this.#checkers.observe(observation))
  }
}

/** Returns the line for the list of events, or null if an observation is too frequent to be listed. */
function lineOf(
  observation: Observation,
): {readonly place: string; readonly event: string; readonly fields: LogFields} | null {
  switch (observation.kind) {
    case 'led':
      return {
        place: `node ${observation.node}`,
        event: 'leads',
        fields: {group: observation.group, term: observation.term},
      }
    case 'restored':
      return {
        place: `node ${observation.node}`,
        event: 'restored',
        fields: {group: observation.group, index: observation.index},
      }
    case 'fault':
      if (observation.phase === 'ended' && faultKinds[observation.fault].longestMs === null) return null
      return {place: 'fault', event: `${observation.fault} ${observation.phase}`, fields: {target: observation.target}}
    case 'diagnosis':
      return {place: 'operator', event: `health ${observation.word}`, fields: {findings: observation.findings}}
    case 'liveness':
      return {place: 'cluster', event: observation.step, fields: {group: observation.group, detail: observation.detail}}
    case 'started':
    case 'crashed':
    case 'stopped':
    case 'wiped':
    case 'failed':
      return {
        place: observation.place,
        event: observation.kind,
        fields: {node: observation.node, detail: observation.detail},
      }
    default:
      return null
  }
}
