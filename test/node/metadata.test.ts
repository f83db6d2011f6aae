import {afterEach, beforeEach, expect, test, vi} from 'vitest'
import {Keys} from '../../src/meta/keys.js'
import {putRecord} from '../../src/meta/repository.js'
import {requireOwnCluster} from '../../src/node/metadata.js'
import {startEmbedded, type TestStore} from '../harness/embedded-store.js'

let embedded: TestStore
beforeEach(async () => {
  embedded = await startEmbedded()
})
afterEach(() => embedded.stop())

const write = (...keys: string[]) => embedded.store.transact({compare: [], then: keys.map((key) => putRecord(key, 1))})
const startAs = (name: string) => requireOwnCluster(embedded.store, new Keys(name), new AbortController().signal)

test.each(['test', '/test'])('a master of %s starts while other nodes write the first records', async (name) => {
  const range = embedded.store.range.bind(embedded.store)
  const read = vi.spyOn(embedded.store, 'range').mockImplementation(async (prefix, options) => {
    await write('/test/id/node', '/test/user/root')
    return range(prefix, options)
  })
  await expect(startAs(name)).resolves.toBeUndefined()
  expect(read).toHaveBeenCalledOnce()
})

test('a new master starts although a server with a mistyped cluster name was first', async () => {
  await write('/tset/id/node')
  await expect(startAs('test')).resolves.toBeUndefined()
})

test('a master with a changed name is refused although a server with that name was first', async () => {
  await write('/test/user/root', '/other/id/node')
  await expect(startAs('other')).rejects.toThrow('belongs to cluster test, but the configuration is for cluster other')
  await expect(startAs('test')).resolves.toBeUndefined()
})
