/**
 * Copies the documents of one space, and compares both sides. `equal` rests on one of these, and on logs of the source that stood still from
 * its beginning until all spaces were compared:
 *
 * - a round that only compares, after a first or a resumed copy;
 * - the round of a later copy, which compares every document and reads back what it changes;
 * - a round of an earlier run that found no difference, if the logs of both sides have stood still since it began.
 */
import {isObject, stringifyJson} from '../../../entity/json.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {CodedError, toCodedError} from '../../../errors/coded-error.js'
import {objectsAmong} from '../../session/loose-json.js'
import type {Session} from '../../session/session.js'
import {openSpace} from '../documents/open-space.js'
import {patiently} from '../documents/patiently.js'
import {routerUrls} from '../documents/router-calls.js'
import {type SentDocument, UpsertCalls} from '../documents/upsert-calls.js'
import {UpsertWindow} from '../documents/upsert-window.js'
import {spacePath} from '../entities/master-request.js'
import {type DifferenceCounts, DocumentRound, newRound, type RoundParts, type RoundProgress} from './document-round.js'
import type {MigratedSpace} from './migration-plan.js'
import type {MigrationState} from './migration-state.js'
import {compareSearches, type SearchComparison} from './same-searches.js'

export interface MigrationRow extends SearchComparison, Readonly<DifferenceCounts> {
  readonly space: string
  /** In the source. */
  readonly documents: number
  readonly written: number
  readonly deleted: number
  /** `behind`: the source was written or elected a leader during the comparison, so nothing is proven. */
  readonly verdict: 'equal' | 'behind' | 'different'
}

export interface MigrationProgress {
  readonly space: string
  readonly stage: 'copy' | 'compare'
  /** Documents that were read on both sides, and about how many there are. */
  readonly done: number
  readonly of: number
}

export interface TransferOptions {
  /** The most documents that the source is asked for in a second. */
  readonly rate: number | null
  onProgress(progress: MigrationProgress): void
  onWait(reason: string): void
}

/** What the leaders of one side report. */
interface SideState {
  readonly documents: number
  /** Changes with every write. */
  readonly logs: string
}

type Side = 'source' | 'target'
type States = Readonly<Record<Side, SideState>>

export type Comparison = Readonly<{before: States; compared: RoundProgress; searched: SearchComparison}>

const saveEveryMs = 1_000

export class SpaceMigration {
  readonly #name: string
  readonly #parts: Pick<RoundParts, Side | 'space' | 'patiently'>
  #copied = newRound()
  /** The states before `copy`, if its round is a whole comparison too. */
  #comparedSince: States | null = null

