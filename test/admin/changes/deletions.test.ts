import {expect, test} from 'vitest'
import {deletionsIn} from '../../../src/admin/session/changes/deletions.js'
import type {JournalChange, JournalledChange} from '../../../src/admin/session/changes/journal.js'

const value = {text: '{}'}
const at = '2026-12-24T12:00:00.000Z'

function change(txn: string, action: string, changes: readonly JournalChange[], phase = 'done'): JournalledChange {
  const begun = {txn, at, phase: 'begun', action, cluster: 'c', place: 'etcd', context: null, changes} as const
  const end = phase === 'done' ? {phase, revision: 7} : {phase: 'failed', outcome: 'rejected', reason: ''}
  return {begun, end: {txn, at, ...end} as JournalledChange['end']}
}

test('a deletion counts until the record is written again, and only if it was made', () => {
  const journal = [
    change('1', 'meta restore', [
      {key: '/a', before: value, after: null},
      {key: '/b', before: value, after: null},
      {key: '/c', before: null, after: value},
    ]),
    change('2', 'meta put', [{key: '/b', before: null, after: value}]),
    change('3', 'meta delete', [{key: '/c', before: value, after: null}], 'failed'),
  ]
  expect([...deletionsIn(journal)]).toEqual([['/a', {txn: '1', action: 'meta restore', at}]])
})
