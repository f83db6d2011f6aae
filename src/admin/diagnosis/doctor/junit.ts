/**
 * Writes JUnit XML for CI systems. A check is a test case, its findings are failures, and a check without its sources
 * is skipped.
 */
import {type Catalogue, messageText} from '../../messages/message.js'
import type {CheckResult, Diagnosis} from '../diagnose.js'
import {type Finding, subjectText} from '../finding.js'
import {evidenceText, gapReason} from './sarif.js'

export function junitOf({results, findings}: Diagnosis, catalogue?: Catalogue): string {
  const cases = results.map((result) => testCase(result, findings, catalogue))
  const failures = results.filter(({verdict}) => verdict === 'found').length
  const skipped = results.filter(isSkipped).length
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuite name="vearchctl doctor" tests="${results.length}" failures="${failures}" skipped="${skipped}">`,
    ...cases,
    '</testsuite>',
    '',
  ].join('\n')
}

function isSkipped({verdict}: CheckResult): boolean {
  return verdict === 'notChecked' || verdict === 'partlyChecked'
}

function testCase(result: CheckResult, findings: readonly Finding[], catalogue?: Catalogue): string {
  const {check, gaps} = result
  const name = `${check.code} ${messageText(check.title, catalogue)}`
  const open = `  <testcase classname="${escaped(check.group)}" name="${escaped(name)}">`
  const own = findings.filter(({code}) => code === check.code)
  const failures = own.map(({severity, subject, message, evidence, next}) => {
    const lines = [messageText(message, catalogue), ...evidence.map(evidenceText), next]
    const head = `${subjectText(subject)}: ${messageText(message, catalogue)}`
    return `    <failure type="${severity}" message="${escaped(head)}">${escaped(lines.join('\n'))}</failure>`
  })
  const skips = isSkipped(result) ? [`    <skipped message="${escaped(gaps.map(gapReason).join('; '))}"/>`] : []
  return [open, ...failures, ...skips, '  </testcase>'].join('\n')
}

/** Characters that XML 1.0 forbids are replaced. */
function escaped(text: string): string {
  return (
    text
      // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what XML forbids
      .replaceAll(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g, '\ufffd')
      .replaceAll('&', '&amp;')
      .replaceAll('<', '&lt;')
      .replaceAll('>', '&gt;')
      .replaceAll('"', '&quot;')
  )
}
