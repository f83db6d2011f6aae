import {shellCommand, shellWord} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {countAndExamples, degradation, doctorCheck, outage, recordEvidence} from '../finding.js'

const say = texts({
  VC133: 'it cannot be read: {reason}[; it is the record of space {space}]',
  'health.damagedSpaces':
    '{count} space {count|record is|records are} damaged, so routers that start now do not find the documents: {examples}[ and {more} more]; to put {count|it|one} back: vearchctl meta recover {key}',
  'health.records': '{count} metadata {count|record|records} cannot be read: {examples}[ and {more} more]',
})

export const vc133 = doctorCheck({
  code: 'VC133',
  group: 'metadata',
  severity: 'critical',
  title: 'unreadable metadata record',
  explanation:
    'The value does not match its key: it is not JSON, or its fields have the wrong types. Programs that read the record fail or skip it. Check the history of the key and restore the last valid value.',
  check({metadata, spaceNames}) {
    const isOfSpace = (key: string) => metadata.keys.parse(key).kind === 'space'
    const spaces = [...metadata.broken.keys()].filter(isOfSpace)
    const others = [...metadata.broken.keys()].filter((key) => !isOfSpace(key))
    const names = countAndExamples(spaces.map((key) => spaceNames?.get(key) ?? key))
    const ofSpaces = outage(say('health.damagedSpaces', {...names, key: shellWord(spaces[0] ?? '')}))
    const ofOthers = degradation(say('health.records', countAndExamples(others)))
    return [...metadata.broken.values()].map((record) => ({
      health: isOfSpace(record.key) ? ofSpaces : ofOthers,
      subject: {kind: 'key', name: record.key},
      message: say('VC133', {reason: record.reason, space: spaceNames?.get(record.key) ?? null}),
      evidence: [recordEvidence(record, {bytes: record.value.length})],
      next: shellCommand`vearchctl meta recover ${record.key}`,
    }))
  },
})
