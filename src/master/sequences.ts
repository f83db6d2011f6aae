/**
 * Ids that are allocated in the transaction that uses them. If the transaction fails, no id is lost; if it succeeds, no other
 * writer has the same ids. They begin above every id that a record or a server holds, even if the sequence is behind.
 */
import type {HighestIds} from '../meta/highest-ids.js'
import type {SequenceName} from '../meta/keys.js'
import {absent, unchanged} from '../meta/repository.js'
import {requireLastId} from '../meta/sequence.js'
import type {CallOptions, Compare, Operation} from '../meta/store.js'
import {idsOnServers, idsTimeoutMs, type ServerIds} from '../rpc/ids-on-servers.js'
import {type Call, type Dependencies, whenServersSeen} from './dependencies.js'
import {callServer} from './servers/partition-servers.js'

export interface NextIds {
  /** The first of `count` consecutive ids. */
  readonly first: number
  readonly compare: readonly Compare[]
  readonly put: Operation
}

/** Asks all live servers which ids they hold. */
export async function askServers(dependencies: Dependencies, call: Call): Promise<ServerIds> {
  return idsOnServers(await whenServersSeen(dependencies, call), (server, method, request) =>
    callServer(dependencies, server, method, request, call, idsTimeoutMs),
  )
}

/**
 * `held` is from `askServers`. Resolves when the view has the last change of the sequence. Errors: DATA_CORRUPT if the
 * sequence is not a number.
 */
export async function nextIds(
  {repository, view}: Dependencies,
  sequence: SequenceName,
  {count, held}: {readonly count: number; readonly held: HighestIds},
  options: CallOptions,
): Promise<NextIds> {
  const key = repository.keys.sequence(sequence)
  const kv = await repository.store.get(key, options)
  const stored = requireLastId(key, kv)
  await view.whenAtLeast(kv?.modRevision ?? 0, options.signal)
  const last = Math.max(stored, view.highestIds[sequence], held[sequence])
  return {
    first: last + 1,
    compare: [kv === null ? absent(key) : unchanged(kv)],
    put: {type: 'put', key, value: String(last + count)},
  }
}
