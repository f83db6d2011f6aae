/**
 * Changes of the partitions of a space that has data, as clients request them: they are checked, begun, cancelled and
 * awaited here. The master that holds the leader-elected task carries them out (`partition-change-runner.ts`), whether or
 * not a client waits.
 *
 * A range is dropped in one transaction: its partitions leave the space and enter a deletion record or, without a
 * grace period, its removal record.
 */
import type {PartitionId} from '../../entity/ids.js'
import {partitionChangeUnderWay, withDiscard, withPartitions} from '../../entity/partition-change.js'
import {inOrder, newRangesFault, partitionsTotalMax, rangeParts} from '../../entity/partition-rule.js'
import {cancelledOnRequest} from '../../entity/replica-change.js'
import type {PartitionChange, PartitionRange, PartitionRule, Space} from '../../entity/space.js'
import {partitionNumMax} from '../../entity/space-request.js'
import {CodedError, paramError, refused} from '../../errors/coded-error.js'
import {errorCodes, errorNameOf} from '../../errors/codes.js'
import {putRecord, type Stored, unchanged} from '../../meta/repository.js'
import {waitForView} from '../../meta/view-wait.js'
import {type Amendment, amend, replacing} from '../amend.js'
import {type Call, type Dependencies, findCreatedSpace, findDb, requireCreated, wallSeconds} from '../dependencies.js'
import {nextIds} from '../sequences.js'
import {type Ability, requireAbility, serversOf} from '../servers/server-abilities.js'
import type {Deletions} from '../spaces/deleted/deletions.js'
import {liveCandidates, newPartitions} from '../spaces/new-partitions.js'
import type {AntiAffinity} from '../spaces/placement.js'
import type {SpaceRemoval} from '../spaces/space-removal.js'
import {tellPartitions} from '../spaces/tell-partitions.js'

/** The name of the leader-elected task that carries out partition changes. */
export const partitionChangesTask = 'partition_changes'

/** The response is sent this long before the request's deadline. */
const answerMs = 250

/** The keys of `PUT /dbs/:db/spaces/:space` that change partitions. */
export interface PartitionUpdate {
  readonly partition_num?: number
  readonly partition_name?: string
  readonly operator_type?: string
  readonly partition_rule?: unknown
  /** From the query: a dropped range gets no grace period. */
  readonly isPurge?: boolean
}

export function changesPartitions(update: PartitionUpdate): boolean {
  const {partition_name, operator_type, partition_rule, partition_num = 0} = update
  return Boolean(partition_name || operator_type || partition_rule) || partition_num > 0
}

/** Throws a retryable error while the space is being created, or its partitions are being changed. */
export function requireSettled(space: Space): void {
  requireCreated(space)
  const change = partitionChangeUnderWay(space)
  if (change === null) return
  const cause = change.state === 'undoing' ? 'back after a cancelled or failed change' : 'by another request'
  const detail = `the partitions of space:[${space.name}] are being changed ${cause}; try again after that has ended (vearchctl tasks list shows it)`
  throw new CodedError('GUARD_FAILED', detail, {retryable: true})
}

/** The layout of a space once its new partitions serve. */
interface NewLayout {
  /** The range of each new partition; empty names if there is no rule. */
  readonly names: readonly string[]
  readonly replaces?: readonly PartitionId[]
  readonly partition_num: number
  readonly partition_rule?: PartitionRule
  readonly needs?: Ability
}

/** A new range that splits an existing one takes over some of its documents, so the existing range gets new partitions as well. */
function layoutWithRanges(
  {partitions, partition_num}: Space,
  rule: PartitionRule,
  added: readonly PartitionRange[],
): NewLayout {
  const partition_rule = {...rule, ranges: inOrder([...rule.ranges, ...added])}
  const divided = rule.ranges.filter(({name}) => rangeParts(name, rule, partition_rule).length > 1)
  const names = [...added, ...divided].flatMap(({name}) => Array.from({length: partition_num}, () => name))
  const replaces = partitions.filter(({name}) => divided.some((range) => range.name === name)).map(({id}) => id)
  if (replaces.length === 0) return {names, partition_num, partition_rule}
  const divisions = (rule.divisions ?? 0) + 1
  return {names, partition_num, partition_rule: {...partition_rule, divisions}, replaces, needs: 'dividesRanges'}
}

export class PartitionChanges {
  constructor(
    private readonly dependencies: Dependencies,
    private readonly removal: SpaceRemoval,
    private readonly deletions: Deletions,
    private readonly antiAffinity: AntiAffinity,
    private readonly delayOf: (space: Space['id']) => string | null,
  ) {}

