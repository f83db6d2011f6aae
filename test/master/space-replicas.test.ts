import {expect, test} from 'vitest'
import {nodeId} from '../../src/entity/ids.js'
import type {ReplicaChange} from '../../src/entity/replica-change.js'
import type {Space} from '../../src/entity/space.js'
import {withOtherReplicaCount, withReplicas} from '../../src/master/replicas/space-replicas.js'

test.each([
  ['no other partition', undefined, 2],
  ['a new partition that has only one replica', {state: 'copying', partitions: [{id: 2, replicas: [1]}]}, 1],
])('when a partition gets its second replica beside %s', (_, partition_change, expected) => {
  const space = {replica_num: 1, partitions: [{id: 1, replicas: [1]}], partition_change} as unknown as Space
  const change = {partition_id: 1, replica_num: 2} as ReplicaChange
  expect(withReplicas(space, change, [nodeId(1), nodeId(2)]).replica_num).toBe(expected)
})

test.each([
  ['lower', 3, 2, [1], []],
  ['lower', 3, 2, [1, 2, 3], [1]],
  ['higher', 1, 2, [1, 2, 3], []],
  ['higher', 2, 3, [1], [1]],
  ['the same', 2, 2, [1], [1]],
  ['the same', 2, 2, [1, 2, 3], [1]],
])('partitions in the way of a number that is %s (%i to %i, on nodes %j)', (_, replica_num, wanted, replicas, ids) => {
  const space = {replica_num, partitions: [{id: 1, replicas}]} as unknown as Space
  expect(withOtherReplicaCount(space, wanted)).toEqual(ids)
})
