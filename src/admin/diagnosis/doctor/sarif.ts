/** Writes SARIF 2.1.0, which code-scanning dashboards read. */
import {type Catalogue, messageText, plainText} from '../../messages/message.js'
import {sourceText} from '../../snapshot/answer.js'
import type {Diagnosis, Gap} from '../diagnose.js'
import {type Evidence, type Finding, type Severity, subjectText} from '../finding.js'

const levels: Readonly<Record<Severity, string>> = {critical: 'error', warning: 'warning', note: 'note'}

export function sarifOf({results, findings, muted}: Diagnosis, catalogue?: Catalogue): unknown {
  const rules = results.map(({check}) => ({
    id: check.code,
    shortDescription: {text: messageText(check.title, catalogue)},
    fullDescription: {text: messageText(check.explanation, catalogue)},
    defaultConfiguration: {level: levels[check.severity]},
  }))
  const notifications = results.flatMap(({check, gaps}) =>
    gaps.map((gap) => ({
      level: 'warning',
      message: {text: `${check.code}: ${gapReason(gap)}`},
      associatedRule: {id: check.code},
    })),
  )
  return {
    $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
    version: '2.1.0',
    runs: [
      {
        tool: {driver: {name: 'vearchctl doctor', rules}},
        invocations: [{executionSuccessful: true, toolExecutionNotifications: notifications}],
        results: [
          ...findings.map((finding) => resultOf(finding, catalogue)),
          ...muted.map((finding) => ({...resultOf(finding, catalogue), suppressions: [{kind: 'external'}]})),
        ],
      },
    ],
  }
}

function resultOf({code, severity, subject, message, evidence, next}: Finding, catalogue?: Catalogue) {
  return {
    ruleId: code,
    level: levels[severity],
    message: {text: `${messageText(message, catalogue)}\n${next}`},
    partialFingerprints: {subject: `${code}/${subjectText(subject)}`},
    locations: evidence.map((one) => ({
      logicalLocations: [{fullyQualifiedName: sourceText(one.source), kind: one.source.from}],
      message: {text: evidenceText(one)},
    })),
  }
}

export function gapReason({source, subject, why}: Gap): string {
  return `${source}${subject === null ? '' : ` ${subjectText(subject)}`}: ${why}`
}

/** For example `leader=4 replicas=1, 2, 3 (/vearch/partition/7@12)`. */
export function evidenceText({says, source}: Evidence): string {
  const fields = Object.entries(says).map(([name, value]) => `${name}=${plainText(value)}`)
  return `${fields.join(' ')} (${sourceText(source)})`
}
