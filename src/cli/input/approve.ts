/** Questions on the terminal, written to stderr. Without a terminal, a change that needs a confirmation is refused at once. */
import type {Proposal} from '../../admin/session/changes/proposal.js'
import {sentence, shortened} from '../../entity/sentence.js'
import {CodedError} from '../../errors/coded-error.js'
import {isInteractive, jsonText, notify} from '../output/output.js'
import type {Words} from '../words.js'

export interface Approval {
  /** Value of `--yes`. */
  readonly yes: boolean
  /** Value of `--confirm`. */
  readonly confirm: string | null
  /** Name of the current context if it is protected. */
  readonly protectedContext: string | null
  readonly cluster: string
  readonly words: Words
}

/** Shows the plan and asks for a confirmation. Errors: UNCONFIRMED. */
export async function approve(plan: Proposal, approval: Approval): Promise<void> {
  const {yes, confirm, protectedContext, cluster, words} = approval
  const {say} = words
  for (const {step, before, after, isInWords} of plan.steps) {
    notify(`- ${step}${isInWords ? '' : await change(before, after)}`)
  }
  const needsName = plan.isDestructive && protectedContext !== null
  if (needsName ? confirm === cluster : yes) return
  if (!isInteractive()) {
    const reason = needsName
      ? sentence`context ${protectedContext} is protected: a destructive change needs the cluster name`
      : sentence`this change needs a confirmation, and there is no terminal to ask for it`
    const hint = needsName
      ? sentence`to confirm it, add --confirm ${cluster}`
      : sentence`to skip the confirmation, add --yes`
    throw new CodedError('UNCONFIRMED', reason, {hint})
  }
  const agreed = needsName
    ? (await ask('input', say`To continue, type the cluster name ${cluster}:`)) === cluster
    : await ask('confirm', say`Continue?`)
  if (agreed !== true) throw new CodedError('UNCONFIRMED', sentence`cancelled, nothing was changed`)
}

/** Null without a terminal to ask. */
export function passwordPrompt(words: Words): ((of: string) => Promise<string>) | null {
  if (!isInteractive()) return null
  const {say} = words
  return async (of) => String(await ask('password', say`Password for ${of}:`))
}

async function ask(type: 'confirm' | 'input' | 'password', message: string): Promise<unknown> {
  const {default: inquirer} = await import('inquirer')
  const prompt = inquirer.createPromptModule({output: process.stderr})
  const question = {type, name: 'answer', message, ...(type === 'confirm' ? {default: false} : {})}
  try {
    return (await prompt([question])).answer
  } catch (thrown) {
    // Ctrl-C was pressed, or the terminal was closed
    if (!(thrown instanceof Error) || thrown.name !== 'ExitPromptError') throw thrown
    throw new CodedError('CANCELED', sentence`cancelled, nothing was changed`, {cause: thrown})
  }
}

const briefMax = 60

/** Only a deleted value is shortened: the operator decides by the new one. */
async function change(before: unknown, after: unknown): Promise<string> {
  if (before === null && after === null) return ''
  if (after === null) return `: ${shortened(valueText(before), briefMax)} → –`
  const {objectChanges} = await import('../../admin/session/changes/field-change.js')
  const changes = objectChanges(before, after)
  if (changes === null) return `: ${valueText(before)} → ${valueText(after)}`
  return changes
    .map(({field, before: was, after: is}) => `\n    ${field}: ${valueText(was)} → ${valueText(is)}`)
    .join('')
}

function valueText(value: unknown): string {
  if (value === null) return '–'
  return typeof value === 'string' ? value : jsonText(value)
}
