import {setTimeout as delay} from 'node:timers/promises'
import {expect} from 'vitest'
import type {TestCluster} from './cluster.js'
import {until} from './until.js'

interface Place {
  readonly db_name: string
  readonly space_name: string
}

/** The ids that the space does not return. */
export async function missingIn(cluster: TestCluster, place: Place, ids: readonly string[]): Promise<string[]> {
  const found = new Set<string>()
  for (let at = 0; at < ids.length; at += 200) {
    const query = {...place, document_ids: ids.slice(at, at + 200), limit: 200}
    const {body} = await cluster.request('POST', '/document/query', query)
    for (const {_id} of (body.data as {documents?: {_id: string}[]} | undefined)?.documents ?? []) found.add(_id)
  }
  return ids.filter((id) => !found.has(id))
}

/** Writes the documents `w0`, `w1`, … through all routers in turn, each once, until it is stopped. */
export class Writer {
  readonly acknowledged: string[] = []
  /** The number of the document that is being written. */
  next = 0
  #isStopped = false
  readonly #running: Promise<void>

  constructor(
    private readonly cluster: TestCluster,
    private readonly place: Place,
    fieldsOf = (number: number): object => ({v: [number, 1]}),
  ) {
    this.#running = (async () => {
      for (; !this.#isStopped; this.next++) {
        const write = {...place, documents: [{_id: `w${this.next}`, ...fieldsOf(this.next)}]}
        const router = this.next % cluster.routers.length
        const {body} = await cluster.request('POST', '/document/upsert', write, {router, quiet: true})
        if ((body.data as {total?: number} | undefined)?.total === 1) this.acknowledged.push(`w${this.next}`)
        await delay(40)
      }
    })()
  }

  /** Waits for further writes, and until the space returns every document that was acknowledged. */
  async hasLostNothing(): Promise<void> {
    const before = this.acknowledged.length
    await until('writes succeed', () => this.acknowledged.length > before + 10)
    await expect.poll(() => missingIn(this.cluster, this.place, [...this.acknowledged]), {interval: 200}).toEqual([])
  }

  stop(): Promise<void> {
    this.#isStopped = true
    return this.#running
  }
}