  /**
   * Resolves with the changed space. Errors: PARAM_ERROR; GUARD_FAILED while another change is under way;
   * MASTER_PS_NOT_ENOUGH_SELECT; that of a change that was undone; TIMEOUT with outcome `unknown`.
   */
  change(dbName: string, name: string, update: PartitionUpdate, call: Call): Promise<Space> {
    const {operator_type: operator = '', partition_name, partition_rule} = update
    if (operator === 'DROP') return this.#dropRange(dbName, name, partition_name ?? '', update.isPurge === true, call)
    if (operator === 'ADD') return this.#addRanges(dbName, name, partition_rule, call)
    if (operator !== '') throw paramError(`operator_type:[${operator}] should be ADD or DROP`)
    if (partition_name || partition_rule) throw paramError('operator_type should be ADD or DROP')
    return this.#setNumber(dbName, name, update.partition_num ?? 0, call)
  }

  /** Throws GUARD_FAILED if there is nothing to cancel, or the new partitions have begun to serve. */
  cancel(dbName: string, name: string, call: Call): Promise<Space> {
    return amend(this.dependencies.repository.store, call, async () => {
      const stored = await findCreatedSpace(this.dependencies, dbName, name, call)
      const change = partitionChangeUnderWay(stored.value)
      const why = change === null ? 'none is under way' : 'the new partitions have begun to serve'
      if (change === null || change.state === 'switching')
        throw refused(`no change of the partitions of space:[${name}] can be cancelled: ${why}`)
      const error = change.error ?? {code: errorCodes.CANCELED.code, msg: cancelledOnRequest}
      const cancelled: PartitionChange = {...change, state: 'undoing', error}
      const space = {...stored.value, partition_change: cancelled, version: stored.value.version + 1}
      return replacing(stored, space)
    })
  }

