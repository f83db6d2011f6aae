import {subjectText} from '../../admin/diagnosis/finding.js'
import {type Catalogue, messageText} from '../../admin/messages/message.js'
import type {RunningVersion, UpgradeCheck} from '../../admin/topics/upgrade/upgrade-check.js'
import {fieldColumns, tonedColumn, viewOf} from '../output/view.js'

export const upgradeView = viewOf<UpgradeCheck>('word', {
  upgrade: tonedColumn('word', {READY: 'good', POSSIBLE: 'uncertain', UNKNOWN: 'uncertain', BLOCKED: 'bad'}),
  ...fieldColumns('version'),
  running: {get: ({running}) => running.map(versionText)},
  return: {get: returnText},
  findings: {get: ({findings}) => findings.length},
})

function versionText({version, isEarlierBuild}: RunningVersion): string {
  return `${version || '?'}${isEarlierBuild ? ' (earlier build)' : ''}`
}

function returnText({canReturn}: UpgradeCheck): string {
  return canReturn === null ? 'unknown' : canReturn ? 'possible' : 'impossible'
}

/** The word on its own line, the versions, the findings with their commands, and the steps. */
export function upgradeText(check: UpgradeCheck, catalogue: Catalogue): string {
  const {word, version, running, findings, steps} = check
  const width = String(steps.length).length
  return [
    word,
    `VERSION ${version}   RETURN ${returnText(check)}`,
    ...running.map((those) => `RUNNING ${versionText(those)}: ${shortList(those.nodes)}`),
    ...findings.flatMap(({severity, subject, message, next}) => [
      `- ${severity}, ${subjectText(subject)}: ${messageText(message, catalogue)}`,
      `    ${next}`,
    ]),
    '',
    ...steps.map(({step, command, machine}) => {
      const place = machine === null ? '' : `  # on ${machine}`
      return `${String(step).padStart(width)}. ${command}${place}`
    }),
    '',
  ].join('\n')
}

const shownMax = 10

function shortList(nodes: readonly string[]): string {
  const more = nodes.length > shownMax ? ` and ${nodes.length - shownMax} more` : ''
  return `${nodes.slice(0, shownMax).join(', ')}${more}`
}
