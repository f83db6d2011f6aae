/** Servers of Vearch and of earlier versions do not tell whether their figures include an entry that is being applied. */
import {expect, test} from 'vitest'
import {divergence, mayDiverge, withApplying} from '../../../src/admin/snapshot/divergence.js'
import {type ClusterFixture, fixture} from '../cluster-fixture.js'

type Change = (cluster: ClusterFixture) => void

const ahead: Change = (cluster) => cluster.changeInfo(3, 1, {doc_num: 51})
const written: Change = (cluster) => {
  for (const node of [1, 2, 3]) cluster.raft(node, 1, {Applied: 999})
}
const telling: Change = (cluster) => {
  for (const node of [1, 2, 3]) cluster.changeInfo(node, 1, {applying: false})
}

test('replicas are read again only if they differ and their servers do not tell', () => {
  expect([fixture(), fixture(ahead), fixture(ahead, telling)].map(mayDiverge)).toEqual([false, true, false])
})

test.each<[string, Change[], number]>([
  ['the same figures again are a divergence', [ahead], 1],
  ['a difference at a later entry is none, because documents are being written', [ahead, written], 0],
  ['a difference at a later entry is one if the servers tell that they apply nothing', [ahead, written, telling], 1],
])('in a second reading, %s', (_, changes, count) => {
  const {partitions} = withApplying(fixture(...changes), fixture(ahead))
  expect([...partitions.values()].flatMap(divergence)).toHaveLength(count)
})
