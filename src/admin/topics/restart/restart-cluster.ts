/**
 * `node restart --all`: plans a rolling restart, writes its record, and follows it to the end. The command makes the same moves as
 * the masters (`restart-move.ts`), and is the only one to make them if they need a shell command of the operator.
 */
import type {PartitionId} from '../../../entity/ids.js'
import {stringifyJson} from '../../../entity/json.js'
import type {RestartStep, RollingRestart} from '../../../entity/routine.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {shellWord} from '../../../entity/shell-word.js'
import {runShell} from '../../../env/process/shell.js'
import {CodedError, isError, refused} from '../../../errors/coded-error.js'
import {healthOf} from '../../diagnosis/health/health.js'
import {partitionsLostWithout} from '../../diagnosis/remedies/stop-objections.js'
import {type Message, texts} from '../../messages/message.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {proposal} from '../../session/changes/proposal.js'
import type {Listing} from '../../session/listing.js'
import type {StoredRecord} from '../../session/records/metadata.js'
import {asWritten, restartIn} from '../../session/records/metadata-reader.js'
import type {Session} from '../../session/session.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {collectSnapshot, pollSnapshots} from '../../snapshot/collect-snapshot.js'
import type {PreparedAction} from '../nodes/prepared-action.js'
import {type ClusterProcess, clusterProcesses, processOfStep} from './cluster-processes.js'
import {dueSteps, hasRestarted, nextMove, objectionsTo, waitingForHealth} from './restart-move.js'

const say = texts({'restart.step': '{at}/{of} restarting {name}'})

const action = 'node restart --all'

export interface ClusterRestartOptions {
  /** Only processes of other versions are restarted, and must return with this one; null restarts all. */
  readonly version: string | null
  /** The shell command that restarts `{role}` on `{host}`; null if the processes restart themselves. */
  readonly exec: string | null
  readonly forced: readonly string[]
  /** Called whenever something else is done or awaited. */
  onProgress(...messages: readonly Message[]): void
}

export interface RestartedClusterProcess {
  readonly process: string
  readonly version: string | null
  /** From the turn of the process until the cluster was healthy again. */
  readonly ms: number
  /** The partitions that had no majority meanwhile. */
  readonly paused: readonly PartitionId[]
}

/** Continues the restart that has begun, or plans one. Errors: GUARD_FAILED. */
export async function prepareClusterRestart(
  session: Session,
  options: ClusterRestartOptions,
): Promise<PreparedAction<RestartedClusterProcess>> {
  const snapshot = await collectSnapshot(session)
  await session.require('serverCalls')
  const {version, exec, forced} = options
  const stored = restartIn(snapshot.metadata)
  const begun = stored?.value
  if (begun !== undefined && begun.version !== version) {
    const other = begun.version === null ? action : `${action} --upgrade (${begun.version})`
    throw refused(sentence`another restart is unfinished: ${other}`, 'vearchctl tasks cancel restart')
  }
  // Each restarted process would use the new signkey, which the processes that still run reject.
  if (begun === undefined && snapshot.isSignkeyRefused) {
    const hint = sentence`to change the signkey, first add the new one as second_signkey, and restart with that`
    throw refused(sentence`the running servers do not accept the signkey of the configuration`, hint)
  }
  const all = clusterProcesses(snapshot)
  const steps: readonly RestartStep[] =
    begun?.steps ??
    all.flatMap(({name, instance, ...one}) => (version && one.version === version ? [] : {name, instance}))
  const open = dueSteps({steps, version}, all).map(({process}) => process)
  // No process is stopped before the one that is down has returned, and each is checked again when it is its turn.
  const isHalfway = begun !== undefined && healthOf(snapshot).word !== 'OK'
  const pauses = (one: ClusterProcess) => (isHalfway ? '' : pausesOf(one, all, snapshot))
  const drafts = open.map((one) => ({step: `restart ${one.name}${pauses(one)}`, subject: one.host}))
  const objections = isHalfway ? [] : open.flatMap((one) => objectionsTo(one, snapshot, exec !== null))
  return {
    plan: proposal(action, drafts, {objections, needsApproval: open.length > 0}),
    apply: async (writer) => {
      if (steps.length === 0) return {rows: [], source: null, warnings: []}
      const sinceMs = session.env.clock.wallMs()
      const first = {version, steps, at: -1, asked: null, forced: exec === null ? forced : null}
      const record = begun ?? {...first, sinceMs, changedMs: sinceMs}
      if (begun === undefined)
        await writer.apply(action, [{key: snapshot.metadata.keys.restart, before: null, after: stringifyJson(record)}])
      return new ClusterRestart(session, writer, options, record, stored?.modRevision).run()
    },
  }
}

/** What clients notice until the process is back. */
function pausesOf(process: ClusterProcess, all: readonly ClusterProcess[], snapshot: ClusterSnapshot): string {
  const ids = partitionsLostWithout(snapshot, process.nodes).map(({id}) => id)
  const isOneOf = (role: string, most: number) =>
    process.roles.includes(role) && all.filter(({roles}) => roles.includes(role)).length <= most
  const paused = [
    ...(isOneOf('master', 2) ? ['changes of the metadata'] : []),
    ...(ids.length > 0 ? [`${ids.length === 1 ? 'partition' : 'partitions'} ${ids.join(', ')}`] : []),
    ...(isOneOf('router', 1) ? ['all requests of clients'] : []),
  ]
  return paused.length === 0 ? '' : `; paused until it is back: ${paused.join('; ')}`
}

