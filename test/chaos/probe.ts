import {holdsWithin} from '../harness/until.js'
import type {ChaosCluster} from './cluster.js'
import {at, documentOf} from './space.js'

/** An era that no client searches. */
const probeEra = -1
/** Enough documents for every partition to have some. */
const documents = Array.from({length: 48}, (_, number) => documentOf(`probe-${number}`, probeEra, number))

/** Whether every partition acknowledges a write within that time, through any router. */
export async function takesWrites(cluster: ChaosCluster, timeoutMs: number): Promise<boolean> {
  let turn = 0
  const isWritten = async () => {
    const router = cluster.routers[turn++ % cluster.routers.length]?.place ?? ''
    const {body} = await cluster.ask(router, 'POST', '/document/upsert?timeout=1000', {...at, documents}, 2_000)
    return Object(body.data).total === documents.length
  }
  return holdsWithin(isWritten, timeoutMs).catch(() => false)
}

/** Writes through every router again and again, and tracks the documents that one of them has never acknowledged. */
export class WriteProbe {
  readonly #unwritten: Map<string, typeof documents>

  constructor(private readonly cluster: ChaosCluster) {
    this.#unwritten = new Map(cluster.routers.map(({place}) => [place, documents]))
  }

  /** The routers that have such documents. */
  get failingRouters(): string[] {
    return [...this.#unwritten].flatMap(([router, left]) => (left.length > 0 ? [router] : []))
  }

  async write(): Promise<void> {
    const through = async ([router, left]: [string, typeof documents]) => {
      const {body} = await this.cluster.ask(router, 'POST', '/document/upsert?timeout=2000', {...at, documents}, 3_000)
      const {document_ids: items = []} = Object(body.data) as {document_ids?: readonly {_id: string; code?: number}[]}
      const written = new Set(items.flatMap(({_id, code}) => (code === undefined ? [_id] : [])))
      this.#unwritten.set(
        router,
        left.filter(({_id}) => !written.has(_id)),
      )
    }
    await Promise.all([...this.#unwritten].map(through))
  }
}
