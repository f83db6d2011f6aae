import type {Account} from '../entity/account.js'
import type {RequestContext, RequestNotes} from '../entity/request.js'
import type {StopSignal} from '../entity/stop-signal.js'
import type {Deadline} from './deadline.js'

/** The context of a request that came over HTTP. */
export class HttpContext implements RequestContext {
  /** A function of its own, because some callers take it out of the context. */
  readonly remainingMs = (): number => this.deadline.remainingMs()

  constructor(
    readonly requestId: string,
    private readonly deadline: Deadline,
    readonly account: Account | null,
    readonly notes: RequestNotes | null = null,
  ) {}

  get user(): string | null {
    return this.account?.name ?? null
  }

  get signal(): AbortSignal {
    return this.deadline.platformSignal
  }

  get stop(): StopSignal {
    return this.deadline
  }
}
