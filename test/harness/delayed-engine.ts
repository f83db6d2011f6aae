/** Makes an engine behave like one in another process: calls take time before and after their effect, and its status is a copy. */
import type {ReplicaEngine, VectorEngine} from '../../src/engine/engine.js'
import {Turns} from '../../src/env/turns.js'

/** `travel` resolves when a call or its answer has arrived. */
export function delayedEngine(engine: VectorEngine, travel: () => Promise<unknown>): ReplicaEngine {
  const turns = new Turns()
  let status = engine.status()
  let [changes, seenChanges] = [0, 0]
  const call = async <T>(work: () => T | Promise<T>): Promise<T> => {
    const {result} = await turns.run(async () => {
      await travel()
      return {result: work()}
    })
    return Promise.resolve(result).finally(travel)
  }
  const change = <T>(work: () => T | Promise<T>): Promise<T> => {
    changes++
    return call(work).finally(() => changes++)
  }
  const refreshStatus = async () => {
    const asked = changes
    if (asked === seenChanges) return
    const answer = await call(() => engine.status())
    if (asked > seenChanges) [status, seenChanges] = [answer, asked]
  }
  return {
    get isStatusStale() {
      return changes !== seenChanges
    },
    status: () => status,
    refreshStatus,
    upsert: (documents) => change(() => engine.upsert(documents)),
    delete: (ids) => change(() => engine.delete(ids)),
    docids: (ids) => call(() => engine.docids(ids)),
    fetch: (ids, projection) => call(() => engine.fetch(ids, projection)),
    query: (query) => call(() => engine.query(query)),
    page: (query) => call(() => engine.page(query)),
    search: (search) => call(() => engine.search(search)),
    searchText: (search) => call(() => engine.searchText(search)),
    scan: (...range) => call(() => engine.scan(...range)),
    buildIndex: (options) => change(() => engine.buildIndex(options)).then(refreshStatus),
    changeIndexes: (space, indexes) => change(() => engine.changeIndexes(space, indexes)),
    checkpoint: (directory) => change(() => engine.checkpoint(directory)),
    close: () => call(() => engine.close()),
  }
}
