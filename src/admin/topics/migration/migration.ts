/**
 * `migrate`: makes databases, spaces, aliases, accounts and documents of a cluster of this program equal to those of another cluster, which
 * is only read. Every run compares and copies the differences, so the first run, a resumed one and the last one before the switch are the same.
 *
 * Reading order: this file, `migration-plan.ts` and `account-plan.ts` (the metadata), `space-migration.ts` (one space),
 * `document-round.ts` (its documents).
 */

import {storedVectorBytes} from '../../../engine/vectors/stored-vectors.js'
import {vectorFields} from '../../../engine/vectors/vector-field.js'
import {stringifyJson} from '../../../entity/json.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {CodedError, dataCorrupt, isError, misuse, refused, toCodedError} from '../../../errors/coded-error.js'
import {exitCode} from '../../../errors/codes.js'
import {PasswordHasher} from '../../../master/accounts/password.js'
import {counted} from '../../messages/message.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {type Proposal, proposal} from '../../session/changes/proposal.js'
import type {Listing} from '../../session/listing.js'
import type {Metadata} from '../../session/records/metadata.js'
import {brokenWarnings, recordsUnder} from '../../session/records/records.js'
import type {Session} from '../../session/session.js'
import {openSpace} from '../documents/open-space.js'
import {sendRequests, spacePath} from '../entities/master-request.js'
import {planAccounts} from './account-plan.js'
import {
  type MigratedSpace,
  type MigrationChange,
  type MigrationChoices,
  MigrationPlan,
  ownableRecords,
  planSpaces,
} from './migration-plan.js'
import {type MigrationState, migrationState} from './migration-state.js'
import {requireOwnRouters} from './own-routers.js'
import {type Comparison, type MigrationRow, SpaceMigration, type TransferOptions} from './space-migration.js'

export interface PreparedMigration {
  readonly plan: Proposal
  apply(writer: GuardedWriter, options: TransferOptions): Promise<Listing<MigrationRow>>
}

/** Errors: USAGE, NOT_FOUND, GUARD_FAILED; DATA_CORRUPT for a record of the source that cannot be read. */
export async function prepareClusterMigration(
  source: Session,
  target: Session,
  choices: MigrationChoices & {readonly hasAccounts: boolean},
): Promise<PreparedMigration> {
  const inSource = (thrown: unknown) => Promise.reject(ofSource(source, toCodedError(thrown)))
  const [there, here] = await Promise.all([recordsOf(source).catch(inSource), recordsOf(target)])
  const state = await migrationState(source, target)
  if (there.place === here.place && there.keys.cluster === here.keys.cluster)
    throw misuse(sentence`--from and --to name the same cluster`)
  await target.require('receiveMigration')
  // Its object would seem to be deleted.
  const [unreadable] = brokenWarnings(there)
  if (unreadable !== undefined) throw dataCorrupt(unreadable, 'vearchctl doctor --context SOURCE')
  const plan = new MigrationPlan(there, here, state.owned)
  planSpaces(plan, choices)
  if (choices.hasAccounts) await planAccounts(plan, new PasswordHasher(target.env.random))
  const {requestLimit, memoryLimit, slowSearchIsolation} = there.keys
  if (there.others.some(({key}) => [requestLimit, memoryLimit, slowSearchIsolation].includes(key)))
    plan.differences.push('the limits of the cluster on requests and memory are not copied')
  await Promise.all([requireOwnRouters(source, there, plan.spaces), requireOwnRouters(target, here, plan.spaces)])
  const copies: string[] = []
  for (const space of plan.spaces) copies.push(await copyStep(source, space, state).catch(inSource))
  const steps = [
    ...plan.changes.map((change) => ({
      step: change.step,
      subject: 'key' in change ? change.key : `${change.method} ${change.path}`,
    })),
    ...copies.map((step) => ({step, subject: 'POST /document/upsert'})),
    ...plan.differences.map((difference) => ({step: `differs: ${difference}`, subject: ''})),
  ]
  const isDestructive =
    plan.spaces.some(({isNew}) => !isNew) || plan.changes.some((change) => 'isDestructive' in change)
  return {
    plan: proposal('migrate', steps, {objections: plan.objections, isDestructive}),
    apply: (writer, options) => migrate({source, target}, writer, plan, state, options).catch(resumable),
  }
}

/** Marks an error as the source's, and replaces its hint: flags such as `--user` and `--router` would apply to the target. */
function ofSource({target: {context}}: Session, error: CodedError): CodedError {
  if (error.errorName !== 'AUTHENTICATION_FAILED' && error.exitCode !== exitCode.unreachable) return error
  const hint = sentence`the source's addresses and account come from its context alone: ${shellCommand`vearchctl context show ${context ?? ''}`}`
  return new CodedError(error.errorName, sentence`in the source: ${error.said.detail}`, {hint, facts: {context}})
}