  /** Replaces all partitions by new ones, which divide the slots evenly. A retried request waits for the change that is already running. */
  async #setNumber(dbName: string, name: string, wanted: number, call: Call): Promise<Space> {
    const {value: space} = await findCreatedSpace(this.dependencies, dbName, name, call)
    const running = partitionChangeUnderWay(space)
    if (running?.partition_num === wanted && wanted > space.partition_num && running.state !== 'undoing')
      return this.#whenEnded(space, call)
    const begun = await amend(this.dependencies.repository.store, call, async () => {
      const stored = await this.#findSettled(dbName, name, call)
      const {partition_num: before, partition_rule: rule, partitions} = stored.value
      if (wanted <= before)
        throw paramError(`partition_num:[${wanted}] should be greater than the current number [${before}]`)
      const ranges = rule?.ranges ?? [{name: ''}]
      const total = wanted * ranges.length
      if (wanted > partitionNumMax) throw paramError(`partition_num:[${wanted}] should not exceed ${partitionNumMax}`)
      if (total > partitionsTotalMax) throw paramError(`partitions:[${total}] should not exceed ${partitionsTotalMax}`)
      const layout = {
        names: ranges.flatMap((range) => Array.from({length: wanted}, () => range.name)),
        replaces: partitions.map(({id}) => id),
        partition_num: wanted,
        ...(rule === undefined ? {} : {partition_rule: rule}),
      }
      return this.#begin(dbName, stored, layout, call)
    })
    return this.#whenEnded(begun, call)
  }

  async #dropRange(dbName: string, name: string, range: string, isPurge: boolean, call: Call): Promise<Space> {
    const {repository, log} = this.dependencies
    const isKept = !isPurge && this.deletions.graceSeconds > 0
    const {changed, kept} = await amend(repository.store, call, async () => {
      const {stored, rule} = await this.#findRuled(dbName, name, call)
      const space = stored.value
      const ranges = rule.ranges.filter((one) => one.name !== range)
      const going = rule.ranges.find((one) => one.name === range)
      if (going === undefined) {
        const names = rule.ranges.map((one) => one.name).join(' ')
        throw paramError(`partition name [${range}] not in space partition rule, which has [${names}]`)
      }
      if (ranges.length === 0)
        throw paramError(`partition name [${range}] is the only range left; to remove it, delete the space`)
      const dropped = space.partitions.filter((one) => one.name === range)
      const left = space.partitions.filter((one) => one.name !== range)
      const after = withDiscard(withPartitions(space, left, {...rule, ranges}))
      const kept = {...space, partitions: dropped}
      const {value: db} = await findDb(this.dependencies, dbName, call)
      const removal = isKept
        ? {compare: [], then: [await this.deletions.keeping(db, kept, {range: going, aliases: []}, call)]}
        : await this.removal.removalOf(space, dropped, call)
      const transaction = {
        compare: [unchanged(stored), ...removal.compare],
        then: [putRecord(stored.key, after), ...removal.then],
      }
      return {transaction, result: {changed: after, kept}}
    })
    log.info('master.range.dropped', {space: name, id: changed.id, range})
    // Only `meta recover --as` needs the replicas to have this record, so a slow server must not fail the request.
    await tellPartitions(this.dependencies, changed, {...call, remainingMs: () => Math.min(1_000, call.remainingMs())})
    // What cannot be done now is done in the masters' rounds.
    await (isKept ? this.deletions.follow(kept, call) : this.removal.workOff(changed.id, call)).catch(() => {})
    return changed
  }

  async #addRanges(dbName: string, name: string, sent: unknown, call: Call): Promise<Space> {
    const {dependencies} = this
    const ranges = (sent as Partial<PartitionRule> | null | undefined)?.ranges
    const begun = await amend(dependencies.repository.store, call, async () => {
      const {stored, rule} = await this.#findRuled(dbName, name, call)
      const added = inOrder(ranges)
      const fault = newRangesFault(rule, added, stored.value.partition_num)
      if (fault !== null) throw paramError(fault)
      return this.#begin(dbName, stored, layoutWithRanges(stored.value, rule, added), call)
    })
    return this.#whenEnded(begun, call)
  }

  /** Reserves the ids and the servers of new partitions, in the record of the space. */
  async #begin(
    dbName: string,
    stored: Stored<Space>,
    {names, needs = 'replacesPartitions', ...after}: NewLayout,
    call: Call,
  ): Promise<Amendment<Space>> {
    const {dependencies} = this
    const {replica_num, resource_name, id: space_id, version} = stored.value
    const {value: db} = await findDb(dependencies, dbName, call)
    const {servers, held} = await liveCandidates(dependencies, db, stored.value, call)
    const ids = await nextIds(dependencies, 'partition', {count: names.length, held}, call)
    await dependencies.view.whenAtLeast(stored.modRevision, call.signal)
    const wanted = {replica_num, resource_name, space_id, names, firstId: ids.first, antiAffinity: this.antiAffinity}
    const made = newPartitions(dependencies, db, servers, wanted)
    // A server of an earlier version would take writes for a replaced partition, or copy documents to the wrong range.
    const involved = serversOf({partitions: [...stored.value.partitions, ...made]})
    await requireAbility(dependencies, involved, {needs, action: 'change partitions'}, call)
    const {partitions} = withPartitions(stored.value, made)
    const began = wallSeconds(dependencies.clock)
    const change: PartitionChange = {id: version + 1, state: 'creating', partitions, ...after, began}
    const space: Space = {...stored.value, partition_change: change, version: version + 1}
    const transaction = {compare: [unchanged(stored), ...ids.compare], then: [ids.put, putRecord(stored.key, space)]}
    return {transaction, result: space}
  }

  async #findSettled(dbName: string, name: string, call: Call): Promise<Stored<Space>> {
    const stored = await findCreatedSpace(this.dependencies, dbName, name, call)
    requireSettled(stored.value)
    return stored
  }

  async #findRuled(
    dbName: string,
    name: string,
    call: Call,
  ): Promise<{readonly stored: Stored<Space>; readonly rule: PartitionRule}> {
    const stored = await this.#findSettled(dbName, name, call)
    const {partition_rule: rule} = stored.value
    if (rule === undefined) throw paramError(`space:[${name}] has no partition_rule`)
    return {stored, rule}
  }

  async #whenEnded({id, name, partition_change: begun}: Space, {signal, remainingMs}: Call): Promise<Space> {
    const {view, clock} = this.dependencies
    const isUnfinished = () => {
      const now = view.spaces.get(id)
      // The view may not have the change yet.
      return now !== undefined && (now.version < (begun?.id ?? 0) || partitionChangeUnderWay(now)?.id === begun?.id)
    }
    const isOver = () => (isUnfinished() ? undefined : true)
    const timeoutMs = Math.max(0, remainingMs() - answerMs)
    await waitForView({view, clock}, isOver, {timeoutMs, signal}).catch(() => {})
    if (isUnfinished()) {
      const delay = this.delayOf(id)
      const why = delay === null ? '' : `; the last step failed: ${delay}`
      const detail = `the partitions of space:[${name}] are still being changed${why}; the masters go on`
      throw new CodedError('TIMEOUT', detail, {outcome: 'unknown'})
    }
    const space = view.spaces.get(id)
    if (space === undefined) throw new CodedError('SPACE_NOT_EXIST', `space:[${name}] was deleted`)
    const {id: last, state, error} = space.partition_change ?? {}
    if (last !== begun?.id) {
      // The view has skipped the end of the change. If it was completed, its partitions serve.
      if (begun?.partitions.some((made) => space.partitions.some(({id}) => id === made.id))) return space
      const detail = `the change of the partitions of space:[${name}] was undone, or replaced by a later one; look at the space`
      throw new CodedError('GUARD_FAILED', detail, {outcome: 'unknown'})
    }
    if (state !== 'undone') return space
    throw new CodedError(errorNameOf(error?.code ?? errorCodes.UNKNOWN_ERROR.code), error?.msg ?? '')
  }
}
