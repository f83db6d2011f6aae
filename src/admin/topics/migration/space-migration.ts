/** Copies the documents of one space, and compares both sides. */
import {isObject, stringifyJson} from '../../../entity/json.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import {exitCode} from '../../../errors/codes.js'
import {passingErrors} from '../../../errors/passing-errors.js'
import {objectsAmong} from '../../session/loose-json.js'
import type {Session} from '../../session/session.js'
import {type OpenSpace, openSpace} from '../documents/open-space.js'
import {routerUrls} from '../documents/router-calls.js'
import {type SentDocument, UpsertCalls} from '../documents/upsert-calls.js'
import {UpsertWindow} from '../documents/upsert-window.js'
import {spacePath} from '../entities/master-request.js'
import {DocumentRound, newRound, type RoundParts, type RoundProgress} from './document-round.js'
import type {MigratedSpace} from './migration-plan.js'
import type {MigrationState} from './migration-state.js'
import {compareSearches, type SearchComparison} from './same-searches.js'

export interface MigrationRow extends SearchComparison, Readonly<RoundProgress['found']> {
  readonly space: string
  /** In the source. */
  readonly documents: number
  readonly written: number
  readonly deleted: number
  /** `behind`: the source was written during the comparison, so nothing is proven. */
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

/** What the leaders of the source report. It changes with every write. */
interface SourceState {
  readonly documents: number
  readonly commits: string
}

const saveEveryMs = 1_000
const retryMs = 1_000
const retriesMax = 60

export class SpaceMigration {
  readonly #name: string
  #copied = newRound()
  /** The state of the source before the round of `copy`, if that has read everything and has found no difference. */
  #equalSince: SourceState | null = null

  private constructor(
    private readonly sessions: {readonly source: Session; readonly target: Session},
    private readonly spaces: {readonly source: OpenSpace; readonly target: OpenSpace},
    private readonly migrated: MigratedSpace,
    private readonly options: TransferOptions,
  ) {
    this.#name = `${migrated.db}/${migrated.space}`
  }

  static async open(
    sessions: SpaceMigration['sessions'],
    space: MigratedSpace,
    options: TransferOptions,
  ): Promise<SpaceMigration> {
    const [source, target] = await Promise.all([openSpace(sessions.source, space), openSpace(sessions.target, space)])
    return new SpaceMigration(sessions, {source, target}, space, options)
  }

  /** Continues where `state` says, and saves its progress there. */
  async copy(state: MigrationState): Promise<void> {
    const {clock} = this.sessions.target.env
    const earlier = this.migrated.isNew ? undefined : state.progress[this.#name]
    const progress = earlier ?? newRound()
    state.progress[this.#name] = progress
    const before = await this.#patiently(() => this.#sourceState())
    let savedAtMs = clock.nowMs()
    await this.#round('copy', progress, before, await this.#upserts(), async () => {
      if (progress.pass !== 'done' && clock.nowMs() - savedAtMs < saveEveryMs) return
      savedAtMs = clock.nowMs()
      await state.save()
    })
    this.#copied = progress
    if (earlier === undefined && differencesIn(progress) === 0) this.#equalSince = before
  }

