/** Tells work when to stop. Every AbortSignal is one; `env/tasks/stop.ts` has a cheaper one. */
export interface StopSignal {
  readonly aborted: boolean
  /** Why, once it is aborted. */
  readonly reason: unknown
  throwIfAborted(): void
  /** A listener is called once. */
  addEventListener(type: 'abort', listener: () => void, options?: {readonly once: true}): void
  removeEventListener(type: 'abort', listener: () => void): void
}
