import {expect, test} from 'vitest'
import type {ClusterSnapshot} from '../../../src/admin/snapshot/cluster-snapshot.js'
import {storedSpaces} from '../../../src/admin/snapshot/stored-spaces.js'

/** The space of one partition, from servers that have stored these placements and versions. Node ids count from 1. */
function stored(...copies: (readonly [replicas: number[], version: number])[]) {
  const nodes = copies.map(([replicas, version], at) => {
    const held = {space: {id: 1, version, partitions: [{id: 7, replicas}]}, partitionIds: [7], placements: [replicas]}
    return [at + 1, {answered: true, value: {otherSpaces: [held]}}] as const
  })
  const [found] = storedSpaces({nodes: new Map(nodes)} as unknown as ClusterSnapshot)
  return {
    replicas: found?.space.partitions[0]?.replicas,
    joining: [...(found?.joining.values() ?? [])].flat(),
    dissenting: found?.dissenting,
  }
}

test('the targets of a move and of a cancelled one are new members, also with older fields', () => {
  expect(stored([[1], 3], [[1], 2], [[1], 3])).toEqual({replicas: [1], joining: [2, 3], dissenting: []})
})

test('a former member is no new one', () => {
  expect(stored([[1], 2], [[2], 3])).toEqual({replicas: [2], joining: [], dissenting: []})
})

test('another placement under the same version is a dissent, and no new member', () => {
  expect(stored([[1], 2], [[2], 2])).toEqual({replicas: [1], joining: [], dissenting: [2]})
})
