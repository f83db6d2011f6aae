import {expect, test} from 'vitest'
import {unanswered} from '../../../src/admin/snapshot/answer.js'
import {processLines} from '../../../src/admin/topics/nodes/process-line.js'
import {type ClusterFixture, fixture, fromMaster, keys} from '../cluster-fixture.js'

type Change = (cluster: ClusterFixture) => void

const masterFailure = (reason: 'late' | 'impostor'): Change => {
  return (cluster) => {
    cluster.masters = [unanswered(reason, reason, {from: 'master', master: 'http://10.0.0.9:8817', question: 'GET /'})]
  }
}

test.each<[string, Change, string[]]>([
  [
    'a master that answers',
    (cluster) => {
      cluster.masters = [fromMaster('http://10.0.0.9:8817', {})]
    },
    ['master m1 up', 'router 10.0.0.8 up'],
  ],
  ['a master that does not answer', masterFailure('late'), ['master m1 silent', 'router 10.0.0.8 up']],
  [
    'another server at the address of a master',
    masterFailure('impostor'),
    ['master m1 impostor', 'router 10.0.0.8 up'],
  ],
  [
    'a master that was not asked',
    (cluster) => cluster.metadataOnly(),
    ['master m1 announced', 'router 10.0.0.8 leased'],
  ],
  [
    'a master that answers but has no record',
    (cluster) => {
      cluster.records.delete(keys.member('18446744073709551557'))
    },
    ['master m1:8817 up', 'router 10.0.0.8 up'],
  ],
])('process lines with %s', (_, change, lines) => {
  expect(processLines(fixture(change)).map(({role, name, state}) => `${role} ${name} ${state}`)).toEqual(lines)
})

test('process lines have versions and leases', () => {
  const snapshot = fixture((cluster) => {
    cluster.masters = [fromMaster('http://10.0.0.9:8817', {version: '3.5.2'})]
  })
  expect(processLines(snapshot)).toMatchObject([
    {version: '3.5.2', leaseTtl: null},
    {leaseTtl: 8, version: '3.5.2'},
  ])
})
