/** Every change of the metadata with its time, from which an earlier state can be put back. */
import type {Operation, WatchEvent} from '../../src/meta/store.js'
import {keyOf} from './etcd.js'

export class MetaHistory {
  readonly #changes: {readonly atMs: number; readonly event: WatchEvent}[] = []
  /** Keys under a lease show who is alive, and their holders would write them again at once. So they stay as they are. */
  readonly #leased = new Set<string>()

  note(atMs: number, event: WatchEvent): void {
    if (event.type === 'put' && event.kv.lease !== null) this.#leased.add(event.kv.key)
    if (!this.#leased.has(keyOf(event))) this.#changes.push({atMs, event})
  }

  /** The operations that undo all changes after this time. */
  undoingSince(sinceMs: number): Operation[] {
    const then = new Map<string, WatchEvent>()
    const changed = new Set<string>()
    for (const {atMs, event} of this.#changes) {
      if (atMs <= sinceMs) then.set(keyOf(event), event)
      else changed.add(keyOf(event))
    }
    return [...changed].map((key) => {
      const event = then.get(key)
      return event?.type === 'put' ? {type: 'put', key, value: event.kv.value} : {type: 'delete', key}
    })
  }
}
