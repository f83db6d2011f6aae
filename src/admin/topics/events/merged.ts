/**
 * Merges several streams in the order in which their items arrive. When one stream ends, the others are ended too; if
 * one of them fails then, the merged stream fails, so that a failure before its first item is not lost. A stream is
 * asked for its next item only after its last one was taken, so nothing accumulates here.
 */
export async function* merged<T>(
  signal: AbortSignal,
  streams: (signal: AbortSignal) => readonly AsyncGenerator<T>[],
): AsyncGenerator<T> {
  const ending = new AbortController()
  const next = (stream: AsyncGenerator<T>) => stream.next().then((result) => ({stream, result}))
  const pending = new Map<AsyncGenerator<T>, ReturnType<typeof next>>()
  for (const stream of streams(AbortSignal.any([signal, ending.signal]))) pending.set(stream, next(stream))
  try {
    while (pending.size > 0) {
      const {stream, result} = await Promise.race(pending.values())
      if (result.done === true) {
        pending.delete(stream)
        ending.abort()
        continue
      }
      pending.set(stream, next(stream))
      yield result.value
    }
  } finally {
    ending.abort()
    await Promise.allSettled(pending.values())
  }
}
