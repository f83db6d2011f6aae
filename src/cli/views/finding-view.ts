import type {Diagnosis, Gap} from '../../admin/diagnosis/diagnose.js'
import {evidenceText} from '../../admin/diagnosis/doctor/sarif.js'
import {type Check, type Finding, findingText, type Severity, subjectText} from '../../admin/diagnosis/finding.js'
import {type Catalogue, messageText, texts} from '../../admin/messages/message.js'
import {isRepairable} from '../../admin/plan/repair.js'
import type {MuteRow} from '../../admin/topics/meta/mute-finding.js'
import {sentence, type Text} from '../../entity/sentence.js'
import {fieldColumns, type Tone, tonedColumn, type View, viewOf, wideColumns} from '../output/view.js'

const say = texts({'doctor.sources': 'Checked sources: {sources}', 'doctor.repair': 'To repair it: {command}'})

const tones: Readonly<Record<Severity, Tone | null>> = {critical: 'bad', warning: 'uncertain', note: null}

export function findingView(catalogue: Catalogue): View<Finding> {
  return viewOf<Finding>(findingText, {
    ...fieldColumns('code'),
    severity: tonedColumn('severity', tones),
    subject: {get: ({subject}) => subjectText(subject)},
    finding: {get: ({message}) => messageText(message, catalogue), narrow: 'below'},
    next: {get: ({next}) => next, narrow: 'below'},
    evidence: {get: ({evidence}) => evidence.map(evidenceText), wide: true},
  })
}

export function checkView(catalogue: Catalogue): View<Check> {
  return viewOf('code', {
    ...fieldColumns('code'),
    severity: tonedColumn('severity', tones),
    group: {get: ({group}) => group, narrow: 'hide'},
    check: {get: ({title}) => messageText(title, catalogue)},
    ...wideColumns('needs'),
    repair: {get: ({code}) => (isRepairable(code) ? 'yes' : 'no')},
  })
}

const namedChecksMax = 3

/**
 * Checks without a result, which must not be mistaken for passed ones: `skipped VC128 (masters unavailable: …)`. Muted
 * findings are counted at the end. Unless `isComplete` is set, checks that only need another flag are left out, and
 * only the first checks with the same reason are named.
 */
export function gapLines({results, muted}: Diagnosis, {isComplete = true} = {}): Text[] {
  const byText = new Map<string, {gap: Gap; codes: string[]}>()
  for (const {check, verdict, gaps} of results) {
    if (verdict === 'ok') continue
    for (const gap of gaps) {
      if (gap.flag !== undefined && !isComplete) continue
      // The check was not skipped: that a whole source is missing may be its finding.
      if (verdict === 'found' && gap.subject === null && gap.flag === undefined) continue
      const text = String(gapText(gap, ''))
      byText.getOrInsertComputed(text, () => ({gap, codes: []})).codes.push(check.code)
    }
  }
  const lines = [...byText.values()].map(({gap, codes}) => gapText(gap, isComplete ? codes.join(', ') : firstOf(codes)))
  const mutedCodes = [...new Set(muted.map(({code}) => code))]
  return mutedCodes.length === 0
    ? lines
    : [...lines, sentence`muted findings: ${muted.length} (${mutedCodes.join(', ')})`]
}

function firstOf(codes: readonly string[]): Text {
  const [named, more] = [codes.slice(0, namedChecksMax).join(', '), codes.length - namedChecksMax]
  return more > 0 ? sentence`${named} and ${more} more` : named
}

function gapText({source, subject, why, flag}: Gap, checks: Text): Text {
  if (subject !== null) return sentence`incomplete ${checks} (${subjectText(subject)}: ${why})`
  if (flag !== undefined) return sentence`skipped ${checks} (needs ${flag})`
  return sentence`skipped ${checks} (${source} unavailable: ${why})`
}

export function explainedCheck({code, title, explanation, needs}: Check, catalogue: Catalogue): string {
  const sources = say('doctor.sources', {sources: [...new Set(['metadata', ...needs])]})
  const repair = isRepairable(code) ? [say('doctor.repair', {command: `vearchctl repair ${code}`})] : []
  const lines = [sources, ...repair].map((message) => `${messageText(message, catalogue)}\n`).join('')
  return `${code}  ${messageText(title, catalogue)}\n\n${messageText(explanation, catalogue)}\n\n${lines}`
}

export const muteView = viewOf<MuteRow>('code', fieldColumns('code', 'subject', 'until'))
