import {expect, test} from 'vitest'
import {stopObjections} from '../../../src/admin/diagnosis/remedies/stop-objections.js'
import {nodeId} from '../../../src/entity/ids.js'
import {type ClusterFixture, fixture} from '../cluster-fixture.js'

const rows: readonly [what: string, change: (cluster: ClusterFixture) => void, guards: readonly string[]][] = [
  ['one of three replicas', () => {}, []],
  ['the second of three replicas', (cluster) => cluster.fail(1), ['quorum']],
  [
    'the second of three replicas of a space that is still being restored',
    (cluster) => {
      cluster.fail(1)
      cluster.editSpace({version: 1, enabled: false})
    },
    [],
  ],
  [
    'a replica of a partition that has lost its majority before',
    (cluster) => {
      cluster.fail(1)
      cluster.fail(2)
    },
    [],
  ],
  [
    'the only replica, which its server did not open',
    (cluster) => {
      cluster.keepOnly(3, 1)
      cluster.leaveClosed(3, 1)
    },
    [],
  ],
  ['the only replica', (cluster) => cluster.keepOnly(3, 1), ['quorum']],
  [
    'the only replica, whose files were deleted',
    (cluster) => {
      cluster.keepOnly(3, 1)
      cluster.deleteOpenFiles(3, 1)
    },
    ['last-copy'],
  ],
  [
    'the only replica, whose files were deleted, while a new one is being filled',
    (cluster) => {
      cluster.keepOnly(3, 1)
      cluster.deleteOpenFiles(3, 1)
      cluster.beginMove(1, {from: 3, to: 4})
      cluster.raft(4, 1, {Leader: 3})
    },
    ['last-copy'],
  ],
  [
    'the only replica, and could not be asked',
    (cluster) => {
      cluster.keepOnly(3, 1)
      cluster.metadataOnly()
    },
    ['quorum'],
  ],
]

test.each(rows)('stopping a server that has %s', (_, change, guards) => {
  expect(stopObjections(fixture(change), [nodeId(3)]).map(({guard}) => guard)).toEqual(guards)
})
