/** Starts a long-running command in a process of its own, and waits until that process reports that it is ready. */

import {isObject, parseJson, stringifyJson} from '../../../entity/json.js'
import {sentence} from '../../../entity/sentence.js'
import type {Env} from '../../../env/env.js'
import {type OnProgress, startDetached, tellStarter} from '../../../env/process/detached.js'
import {CodedError, toCodedError} from '../../../errors/coded-error.js'
import {errorData, errorFrom} from '../../../errors/error-data.js'

export interface DetachRequest {
  /** The words of the command line that starts it in the foreground. */
  readonly words: readonly string[]
  /** The file for the process's output. */
  readonly output: string | null
  readonly waitMs: number
  readonly onProgress?: OnProgress
  /** Default values of environment variables; those of this process take precedence. */
  readonly defaults?: NodeJS.ProcessEnv
}

/**
 * Errors: those of the start; NOT_YET if it takes longer than `waitMs`, or CANCELED. The process then continues to start.
 */
export async function startInBackground<Ready>(
  {clock}: Pick<Env, 'clock'>,
  {words, output, waitMs, onProgress, defaults}: DetachRequest,
  interrupt: AbortSignal,
): Promise<Ready> {
  const {pid, word: message, leave} = startDetached(words, output, onProgress, defaults)
  const settled = new AbortController()
  const timeout = clock.sleep(waitMs, AbortSignal.any([interrupt, settled.signal])).catch(() => {})
  try {
    const received = await Promise.race([message, timeout.then(() => 'late' as const)])
    if (received !== 'late') return readyIn(received, pid, output) as Ready
    const [outcome, hint] = ['unknown', `see ${output ?? 'its log'} for the progress`] as const
    if (interrupt.aborted)
      throw new CodedError('CANCELED', `interrupted, but process ${pid} is still starting`, {outcome, hint})
    const detail = `process ${pid} is not ready after ${waitMs} ms, but still starting`
    throw new CodedError('NOT_YET', detail, {outcome, hint: `${hint}, or wait longer with --wait`})
  } finally {
    settled.abort()
    leave()
  }
}

export function tellReady(environment: NodeJS.ProcessEnv, ready: unknown): void {
  tellStarter(environment, JSON.stringify({ready}))
}

export function tellFailure(environment: NodeJS.ProcessEnv, thrown: unknown): void {
  tellStarter(environment, stringifyJson({error: errorData(toCodedError(thrown))}))
}

/** Errors: that which the process reported; INTERNAL_ERROR if it ended without a message. */
export function readyIn(received: string | null, pid: number, output: string | null): unknown {
  const message = received === null ? null : parseJson(received)
  if (isObject(message) && isObject(message.ready)) return message.ready
  if (isObject(message) && isObject(message.error)) throw errorFrom(message.error)
  throw new CodedError('INTERNAL_ERROR', sentence`process ${pid} exited before it was ready`, {
    hint:
      output === null ? sentence`start it without --detach to see the reason` : sentence`see ${output} for the reason`,
  })
}
