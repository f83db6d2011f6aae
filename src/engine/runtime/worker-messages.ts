/** What a runtime and its workers send each other. Tuples, because they are cloned faster than objects. */
import {BrokenInvariant} from '../../errors/assert.js'
import {CodedError} from '../../errors/coded-error.js'
import {errorData, errorFrom} from '../../errors/error-data.js'

export interface WorkerStart {
  /** Chooses the scratch areas. No other running thread has this number. */
  readonly number: number
  readonly work: 'searches' | 'urgent builds' | 'builds'
  readonly kernels: WebAssembly.Module
  readonly arenas: Map<number, WebAssembly.Memory>
  /** The memory of its `Mailbox`. */
  readonly mailbox: SharedArrayBuffer
  /** One shared element that counts the orders sent, from which a busy worker sees that one waits. */
  readonly ordersSent: Int32Array
  /** One shared element that is 1 while the server gets small requests. */
  readonly hasSmallRequests: Int32Array
}

export type WorkerOrder =
  | readonly ['run', id: number, task: string, input: unknown]
  | readonly ['keep', key: number, value: unknown]
  | readonly ['forget', key: number]
  | readonly ['wake']
  | readonly ['cancel', id: number]
  | readonly ['add', arena: number, memory: WebAssembly.Memory]
  | readonly ['drop', arena: number]

export type WorkerReport =
  | readonly ['ready']
  | readonly ['wake']
  | readonly ['done', id: number, output: unknown]
  | readonly ['failed', id: number, thrown: ThrownData]

/** A structured clone of an error would lose its class and its `code`. */
export type ThrownData =
  | {readonly coded: object}
  | {readonly name: string; readonly message: string; readonly stack?: string; readonly code?: string}

export function thrownData(thrown: unknown): ThrownData {
  if (thrown instanceof CodedError) return {coded: errorData(thrown)}
  if (!(thrown instanceof Error)) return {name: 'Error', message: String(thrown)}
  const {name, message, stack = message, code} = thrown as NodeJS.ErrnoException
  return {name, message, stack, ...(code === undefined ? {} : {code})}
}

export function thrownFrom(data: ThrownData): Error {
  if ('coded' in data) return errorFrom(data.coded)
  return Object.assign(data.name === 'BrokenInvariant' ? new BrokenInvariant() : new Error(), data)
}
