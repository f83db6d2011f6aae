/**
 * Requests to partition servers. Each has its own timeout (`--node-timeout`), so a dead or frozen server does not delay
 * the others. An answer and a missing answer are both values, never exceptions.
 */
import type {NodeId} from '../../entity/ids.js'
import {sentence} from '../../entity/sentence.js'
import type {Env} from '../../env/env.js'
import type {Address} from '../../env/net/network.js'
import {someAtOnce} from '../../env/tasks/some-at-once.js'
import {CodedError, toCodedError} from '../../errors/coded-error.js'
import type {PsCaller, PsMethod, PsRequest, PsResponse} from '../../rpc/ps-api.js'

export interface NodeAddress extends Address {
  readonly id: NodeId
}

export type NodeAnswer<T> = {readonly node: NodeId; readonly ms: number} & (
  | {readonly answered: true; readonly value: T}
  | {readonly answered: false; readonly error: CodedError}
)

export interface NodeCallsOptions {
  readonly timeoutMs: number
  readonly signal: AbortSignal
  onAsk(question: string): void
}

/** The number of servers that are asked in parallel. */
const concurrentMax = 64

export class NodeCalls {
  constructor(
    private readonly caller: PsCaller,
    private readonly env: Pick<Env, 'clock'>,
    private readonly options: NodeCallsOptions,
  ) {}

  async ask<M extends PsMethod>(
    {id: node, host, port}: NodeAddress,
    method: M,
    request: PsRequest<M>,
  ): Promise<NodeAnswer<PsResponse<M>>> {
    const {timeoutMs, signal, onAsk} = this.options
    const {clock} = this.env
    const startedAtMs = clock.nowMs()
    const ms = () => Math.round(clock.nowMs() - startedAtMs)
    const place = {node, host, port}
    onAsk(`${method} of node ${node} at ${host}:${port}`)
    try {
      const value = await this.caller.call(place, method, request, {timeoutMs, signal})
      return {node, ms: ms(), answered: true, value}
    } catch (thrown) {
      signal.throwIfAborted()
      return {node, ms: ms(), answered: false, error: toCodedError(thrown)}
    }
  }

  /** For requests whose answer is required. Errors: the reason why there is no answer. */
  async demand<M extends PsMethod>(address: NodeAddress, method: M, request: PsRequest<M>): Promise<PsResponse<M>> {
    const answer = await this.ask(address, method, request)
    if (answer.answered) return answer.value
    const {errorName, detail} = answer.error
    if (errorName !== 'METHOD_NOT_IMPLEMENT' || detail !== method) throw answer.error
    throw new CodedError('METHOD_NOT_IMPLEMENT', `node ${address.id} does not support this (${method})`, {
      cause: answer.error,
      hint: 'it may run an older version or original Vearch: vearchctl node list -o wide',
    })
  }

  /** The answers are in the order of `nodes`. */
  askAll<M extends PsMethod>(
    nodes: readonly NodeAddress[],
    method: M,
    request: (node: NodeId) => PsRequest<M>,
  ): Promise<NodeAnswer<PsResponse<M>>[]> {
    return someAtOnce(nodes, concurrentMax, (node) => this.ask(node, method, request(node.id)))
  }
}

export function unknownNode(id: number): CodedError {
  return new CodedError('PARTITION_SERVER_NOT_EXIST', sentence`node ${id} does not exist`, {
    hint: 'vearchctl node list',
  })
}
