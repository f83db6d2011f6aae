/**
 * Turns the difference between two points in time into a plan that changes the first into the second. `plan apply`
 * carries it out, `plan rehearse` previews it, and its steps can be undone.
 *
 * It leaves out what `meta restore` leaves out, and also users, because a plan is a file that may be passed on and must
 * not contain passwords.
 */

import {tally} from '../../../entity/maps.js'
import {clusterKeyValues, type MetaReading} from '../../../meta/reading.js'
import {exactText} from '../../../meta/repository.js'
import {type Plan, planOf, type Step} from '../../plan/plan.js'
import {decodedText, recordText} from '../../plan/record-text.js'
import {metaKinds} from '../../session/records/record-kinds.js'
import {metaDifference} from './difference.js'
import {prepareRestore} from './restoration.js'

export interface PatchOptions {
  /** The name of the command, which is shown with the plan. */
  readonly action: string
  /**
   * Whether the revisions in `before` are those of the cluster that the plan is for. If so, each key must still be at
   * the revision at which it was read; otherwise it must have the same value.
   */
  readonly isOfCluster: boolean
  readonly nowMs: number
}

const patchedKinds = metaKinds.filter((kind) => kind !== 'users')

export async function metaPatch(
  before: MetaReading,
  after: MetaReading,
  {action, isOfCluster, nowMs}: PatchOptions,
): Promise<{readonly plan: Plan; readonly warnings: readonly string[]}> {
  const {keys} = before
  const kvs = await clusterKeyValues(after)
  const saved = {content: {revision: after.revision, kvs}, from: after.keys.cluster}
  const {changes} = await prepareRestore(before, saved, {only: patchedKinds, aliveServers: 0})
  // A plan is JSON, which cannot represent bytes that are not valid UTF-8.
  const written = changes.filter(({after}) => !(after instanceof Uint8Array) || exactText(after) !== null)
  const steps = written.map(
    ({key, before: was, after: becomes}): Step => ({
      do: 'writeRecord',
      key,
      before: was === null ? null : decodedText(keys, was),
      after: becomes === null ? null : recordText(becomes),
    }),
  )
  const preconditions = isOfCluster
    ? written.map(({key, before: was}, step) => ({key, modRevision: was?.modRevision ?? 0, step}))
    : []
  const {revision} = before
  const plan = planOf({action, cluster: keys.cluster, revision, preconditions, steps, verify: [], blocked: []}, nowMs)
  return {plan, warnings: await leftOut(before, after, new Set(written.map(({key}) => key)))}
}

async function leftOut(before: MetaReading, after: MetaReading, written: ReadonlySet<string>): Promise<string[]> {
  const {rows} = await metaDifference(before, after)
  const skipped = rows.filter(({key}) => !written.has(`${before.keys.all}${key}`))
  // A key has one row for each field that differs.
  const counts = tally(new Map(skipped.map(({key, kind}) => [key, kind])).values())
  if (counts.size === 0) return []
  const kinds = [...counts].map(([kind, count]) => `${count} of ${kind}`)
  return [`skipped, because a plan cannot write them: ${kinds.join(', ')}`]
}
