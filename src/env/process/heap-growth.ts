import {setFlagsFromString} from 'node:v8'

/**
 * Lets the heap grow to three times its live size before a full garbage collection. A server's heap is small, and V8 counts the
 * buffers of requests towards its limit, so under upserts it would otherwise be collected several times a second.
 */
export function collectHeapRarely(): void {
  setFlagsFromString('--heap-growing-percent=200')
}
