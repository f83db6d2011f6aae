import {isDeepStrictEqual} from 'node:util'
import {isObject, jsonOrNull} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import {paramError} from '../../errors/coded-error.js'
import type {Session} from '../session/session.js'
import {readText} from '../session/text-file.js'
import {planJournal} from './apply-plan.js'
import {type Plan, planOf} from './plan.js'
import type {PlanHistory} from './plan-journal.js'

/** The ids that each kind of step needs. */
const idsOfStep: ReadonlyMap<unknown, readonly string[]> = new Map([
  ['moveReplica', ['partition', 'from', 'to']],
  ['addReplica', ['partition', 'node']],
  ['removeReplica', ['partition', 'node']],
  ['transferLeader', ['partition', 'to']],
  ['forgetNode', ['node']],
])

/**
 * Finds a plan by its id, or reads it from a file that `plan show -o json` wrote. An edited file is another plan, with an id and a history
 * of its own. Errors: NOT_FOUND, PARAM_ERROR.
 */
export async function findPlan(session: Session, named: string): Promise<PlanHistory> {
  const journal = await planJournal(session)
  if (/^p[0-9a-f]+$/.test(named)) return journal.read(named)
  const written = planIn(await readText(session.env.disk, named), named)
  // An unchanged plan keeps its stored id, which earlier versions computed differently.
  const stored = await journal.find(written.id)
  if (stored !== null && isDeepStrictEqual(stored.plan, written)) return stored
  const plan = planOf(written, Date.parse(written.madeAt) || session.env.clock.wallMs())
  return (await journal.find(plan.id)) ?? {plan, events: [], state: 'new', done: 0}
}

function planIn(text: string, path: string): Plan {
  const found = outermost(jsonOrNull(text))
  const hint = 'create a plan file with vearchctl plan show ID --json'
  if (!isObject(found) || found.kind !== 'Plan') throw paramError(sentence`${path} does not contain a plan`, {hint})
  const isListOf = (list: unknown, isValid: typeof isStep) => Array.isArray(list) && list.every(isValid)
  const wrong =
    ['action', 'cluster'].find((key) => typeof found[key] !== 'string') ??
    ['preconditions', 'verify', 'blocked'].find((key) => !isListOf(found[key], isObject)) ??
    (isListOf(found.steps, isStep) ? null : 'steps')
  if (wrong === null) return found as unknown as Plan
  throw paramError(sentence`the plan in ${path} has no valid ${wrong}`, {hint})
}

function isStep(step: unknown): boolean {
  if (!isObject(step)) return false
  if (step.do !== 'writeRecord') return idsOfStep.get(step.do)?.every((key) => Number.isInteger(step[key])) ?? false
  return (
    typeof step.key === 'string' &&
    [step.before, step.after].every((value) => value === null || typeof value === 'string')
  )
}

/** Accepts both a plan alone and the output of a command that shows one. */
function outermost(value: unknown): unknown {
  if (!isObject(value) || !Array.isArray(value.data)) return value
  const [first] = value.data
  return isObject(first) && isObject(first.plan) ? first.plan : first
}
