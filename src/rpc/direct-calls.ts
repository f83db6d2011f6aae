/**
 * Calls the partition servers of this process directly, and all others over the network.
 *
 * A direct call has the deadline, the cancellation and the errors of one over the network. Requests and answers are not
 * copied, so neither side changes what it gave or got.
 */
import type {Env} from '../env/env.js'
import type {NodePlace} from '../env/net/introduction.js'
import {CallContext, reportHandlerFailure} from './call-context.js'
import {canceled} from './link.js'
import type {PsCaller, PsCallOptions, PsHandlers, PsMethod, PsRequest, PsResponse} from './ps-api.js'

export interface OwnServer extends NodePlace {
  readonly handlers: PsHandlers
}

export class DirectCalls implements PsCaller {
  /** The servers of this process. `host` is the address under which the metadata has each. */
  readonly servers: OwnServer[] = []

  constructor(
    private readonly env: Pick<Env, 'clock' | 'log'>,
    private readonly network: PsCaller,
  ) {}

  call<M extends PsMethod>(
    address: NodePlace,
    method: M,
    request: PsRequest<M>,
    options: PsCallOptions,
  ): Promise<PsResponse<M>> {
    const server = this.servers.find(({port}) => port === address.port)
    const isMeant = server?.host === address.host && (address.node ?? server.node) === server.node
    if (!isMeant) return this.network.call(address, method, request, options)
    return this.#ask(server, method, request, options)
  }

  async #ask<M extends PsMethod>(
    {handlers}: OwnServer,
    method: M,
    request: PsRequest<M>,
    {timeoutMs, signal}: PsCallOptions,
  ): Promise<PsResponse<M>> {
    if (signal?.aborted) throw canceled(method, 'rejected', signal.reason)
    const context = new CallContext(this.env.clock, timeoutMs)
    const abandon = () => context.cancel()
    signal?.addEventListener('abort', abandon, {once: true})
    try {
      return await handlers[method](request, context)
    } catch (thrown) {
      throw reportHandlerFailure(this.env.log, thrown)
    } finally {
      context.finish()
      signal?.removeEventListener('abort', abandon)
    }
  }
}
