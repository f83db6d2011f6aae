import {setMaxListeners} from 'node:events'

/** Stops waiting for work that cannot be cancelled: rejects with the reason of the signal, while the work goes on. */
export function orAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return work
  // Many calls may share a signal, and Node would report their listeners as a leak.
  setMaxListeners(0, signal)
  return new Promise((resolve, reject) => {
    const abandon = () => reject(signal.reason)
    if (signal.aborted) abandon()
    signal.addEventListener('abort', abandon)
    work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abandon))
  })
}