async function recordsOf(session: Session): Promise<Metadata> {
  const reading = await session.existing()
  return recordsUnder(reading, [reading.keys.all])
}

async function copyStep(source: Session, space: MigratedSpace, {progress}: MigrationState): Promise<string> {
  const name = `${space.db}/${space.space}`
  const {calls, schema, gaps} = await source.onItsOwnTime(() => openSpace(source, space))
  // `openSpace` has fallen back to the router's cache. The master is asked again for its error, such as a missing privilege.
  if (schema.reported === undefined) await source.onItsOwnTime(() => calls.get(spacePath(space.db, space.space)))
  const {documents} = schema
  if (documents === null || gaps.length > 0)
    throw refused(
      sentence`not all partitions of ${name} in the source answer`,
      `vearchctl why space ${name} --context SOURCE`,
    )
  const bytes = documents * vectorFields(space.record).reduce((sum, field) => sum + storedVectorBytes(field), 0)
  const size = `${counted(documents, 'document')} with ${(bytes / 1e6).toFixed(1)} MB of vectors`
  if (space.isNew) return `copy ${name}: ${size}`
  return `${name in progress ? 'continue to make' : 'make'} ${name} equal to the source, also by deleting documents: ${size}`
}

async function migrate(
  sessions: {readonly source: Session; readonly target: Session},
  writer: GuardedWriter,
  plan: MigrationPlan,
  state: MigrationState,
  options: TransferOptions,
): Promise<Listing<MigrationRow>> {
  const {target} = sessions
  for (const {db, space, isNew} of plan.spaces) {
    if (isNew) for (const kept of [state.progress, state.equalAt]) delete kept[`${db}/${space}`]
    else state.owned[`space ${db}/${space}`] = null
  }
  for (const change of plan.changes) await makeOwnedChange(target, writer, change, state)
  await noteOwned(target, state)
  const spaces: SpaceMigration[] = []
  for (const space of plan.spaces) {
    const migration = await SpaceMigration.open(sessions, space, state, options)
    const request = `copy the documents of ${space.db}/${space.space} from ${plan.source.place}`
    await writer.request({action: 'migrate', request}, () => migration.copy())
    spaces.push(migration)
  }
  const comparisons = new Map<SpaceMigration, Comparison>()
  for (const migration of spaces) comparisons.set(migration, await migration.compare())
  // The verdicts come last, because a space may be written while the next ones are compared.
  const [rows, warnings]: [MigrationRow[], Text[]] = [[], []]
  for (const [migration, comparison] of comparisons) {
    const judged = await migration.judge(comparison)
    rows.push(judged.row)
    warnings.push(...judged.warnings)
  }
  for (const {space} of rows) delete state.progress[space]
  await state.save()
  return {rows, source: null, warnings}
}

/**
 * The object is noted before it is created, so that a run that is killed in between does not take it for another's. After a refusal it
 * is forgotten again, because someone else may create it.
 */
async function makeOwnedChange(target: Session, writer: GuardedWriter, change: MigrationChange, state: MigrationState) {
  const {owns} = change
  if (owns === undefined) return makeChange(target, writer, change)
  const before = state.owned[owns]
  state.owned[owns] = null
  await state.save()
  await makeChange(target, writer, change).catch(async (thrown: unknown) => {
    if (toCodedError(thrown).outcome !== 'rejected') throw thrown
    if (before === undefined) delete state.owned[owns]
    else state.owned[owns] = before
    await state.save()
    throw thrown
  })
}

async function makeChange(target: Session, writer: GuardedWriter, change: MigrationChange): Promise<void> {
  if (!('key' in change)) {
    const {warnings} = await sendRequests(target, writer, [{...change, action: 'migrate'}])
    for (const warning of warnings) target.warn(warning)
    return
  }
  const {key, modRevision, value} = change
  const before = await (await target.readAnew()).get(key)
  if ((before?.modRevision ?? 0) !== modRevision)
    throw refused(sentence`changed in the meantime: ${key}`, sentence`run the command again`)
  await writer.apply('migrate', [{key, before, after: stringifyJson(await value())}])
}

/** Notes which records were created, and forgets those that do not exist. */
async function noteOwned(target: Session, state: MigrationState): Promise<void> {
  const reading = await target.readAnew()
  const records = ownableRecords(await recordsUnder(reading, [reading.keys.all]))
  for (const object of Object.keys(state.owned)) {
    const record = records.get(object)
    if (record === undefined) delete state.owned[object]
    else state.owned[object] ??= record.createRevision
  }
  await state.save()
}

function resumable(thrown: unknown): never {
  const error = toCodedError(thrown)
  if (error.hint !== undefined && !isError(error, 'CANCELED', 'SERVICE_UNAVAILABLE')) throw thrown
  throw error.with({hint: sentence`to continue, run the same command again`})
}