  async compare(): Promise<{readonly row: MigrationRow; readonly warnings: readonly Text[]}> {
    const [space, copied] = [this.#name, this.#copied]
    const before = this.#equalSince ?? (await this.#patiently(() => this.#sourceState()))
    const compared = this.#equalSince === null ? newRound() : copied
    await this.#round('compare', compared, before, null, async () => {})
    const searched = await compareSearches(this.#parts, await this.sessions.source.isVearch())
    const after = await this.#patiently(() => this.#sourceState())
    const isBehind = after.commits !== before.commits
    const faults = isBehind
      ? [sentence`${space} was written during the comparison: stop its writers, and migrate again`]
      : this.#faults(compared, after, searched)
    const {missing, differing, extra: deleted} = copied.found
    const verdict = isBehind ? 'behind' : faults.length > 0 ? 'different' : 'equal'
    const refusals =
      copied.refusal === null
        ? []
        : [sentence`${space}: the target has refused ${copied.refused} documents, such as ${copied.refusal}`]
    const row = {
      space,
      documents: after.documents,
      written: missing + differing - copied.refused,
      deleted,
      ...compared.found,
      ...searched,
      verdict,
    } as const
    return {row, warnings: [...refusals, ...faults]}
  }

  #faults(compared: RoundProgress, {documents}: SourceState, {searches, sameSearches}: SearchComparison): Text[] {
    const [space, {read, found, examples}] = [this.#name, compared]
    const repeated = read.source - found.missing - (read.target - found.extra)
    return [
      differencesIn(compared) > 0 &&
        sentence`${space}: ${differencesIn(compared)} documents differ, such as ${examples.join(', ')}`,
      repeated > 0 &&
        sentence`${space}: the source has ${repeated} ids in more than one partition, and the target one document for each`,
      read.source !== documents &&
        sentence`${space}: the source reports ${documents} documents, but has given ${read.source}`,
      sameSearches < searches && sentence`${space}: ${searches - sameSearches} of ${searches} searches have other hits`,
    ].filter((fault) => fault !== false)
  }

  get #parts() {
    return {
      ...this.spaces,
      space: this.migrated.record,
      patiently: <T>(request: () => Promise<T>) => this.#patiently(request),
    }
  }

  #round(
    stage: MigrationProgress['stage'],
    progress: RoundProgress,
    {documents}: SourceState,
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
    const requireWholeSource = () => this.#sourceState()
    return new DocumentRound({...this.#parts, upserts, isEmpty, onPage, requireWholeSource}, progress).run()
  }

  /** Errors: SERVICE_UNAVAILABLE unless every partition has a leader that answers. */
  async #sourceState(): Promise<SourceState> {
    const {db, space, record} = this.migrated
    const {data} = await this.spaces.source.calls.get(`${spacePath(db, space)}?detail=true`)
    const reports = objectsAmong(isObject(data) ? data.partitions : [])
    const statuses = reports.map(({raft_status: status, error}) => (isObject(status) && !error ? status : {}))
    const led = statuses.filter(({State}) => State === 'StateLeader')
    if (led.length < record.partitions.length) {
      const detail = sentence`only ${led.length} of the ${record.partitions.length} partitions of ${this.#name} in the source have a leader that answers`
      throw new CodedError('SERVICE_UNAVAILABLE', detail)
    }
    const documents = reports.reduce((sum, {doc_num}) => sum + Number(doc_num), 0)
    return {documents, commits: stringifyJson(led.map(({Commit}) => Commit))}
  }

  async #upserts(): Promise<UpsertCalls<SentDocument>> {
    const {target} = this.sessions
    const {connections, signal, env} = target
    const [routers, account, tls] = await Promise.all([
      routerUrls(target),
      connections.credentials(),
      connections.httpTls(),
    ])
    const {db, space} = this.migrated
    const {onWait} = this.options
    return new UpsertCalls({
      db,
      space,
      routers,
      ...account,
      tls,
      signal,
      clock: env.clock,
      window: new UpsertWindow(),
      onWait,
    })
  }

  async #patiently<T>(request: () => Promise<T>): Promise<T> {
    const {env, signal} = this.sessions.target
    for (let retries = 0; ; retries++) {
      try {
        return await request()
      } catch (thrown) {
        const mayPass =
          thrown instanceof CodedError &&
          (thrown.exitCode === exitCode.unreachable ||
            passingErrors.has(thrown.errorName) ||
            thrown.errorName === 'INTERNAL_ERROR')
        if (!mayPass || retries === retriesMax || signal.aborted) throw thrown
        if (retries % 10 === 0) this.options.onWait(thrown.detail)
        await env.clock.sleep(retryMs, signal)
      }
    }
  }
}

function differencesIn({found: {missing, differing, extra}}: RoundProgress): number {
  return missing + differing + extra
}