  private constructor(
    private readonly sessions: {readonly source: Session; readonly target: Session},
    spaces: Pick<RoundParts, Side>,
    private readonly migrated: MigratedSpace,
    private readonly state: MigrationState,
    private readonly options: TransferOptions,
  ) {
    this.#name = `${migrated.db}/${migrated.space}`
    this.#parts = {
      ...spaces,
      space: migrated.record,
      patiently: (ask) => patiently(sessions.target, options.onWait, ask),
    }
  }

  static async open(
    sessions: SpaceMigration['sessions'],
    space: MigratedSpace,
    state: MigrationState,
    options: TransferOptions,
  ): Promise<SpaceMigration> {
    const [source, target] = await Promise.all([openSpace(sessions.source, space), openSpace(sessions.target, space)])
    return new SpaceMigration(sessions, {source, target}, space, state, options)
  }

  /** Continues where an interrupted run has ended, and saves its own progress. */
  async copy(): Promise<void> {
    const {state, migrated} = this
    const {clock} = this.sessions.target.env
    const before = await this.#states()
    const earlier = state.progress[this.#name]
    const progress = {...newRound(), ...earlier}
    this.#copied = progress
    if (earlier === undefined && !migrated.isNew) this.#comparedSince = before
    if (earlier === undefined && state.equalAt[this.#name] === this.#markOf(before)) {
      Object.assign(progress.read, {source: before.source.documents, target: before.target.documents})
      return
    }
    state.progress[this.#name] = progress
    let savedAtMs = clock.nowMs()
    await this.#round('copy', progress, before.source, await this.#upserts(), async () => {
      if (progress.pass !== 'done' && clock.nowMs() - savedAtMs < saveEveryMs) return
      savedAtMs = clock.nowMs()
      await state.save()
    }).catch((thrown: unknown) => Promise.reject(toCodedError(thrown).with({outcome: 'unknown'})))
  }

  async compare(): Promise<Comparison> {
    const before = this.#comparedSince ?? (await this.#states())
    const compared = this.#comparedSince === null ? newRound() : this.#copied
    if (compared !== this.#copied) await this.#round('compare', compared, before.source, null, async () => {})
    return {before, compared, searched: await compareSearches(this.#parts, await this.sessions.source.isVearch())}
  }

  async judge({before, compared, searched}: Comparison): Promise<{row: MigrationRow; warnings: readonly Text[]}> {
    const [space, copied] = [this.#name, this.#copied]
    const after = await this.#states()
    const isBehind = after.source.logs !== before.source.logs
    const faults = isBehind
      ? [sentence`${space} was written or elected a leader during the comparison: stop its writers, and migrate again`]
      : this.#faults(compared, after.source, searched)
    const {missing, differing, extra: deleted} = copied.found
    const verdict = isBehind ? 'behind' : faults.length > 0 ? 'different' : 'equal'
    // The log of the target does not tell this run's writes from others, so a mark from before them never matches again.
    if (verdict === 'equal') this.state.equalAt[space] = this.#markOf(before)
    else delete this.state.equalAt[space]
    const refusals =
      copied.refusal === null
        ? []
        : [sentence`${space}: the target has refused ${copied.refused} documents, such as ${copied.refusal}`]
    const row = {
      space,
      documents: after.source.documents,
      written: missing + differing - copied.refused,
      deleted,
      ...compared.left,
      ...searched,
      verdict,
    } as const
    return {row, warnings: [...refusals, ...faults]}
  }

  #faults(compared: RoundProgress, {documents}: SideState, {searches, sameSearches}: SearchComparison): Text[] {
    const [space, {read, found, left, examples}] = [this.#name, compared]
    const repeated = read.source - left.missing - (read.target - found.extra)
    const differences = left.missing + left.differing + left.extra
    return [
      differences > 0 &&
        sentence`${space}: ${differences} documents differ, such as ${examples.join(', ')}; if they were written after their copy, migrate again`,
      repeated > 0 &&
        sentence`${space}: the source has ${repeated} ids in more than one partition, and the target one document for each`,
      read.source !== documents &&
        sentence`${space}: the source reports ${documents} documents, but has given ${read.source}`,
      sameSearches < searches && sentence`${space}: ${searches - sameSearches} of ${searches} searches have other hits`,
    ].filter((fault) => fault !== false)
  }

  #round(
    stage: MigrationProgress['stage'],
    progress: RoundProgress,
    {documents}: SideState,
    upserts: RoundParts['upserts'],
    afterPage: () => Promise<void>,
  ): Promise<void> {
    const {env, signal} = this.sessions.target
    const {rate, onProgress} = this.options
    let dueAtMs = env.clock.nowMs()
    const onPage = async (count: number) => {
      onProgress({space: this.#name, stage, done: progress.read.source + progress.read.target, of: 2 * documents})
      await afterPage()
      if (rate === null) return
      dueAtMs = Math.max(dueAtMs + (count * 1_000) / rate, env.clock.nowMs())
      await env.clock.sleep(Math.max(0, dueAtMs - env.clock.nowMs()), signal)
    }
    const isEmpty = upserts !== null && this.migrated.isNew
    const requireWholeSource = () => this.#stateOf('source')
    return new DocumentRound({...this.#parts, upserts, isEmpty, onPage, requireWholeSource}, progress).run()
  }

  #markOf({source, target}: States): string {
    return stringifyJson([this.migrated.registered, source, target])
  }

  async #states(): Promise<States> {
    const of = (side: Side) => this.#parts.patiently(() => this.#stateOf(side))
    const [source, target] = await Promise.all([of('source'), of('target')])
    return {source, target}
  }

  /** Errors: SERVICE_UNAVAILABLE unless every partition has a leader that answers. */
  async #stateOf(side: Side): Promise<SideState> {
    const {db, space, record} = this.migrated
    const {data} = await this.#parts[side].calls.get(`${spacePath(db, space)}?detail=true`)
    const {partitions, partition_num} = isObject(data) ? data : {}
    const reports = objectsAmong(partitions)
    const logs = reports.flatMap(({pid, doc_num, raft_status: status, error}) =>
      isObject(status) && !error && status.State === 'StateLeader'
        ? [[pid, doc_num, status.Term, status.Commit, status.Applied]]
        : [],
    )
    const all = side === 'source' ? record.partitions.length : Number(partition_num)
    if (logs.length < all) {
      const detail =
        side === 'source'
          ? sentence`only ${logs.length} of the ${all} partitions of ${this.#name} in the source have a leader that answers`
          : sentence`only ${logs.length} of the ${all} partitions of ${this.#name} in the target have a leader that answers`
      throw new CodedError('SERVICE_UNAVAILABLE', detail)
    }
    return {documents: reports.reduce((sum, {doc_num}) => sum + Number(doc_num), 0), logs: stringifyJson(logs)}
  }

  async #upserts(): Promise<UpsertCalls<SentDocument>> {
    const {target} = this.sessions
    const {db, space} = this.migrated
    const routers = await routerUrls(target)
    return UpsertCalls.open(target, {db, space, routers, window: new UpsertWindow(), onWait: this.options.onWait})
  }
}
