/**
 * The history of one record, change by change, back to the creation of the key or to the oldest revision that has not
 * been compacted.
 *
 * A key carries the revision of its last change, and at the revision before that it still has its previous value. So
 * each change costs one read, however long the history is.
 */
import {sentence} from '../../../entity/sentence.js'
import {isError, notFound} from '../../../errors/coded-error.js'
import {type MetaReading, sourceOf} from '../../../meta/reading.js'
import type {KeyValue} from '../../../meta/store.js'
import {type FieldChange, recordChanges} from '../../session/changes/field-change.js'
import type {Listing} from '../../session/listing.js'
import {kindOf, metaKinds, prefixOf} from '../../session/records/record-kinds.js'
import {existingKey, wholeKey} from './show-meta.js'

export interface HistoryRow extends FieldChange {
  readonly revision: number
  /** The number of times that the key had been written by then. */
  readonly version: number
  readonly change: 'created' | 'changed'
}

export interface HistoryOptions {
  readonly key: string
  /** The maximum number of changes to return. */
  readonly limit: number
  readingAt(revision: number): Promise<MetaReading>
}

/** Newest first. Errors: NOT_FOUND if the key does not exist at the revision of the reading. */
export async function recordHistory(meta: MetaReading, options: HistoryOptions): Promise<Listing<HistoryRow>> {
  const {key, limit, readingAt} = options
  const hint = 'if it was deleted, use --at with a revision at which it existed'
  let current: KeyValue | null = await existingKey(meta, key, hint)
  const rows: HistoryRow[] = []
  const warnings: string[] = []
  for (let changes = 0; changes < limit && current !== null; changes++) {
    const {modRevision: revision, version}: KeyValue = current
    let before: KeyValue | null = null
    try {
      if (version !== 1) before = await (await readingAt(revision - 1)).get(key)
    } catch (thrown) {
      if (!isError(thrown, 'META_COMPACTED')) throw thrown
      warnings.push(`etcd has compacted the history before revision ${revision}; an older snapshot may contain it`)
    }
    if (version > 1 && before === null) break
    const change = version === 1 ? 'created' : 'changed'
    const fields = recordChanges(before?.value ?? null, current.value)
    const written = fields.length > 0 ? fields : [{field: '(written again)', before: null, after: null}]
    rows.push(...written.map((field) => ({revision, version, change, ...field}) as const))
    current = before
  }
  return {rows, source: sourceOf(meta), warnings, exit: 'ok'}
}

/** Returns the key of a record that is named by its kind and id, or by its key. Errors: NOT_FOUND. */
export async function keyNamed(meta: MetaReading, word: string, id: string | null): Promise<string> {
  if (id === null) return wholeKey(meta.keys, word)
  const kind = metaKinds.find((name) => name === word)
  if (kind !== undefined) {
    for await (const {key} of meta.scan(prefixOf(kind, meta.keys), {keysOnly: true})) {
      if (kindOf(meta.keys.parse(key)) === kind && key.slice(key.lastIndexOf('/') + 1) === id) return key
    }
  }
  throw notFound(
    sentence`${id} does not exist in ${word} (${sourceOf(meta)})`,
    kind === undefined ? `kinds: ${metaKinds.join(', ')}` : `vearchctl meta show ${kind}`,
  )
}
