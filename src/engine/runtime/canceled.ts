import {CodedError} from '../../errors/coded-error.js'
import type {Caller} from '../read-turns.js'

export function workCanceled(): CodedError {
  return new CodedError('CANCELED', 'nobody waits for the work of the engine any more')
}

/** Errors: CANCELED. */
export function throwIfGone(caller: Caller | null | undefined): void {
  if (caller?.aborted) throw workCanceled()
}
