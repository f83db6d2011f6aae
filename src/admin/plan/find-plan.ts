import {isObject, jsonOrNull} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'
import type {Session} from '../session/session.js'
import {readText} from '../session/text-file.js'
import {planJournal} from './apply-plan.js'
import type {Plan} from './plan.js'
import type {PlanHistory} from './plan-journal.js'

/** Finds a plan by its id, or reads it from a file that `plan show -o json` wrote. Errors: NOT_FOUND, PARAM_ERROR. */
export async function findPlan(session: Session, named: string): Promise<PlanHistory> {
  const journal = await planJournal(session)
  if (/^p[0-9a-f]+$/.test(named)) return journal.read(named)
  const plan = planIn(await readText(session.env.disk, named), named)
  return (await journal.find(plan.id)) ?? {plan, events: [], state: 'new', done: 0}
}

function planIn(text: string, path: string): Plan {
  const found = outermost(jsonOrNull(text))
  if (isObject(found) && found.kind === 'Plan' && Array.isArray(found.steps)) return found as unknown as Plan
  throw new CodedError('PARAM_ERROR', sentence`${path} does not contain a plan`, {
    hint: 'create a plan file with vearchctl plan show ID --json',
  })
}

/** Accepts both a plan alone and the output of a command that shows one. */
function outermost(value: unknown): unknown {
  if (!isObject(value) || !Array.isArray(value.data)) return value
  const [first] = value.data
  return isObject(first) && isObject(first.plan) ? first.plan : first
}
