/**
 * Watches the metadata, from now on or from a revision that the store still has. There is one row for each field that a
 * change touches. The watch survives lost connections. If history was compacted meanwhile, it reports that and
 * continues.
 */
import type {Keys} from '../../../meta/keys.js'
import type {MetaReading} from '../../../meta/reading.js'
import type {MetaStore, WatchMessage} from '../../../meta/store.js'
import {type FieldChange, recordChanges} from '../../session/changes/field-change.js'
import {kindOf, type MetaKind, prefixOf} from '../../session/records/record-kinds.js'

export interface MetaEvent extends FieldChange {
  /**
   * The time when the change was observed; null for changes before the watch began, because the store does not record
   * times.
   */
  readonly at: string | null
  readonly revision: number
  /** `resumed`: intermediate changes were lost, and the rows show the difference from the last known state. */
  readonly event: 'put' | 'deleted' | 'resumed'
  readonly kind: string
  readonly key: string
}

export interface MetaWatchOptions {
  readonly keys: Keys
  /** Null for all kinds. */
  readonly kind: MetaKind | null
  readonly signal: AbortSignal
  /** The metadata just before the first revision to report; null to report only new changes. */
  readonly since: MetaReading | null
  wallMs(): number
}

type WatchedStore = Pick<MetaStore, 'watch' | 'status'>

/** Ends when the signal is aborted. The initial state is not reported. */
export async function* metaEvents(store: WatchedStore, options: MetaWatchOptions): AsyncGenerator<MetaEvent> {
  const {keys, kind} = options
  for await (const {at, event, changes} of metaChanges(store, options)) {
    for (const {key, revision, before, after} of changes) {
      const kindOfKey = kindOf(keys.parse(key))
      if (kind !== null && kindOfKey !== kind) continue
      for (const field of recordChanges(before, after)) yield {at, revision, event, kind: kindOfKey, key, ...field}
    }
  }
}

/** The changes from one message of a watch. */
export interface MetaChanges extends Pick<MetaEvent, 'at' | 'event'> {
  /** All changes up to this revision have been reported. */
  readonly revision: number
  readonly changes: readonly KeyChange[]
}

export interface KeyChange {
  readonly key: string
  readonly revision: number
  readonly before: Uint8Array | null
  readonly after: Uint8Array | null
}

/** Yields changes by key, with the previous value. Ends when the signal is aborted. */
export async function* metaChanges(store: WatchedStore, options: MetaWatchOptions): AsyncGenerator<MetaChanges> {
  const {keys, kind, signal, since, wallMs} = options
  const prefix = kind === null ? keys.all : prefixOf(kind, keys)
  const known = new Map<string, Uint8Array>()
  let isStarted = since !== null
  if (since !== null) for await (const {key, value} of since.scan(prefix)) known.set(key, value)
  const {revision: begunAt} = await store.status({signal})
  const from = since === null ? {} : {fromRevision: since.revision + 1}
  for await (const message of store.watch(prefix, {signal, ...from})) {
    const {revision} = message
    const at = revision <= begunAt ? null : new Date(wallMs()).toISOString()
    for (const {event, changes} of changesIn(message, known)) if (isStarted) yield {at, revision, event, changes}
    isStarted = true
  }
}

type EventChanges = Pick<MetaChanges, 'event' | 'changes'>

function changesIn(message: WatchMessage, known: Map<string, Uint8Array>): readonly EventChanges[] {
  const update = (key: string, after: Uint8Array | null, revision: number): KeyChange => {
    const before = known.get(key) ?? null
    if (after === null) known.delete(key)
    else known.set(key, after)
    return {key, revision, before, after}
  }
  if (message.type === 'events') {
    return message.events.map((event) =>
      event.type === 'put'
        ? {event: 'put', changes: [update(event.kv.key, event.kv.value, event.kv.modRevision)]}
        : {event: 'deleted', changes: [update(event.key, null, event.modRevision)]},
    )
  }
  const {revision, kvs} = message
  const present = new Set(kvs.map(({key}) => key))
  const gone = [...known.keys()].filter((key) => !present.has(key))
  const changes = [
    ...kvs.map(({key, value}) => update(key, value, revision)),
    ...gone.map((key) => update(key, null, revision)),
  ]
  return [{event: 'resumed', changes}]
}
