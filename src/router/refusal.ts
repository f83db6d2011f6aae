/**
 * An error with the kind of step in which it arose. Vearch answers the same error differently from step to step, and
 * `http/envelope.ts` has the status for each kind.
 */
import {CodedError} from '../errors/coded-error.js'

/**
 * - `invalid`: the request does not fit the schema of the space.
 * - `denied`: it reaches past what its account is confined to.
 * - `unprocessable`: partitions could not be chosen for it, or could not carry it out.
 * - `overRate`, `overloaded`: a limit of requests per second, or of memory, is reached.
 */
export type RefusalKind = 'invalid' | 'denied' | 'unprocessable' | 'failed' | 'overRate' | 'overloaded'

export class Refusal extends Error {
  override readonly name = 'Refusal'

  /** `text` replaces the error's message where Vearch sends the plain text only. */
  constructor(
    readonly kind: RefusalKind,
    readonly error: CodedError,
    text = error.message,
  ) {
    super(text, {cause: error})
  }
}

/** Runs a step, which may be asynchronous, and gives its coded errors this kind. An error that already has a kind keeps it. */
export function refusing<T>(kind: RefusalKind, step: () => T): T {
  try {
    const result = step()
    return result instanceof Promise ? (result.catch((thrown: unknown) => refuse(kind, thrown)) as T) : result
  } catch (thrown) {
    return refuse(kind, thrown)
  }
}

export function refuse(kind: RefusalKind, thrown: unknown): never {
  throw thrown instanceof CodedError ? new Refusal(kind, thrown) : thrown
}

/** An error with code 1 whose message is the plain text. */
export function overLimit(kind: 'overRate' | 'overloaded', text: string): Refusal {
  return new Refusal(kind, new CodedError('INTERNAL_ERROR', text, {retryable: true}), text)
}
