import type {NodeId} from '../entity/ids.js'
import {CodedError} from '../errors/coded-error.js'
import type {LiveView} from '../meta/live-view.js'

/**
 * Lets a read that waits for a server go on elsewhere once the lease of that server has ended. A frozen server keeps its connections
 * open, so without this the read would wait until its time is up.
 */
export class WaitingReads {
  readonly #ends = new Map<NodeId, Set<() => void>>()

  constructor(view: Pick<LiveView, 'onChange'>) {
    view.onChange((changes) => {
      for (const {parsed, type} of changes)
        if (parsed.kind === 'server' && type === 'delete') for (const end of this.#ends.get(parsed.id) ?? []) end()
    })
  }

  /** Settles as `answer` does, or rejects with CALL_RPCCLIENT_FAILED when the lease ends; `answer` is then ignored. */
  wait<T>(node: NodeId, answer: Promise<T>): Promise<T> {
    const ends = this.#ends.get(node) ?? new Set()
    this.#ends.set(node, ends)
    return new Promise((resolve, reject) => {
      const end = () =>
        reject(new CodedError('CALL_RPCCLIENT_FAILED', `the lease of node ${node} has ended`, {outcome: 'unknown'}))
      ends.add(end)
      answer.then(resolve, reject).finally(() => ends.delete(end))
    })
  }
}
