/** The engine process's side of the channel: it holds the open engines, and runs the calls of the server on them. */
import type {Duplex} from 'node:stream'
import type {OpenEngine, VectorEngine} from '../engine/engine.js'
import type {Caller} from '../engine/read-turns.js'
import type {Clock} from '../env/clock.js'
import {FrameKind} from '../env/net/frame.js'
import {type ThreadShare, threadShare} from '../env/thread-share.js'
import {Turns} from '../env/turns.js'
import {CodedError} from '../errors/coded-error.js'
import {EngineChannel, thrownToMessage} from './channel.js'
import {type EngineArgument, type EngineMethod, type EngineRequest, engineCalls} from './engine-calls.js'

/** An upsert may have to wait for reads, and these calls must not overtake it. */
const inOrder: ReadonlySet<EngineMethod> = new Set(['upsert', 'delete', 'docids', 'close'])

export class EngineServer {
  readonly #engines = new Map<number, {readonly engine: VectorEngine; readonly turns: Turns}>()
  /** The callers of the running calls, by the id of the call. */
  readonly #callers = new Map<number, {aborted: boolean}>()
  readonly #channel: EngineChannel
  readonly #share: ThreadShare

  constructor(
    stream: Duplex,
    private readonly open: OpenEngine,
    clock: Clock,
  ) {
    this.#share = threadShare(clock)
    this.#channel = new EngineChannel(stream, (id, kind, message) => {
      if (kind === FrameKind.request) void this.#answer(id, message as EngineRequest)
      else if (kind === FrameKind.ping) this.#channel.send(id, kind, null)
      else this.#cancel(id)
    })
  }

  async #answer(id: number, request: EngineRequest): Promise<void> {
    const [, , , isLarge, isContended] = request
    if (isContended) this.#share.noteSmallRequest()
    const caller = isLarge ? {aborted: false, share: this.#share} : {aborted: false}
    this.#callers.set(id, caller)
    try {
      this.#channel.send(id, FrameKind.response, await this.#run(request, caller))
    } catch (thrown) {
      this.#channel.send(id, FrameKind.error, thrownToMessage(thrown))
    } finally {
      this.#callers.delete(id)
    }
  }

  #run([method, number, argument]: EngineRequest, caller: Caller): unknown {
    if (method === 'open') {
      const [directory, space] = argument as EngineArgument<'open'>
      return this.open(directory, space).then((engine) => void this.#engines.set(number, {engine, turns: new Turns()}))
    }
    const opened = this.#engines.get(number)
    if (opened === undefined) throw new CodedError('PARTITION_IS_CLOSED', '', {retryable: true})
    if (method === 'close') this.#engines.delete(number)
    const run = () => engineCalls[method](opened.engine, argument as never, caller)
    return inOrder.has(method) ? opened.turns.run(async () => run()) : run()
  }

  #cancel(id: number): void {
    const caller = this.#callers.get(id)
    if (caller !== undefined) caller.aborted = true
  }
}