class ClusterRestart {
  readonly #rows: RestartedClusterProcess[] = []
  /** The steps that were due when the command began, and have no row yet. */
  #open: {readonly at: number; readonly paused: readonly PartitionId[]}[] | null = null
  #turnSinceMs: number
  #said = ''
  /** The `--exec` command until it ends. A timeout ends its processes here, but not what they do on other machines. */
  #running: string | null = null

  constructor(
    private readonly session: Session,
    private readonly writer: GuardedWriter,
    private readonly options: ClusterRestartOptions,
    /** As it was last seen. */
    private record: RollingRestart,
    /** The revision of the record that an earlier command has left. */
    private readonly leftAt: number | undefined,
  ) {
    this.#turnSinceMs = session.env.clock.nowMs()
  }

  /** Errors: CANCELED; NOT_YET at the timeout; GUARD_FAILED. */
  async run(): Promise<Listing<RestartedClusterProcess>> {
    const advance = (snapshot: ClusterSnapshot) =>
      this.#advance(snapshot).catch((thrown: unknown) => {
        // A master or another command may have advanced the restart first.
        if (isError(thrown, 'GUARD_FAILED') && thrown.retryable) return null
        throw thrown
      })
    const warnings = await pollSnapshots(this.session, advance, () => this.#say(waitingForHealth))
    if (warnings !== null) return {rows: this.#rows, source: null, warnings}
    const errorName = this.session.options.interrupt.aborted ? 'CANCELED' : 'NOT_YET'
    const [detail, hint] = this.record.forced
      ? [
          sentence`this command has stopped, but the masters continue the restart`,
          sentence`to follow it, run the same command on any machine; to stop it: vearchctl tasks cancel restart`,
        ]
      : [
          this.#running === null
            ? sentence`the restart is unfinished, and no further process is stopped`
            : sentence`the restart is unfinished, and ${this.#running} was stopped, but its work on other machines may still be running: let that end before you continue, or two processes may be down at once`,
          sentence`to continue, run the same command on any machine; to give up: vearchctl tasks cancel restart`,
        ]
    throw new CodedError(errorName, detail, {outcome: 'unknown', hint})
  }

  /** Does what is due. Returns the warnings when the restart is complete, otherwise null. */
  async #advance(snapshot: ClusterSnapshot): Promise<readonly Text[] | null> {
    const {exec, forced} = this.options
    const found = restartIn(snapshot.metadata)
    const stored = found?.value.sinceMs === this.record.sinceMs ? found : undefined
    const all = clusterProcesses(snapshot)
    this.#follow(stored?.value ?? this.record, all, snapshot)
    const {steps, version} = this.record
    // A master deletes the record too, when all is done.
    if (stored === undefined && dueSteps(this.record, all).length > 0)
      throw new CodedError('CANCELED', sentence`another command has ended the restart`)
    const asksAgain = stored !== undefined && stored.modRevision === this.leftAt
    const move = nextMove(this.record, snapshot, {forced, isByCommand: exec !== null, asksAgain})
    if (move.do === 'wait') return this.#say(...move.messages)
    if (stored !== undefined) await this.#write(stored, move.do === 'ask' ? move.record : null)
    if (move.do === 'end') {
      this.#addRows(all, null)
      const absent = steps.filter((step) => !hasRestarted(step, all, version))
      return absent.map(({name}) => sentence`${name} was left out, because it no longer runs`)
    }
    this.#follow(move.record, all, snapshot)
    if (exec === null) return null
    const {host, roles, name} = move.process
    const words = {host, role: roles.length === 3 ? 'all' : roles.join('-'), name}
    const request = exec.replace(/\{(host|role|name)\}/g, (_, key: keyof typeof words) => shellWord(words[key]))
    this.#running = request
    await this.writer.request({action, request}, () => runShell(request, this.session.signal))
    this.#running = null
    return null
  }

  /** Reports a new turn, whoever has begun it. */
  #follow(record: RollingRestart, all: readonly ClusterProcess[], snapshot: ClusterSnapshot): void {
    const {at, steps, changedMs} = record
    const isNewTurn = changedMs !== this.record.changedMs
    this.record = record
    this.#open ??= dueSteps(record, all).map(({at, process}) => {
      return {at, paused: partitionsLostWithout(snapshot, process.nodes).map(({id}) => id)}
    })
    if (!isNewTurn) return
    this.#addRows(all, at)
    this.#turnSinceMs = this.session.env.clock.nowMs()
    this.#say(say('restart.step', {at: at + 1, of: steps.length, name: steps[at]?.name ?? ''}))
  }

  #addRows(all: readonly ClusterProcess[], current: number | null): void {
    const ms = Math.round(this.session.env.clock.nowMs() - this.#turnSinceMs)
    const {steps, version} = this.record
    this.#open = (this.#open ?? []).filter(({at, paused}) => {
      const step = steps[at] as RestartStep
      const now = processOfStep(all, step)
      if (now === undefined || at === current || !hasRestarted(step, all, version)) return true
      this.#rows.push({process: now.name, version: now.version, ms, paused})
      return false
    })
  }

  #write({key, modRevision, value}: StoredRecord<RollingRestart>, after: RollingRestart | null) {
    const before = {...asWritten(key, Buffer.from(stringifyJson(value))), modRevision}
    return this.writer.apply(action, [{key, before, after: after === null ? null : stringifyJson(after)}])
  }

  #say(...messages: readonly Message[]): null {
    const text = stringifyJson(messages)
    if (text !== this.#said) this.options.onProgress(...messages)
    this.#said = text
    return null
  }
}
