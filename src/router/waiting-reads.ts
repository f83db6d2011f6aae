import type {NodeId} from '../entity/ids.js'
import {InFlight} from '../env/tasks/in-flight.js'
import {CodedError} from '../errors/coded-error.js'
import type {LiveView} from '../meta/live-view.js'

/**
 * Lets a read that waits for a server go on elsewhere once the lease of that server has ended. A frozen server keeps its connections
 * open, so without this the read would wait until its time is up.
 */
export class WaitingReads {
  readonly #reads = new InFlight<{readonly node: NodeId; end(): void}>()
  #lastId = 0

  constructor(view: Pick<LiveView, 'onChange'>) {
    view.onChange((changes) => {
      for (const {parsed, type} of changes) {
        if (parsed.kind !== 'server' || type !== 'delete') continue
        for (const {node, end} of this.#reads.values()) if (node === parsed.id) end()
      }
    })
  }

  /** Settles as `answer` does, or rejects with CALL_RPCCLIENT_FAILED when the lease ends; `answer` is then ignored. */
  wait<T>(node: NodeId, answer: Promise<T>): Promise<T> {
    const id = ++this.#lastId
    return new Promise((resolve, reject) => {
      const end = () =>
        reject(new CodedError('CALL_RPCCLIENT_FAILED', `the lease of node ${node} has ended`, {outcome: 'unknown'}))
      this.#reads.add(id, {node, end})
      answer.then(resolve, reject).finally(() => this.#reads.take(id))
    })
  }
}
