/**
 * An error with its HTTP status. Vearch gives the same error different statuses in different places, so the status is
 * chosen where the error is handled.
 */
import {CodedError} from '../errors/coded-error.js'

export class Refusal extends Error {
  override readonly name = 'Refusal'

  /** `text` replaces the error's message where Vearch sends the plain text only. */
  constructor(
    readonly status: number,
    readonly error: CodedError,
    text = error.message,
  ) {
    super(text, {cause: error})
  }
}

/** Runs a step, which may be asynchronous, and gives its coded errors this status. An error that already has a status keeps it. */
export function withStatus<T>(status: number, step: () => T): T {
  const refuse = (thrown: unknown): never => {
    throw thrown instanceof CodedError ? new Refusal(status, thrown) : thrown
  }
  try {
    const result = step()
    return result instanceof Promise ? (result.catch(refuse) as T) : result
  } catch (thrown) {
    return refuse(thrown)
  }
}

/** An error with code 1 whose message is the plain text. Vearch gives it the status 500, which does not say that waiting helps. */
export function overLimit(status: 429 | 503, text: string): Refusal {
  return new Refusal(status, new CodedError('INTERNAL_ERROR', text, {retryable: true}), text)
}
