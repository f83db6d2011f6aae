/** Calls that mean another space than the one whose replica has the partition id. */
import {mkdtemp, readdir, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, it} from 'vitest'
import {nodeId, partitionId, spaceId} from '../../src/entity/ids.js'
import type {Space} from '../../src/entity/space.js'
import type {Partitions} from '../../src/ps/partitions.js'
import {bySpace} from '../../src/ps/recovery/quarantined-data.js'
import {encodeDocuments} from '../../src/rpc/document-codec.js'
import {testEnv, testSpace, whole} from './fixtures.js'
import {idsIn, type OneServer, type OneServerOptions, serverOn} from './one-server.js'

const one = partitionId(1)
const own = testSpace()
/** It got the same ids after the metadata went back in time. */
const twin: Space = {...own, uuid: 'b2', name: 'twin'}
const later: Space = {...own, id: spaceId(2), name: 'later'}

let root: string
let server: OneServer
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'replica-owner-'))
  server = await serverOn(root, testEnv.disk)
  await server.partition().writes.upsert(encodeDocuments([whole('a', 1)]))
})
afterEach(async () => {
  await server.stop()
  await rm(root, {recursive: true})
})

async function restart(options: OneServerOptions = {}): Promise<void> {
  await server.stop()
  server = await serverOn(root, testEnv.disk, options)
}

const copies = async () => (await server.partitions.maintenance.quarantinedData()).map(({documents}) => documents)
const retire = (owner: Space) => server.partitions.retire({partitionId: one, owner, change: 9, reason: 'it moved'})

const calls: Record<string, (partitions: Partitions, space: Space) => Promise<unknown>> = {
  create: (partitions, space) => partitions.create(one, space),
  delete: (partitions, owner) => partitions.remove({partitionId: one, owner}),
  join: (partitions, space) => partitions.join({partitionId: one, space, voters: [nodeId(2)], change: 5}),
  retire: (partitions, owner) => partitions.retire({partitionId: one, owner, change: 5, reason: 'it moved'}),
  beginAnew: (partitions, space) => partitions.beginAnew({partitionId: one, space, directory: null, term: 1}),
  leadAlone: (partitions, space) => partitions.leadAlone({partitionId: one, space}),
}

describe('a replica', () => {
  it.each([
    ['open', true],
    ['an orphan', false],
  ])('that is %s refuses every call of another space, and keeps its documents', async (_, isListed) => {
    await restart({isListed})
    for (const space of [twin, later]) {
      for (const [name, call] of Object.entries(calls))
        await expect(call(server.partitions, space), name).rejects.toMatchObject({errorName: 'PARTITION_EXIST'})
      expect(() => server.partitions.get(one, space)).toThrow('partition_not_exist')
    }
    expect(server.partitions.ids()).toEqual(isListed ? [one] : [])
    await restart()
    expect([await idsIn(server.partition()), await copies()]).toEqual([['a'], []])
  })

  it('is deleted by a call without a space only if the metadata lists it as removed', async () => {
    await restart({isRemoved: async (space) => space === later.id})
    await expect(server.partitions.remove({partitionId: one})).rejects.toMatchObject({errorName: 'PARTITION_EXIST'})
    await restart({isRemoved: async (space, id) => space === own.id && id === one})
    await server.partitions.remove({partitionId: one})
    expect([await readdir(join(root, 'data')), await copies()]).toEqual([[], []])
  })

  it('that was never used according to the metadata is deleted only if it has no documents', async () => {
    const request = {partitionId: one, owner: own, isUnused: true}
    await server.partitions.remove(request)
    await server.partitions.remove(request)
    expect(await copies()).toEqual([1])
    await server.partitions.create(one, own)
    await server.partitions.remove(request)
    expect([await readdir(join(root, 'data')), await copies()]).toEqual([[], [1]])
  })

  it('whose files do not name its space goes into quarantine instead of being deleted', async () => {
    await restart({isListed: false})
    await rm(join(root, 'data/1/checkpoints'), {recursive: true})
    await writeFile(join(root, 'meta/1/meta.txt'), '{')
    await server.partitions.remove({partitionId: one, owner: twin})
    expect(await readdir(join(root, 'aside/1-1/data/1'))).toContain('live')
  })
})

describe('a copy in quarantine', () => {
  it('outlasts the copies and the deletion of another space, and is not restored into it', async () => {
    const directory = await retire(own)
    for (let round = 0; round < 3; round++) {
      await server.partitions.create(one, twin)
      await retire(twin)
    }
    const groups = await bySpace(testEnv.disk, await server.partitions.maintenance.quarantinedData())
    expect(groups.map((group) => group.length).sort()).toEqual([1, 2])
    await expect(server.partitions.beginAnew({partitionId: one, space: twin, directory, term: 1})).rejects.toThrow(
      'belong to another space',
    )
    await server.partitions.remove({partitionId: one, owner: twin})
    expect(await copies()).toEqual([1])
  })
})

it('a server knows the ids of its orphans and of its copies in quarantine after a restart', async () => {
  const far = (id: number, space: number): Space => ({...testSpace(id), id: spaceId(space)})
  await server.partitions.create(partitionId(7), far(7, 3))
  await server.partitions.join({partitionId: partitionId(5), space: far(5, 4), voters: [nodeId(6)], change: 1})
  expect(server.partitions.highestIds()).toEqual({node: 6, db: 1, space: 4, partition: 7})
  await server.partitions.retire({partitionId: partitionId(5), change: 1, reason: 'it moved'})
  await restart({isListed: false})
  expect(server.partitions.highestIds()).toMatchObject({space: 4, partition: 7})
})
