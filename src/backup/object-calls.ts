import type {Env} from '../env/env.js'

export interface StoreEnv extends Pick<Env, 'disk' | 'clock' | 'random'> {
  /** Ends the calls to a bucket that have none of their own. */
  readonly signal?: AbortSignal
}

/**
 * Errors of all calls: SERVICE_UNAVAILABLE, retryable, if the storage does not answer; PARAM_ERROR if it refuses, or if
 * its answer is not understood.
 */
export interface ObjectStore {
  /** Names the storage for people, without credentials. */
  readonly place: string
  /** Returns the content, or null if there is no such object. */
  read(key: string, signal?: AbortSignal): Promise<Uint8Array | null>
  /** Returns these bytes of an object that has them, or null if there is no such object. For objects of any size. */
  readPart(key: string, from: number, bytes: number, signal?: AbortSignal): Promise<Uint8Array | null>
  /** Replaces an object that exists. Durable on return. `sha256` is that of the content, if it is known. */
  write(key: string, content: Uint8Array, signal?: AbortSignal, sha256?: string): Promise<void>
  /** Whether the object is there, with this content. */
  holds(key: string, content: Uint8Array, signal?: AbortSignal): Promise<boolean>
  /** Returns the size in bytes, or null if there is no such object. */
  size(key: string, signal?: AbortSignal): Promise<number | null>
  /** Returns the sorted keys of all objects whose key begins with `prefix`, which ends with `/`. */
  keys(prefix: string, signal?: AbortSignal): Promise<string[]>
  /** Returns the sorted names directly below `prefix`, which is empty or ends with `/`. */
  names(prefix: string, signal?: AbortSignal): Promise<string[]>
  /** Succeeds if there is no such object. */
  remove(key: string, signal?: AbortSignal): Promise<void>
  /** For a storage with folders, whose `names` include the empty ones. Does nothing if an object is below `prefix`. */
  removeEmpty?(prefix: string): Promise<void>
}
