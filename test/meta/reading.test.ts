import {expect, test} from 'vitest'
import {Keys} from '../../src/meta/keys.js'
import {type ReadStore, StoreReading} from '../../src/meta/reading.js'

test('concurrent first reads of a reading see one revision', async () => {
  let current = 4
  const at = (key: string, revision = ++current) => {
    const kv = {key, value: new Uint8Array(), createRevision: 1, modRevision: revision, version: 1, lease: null}
    return {kv, kvs: [kv], revision}
  }
  const store: ReadStore = {
    read: async (key, {revision}) => at(key, revision),
    async *pages(prefix, {revision}) {
      yield at(prefix, revision)
    },
  }
  const {signal} = new AbortController()
  const reading = new StoreReading(store, {keys: new Keys('c'), place: 'test', signal, revision: null})
  const scanned = reading.scan('c').next()
  const read = await Promise.all([reading.get('a'), reading.get('b'), scanned.then(({value}) => value)])
  expect(read.map((kv) => kv?.modRevision)).toEqual(Array(3).fill(reading.revision))
})
