import {notFound} from '../../errors/coded-error.js'
import {findingTexts} from '../diagnosis/diagnose.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import type {PlanJournal} from './plan-journal.js'

/** The findings from when the plan was made, and those among them that are resolved. Errors: NOT_FOUND if none were stored. */
export async function baselineOf(journal: Pick<PlanJournal, 'findings'>, plan: string, snapshot: ClusterSnapshot) {
  const before = await journal.findings(plan)
  if (before === null) {
    throw notFound(
      `the findings from when plan ${plan} was made are not on this machine`,
      'only plans made on this machine have them: vearchctl plan list',
    )
  }
  const now = new Set(findingTexts(snapshot))
  return {known: new Set(before), gone: before.filter((text) => !now.has(text))}
}
