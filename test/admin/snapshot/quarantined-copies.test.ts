import {expect, test} from 'vitest'
import type {ObservedPartition} from '../../../src/admin/snapshot/observed-partition.js'
import {type QuarantineLine, usableCopies} from '../../../src/admin/snapshot/quarantined-copies.js'
import {nodeId} from '../../../src/entity/ids.js'
import {identityOf, type Space} from '../../../src/entity/space.js'
import {ClusterFixture} from '../cluster-fixture.js'

const [observed] = [...new ClusterFixture().snapshot().partitions.values()] as [ObservedPartition]
const space = identityOf(observed.listing?.space.value as Space)

function copy(path: string, day: number, position: QuarantineLine['position'], documents = 1): QuarantineLine {
  const since = `2026-01-0${day}T00:00:00Z`
  return {node: nodeId(1), partition: observed.id, bytes: 1, documents, logWrites: 0, position, since, reason: '', path}
}
const order = (...lines: QuarantineLine[]) => usableCopies(lines, observed).map(({path}) => path)

test('the copy with the latest writes comes first, whenever it went into quarantine', () => {
  const lines = [
    copy('old term', 3, {space, term: 1, index: 900}),
    copy('behind', 2, {space, term: 2, index: 5}),
    copy('latest', 1, {space, term: 2, index: 6}),
    copy('empty', 4, {space, term: 3, index: 7}, 0),
  ]
  expect(order(...lines)).toEqual(['latest', 'behind', 'old term'])
})

test('a copy whose documents are all in its log can be restored', () => {
  const logged = {...copy('logged', 1, {space, term: 1, index: 9}, 0), logWrites: 7}
  expect(order(copy('behind', 2, {space, term: 1, index: 5}), logged)).toEqual(['logged', 'behind'])
})

test('time decides for a copy of an earlier version, or of another space with the same ids', () => {
  const foreign = copy('foreign', 1, {space: {...space, uuid: 'other'}, term: 9, index: 9})
  const own = copy('own', 2, {space, term: 1, index: 1})
  expect(order(foreign, own, copy('unknown', 3, null))).toEqual(['unknown', 'own', 'foreign'])
})
