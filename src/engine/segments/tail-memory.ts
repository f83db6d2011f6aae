/**
 * The shared memory for the vectors of tails. The first write to each new page costs a page fault, so a tail takes the memory of a
 * freed one if that has the same size. The garbage collector frees what no tail has taken.
 */
const sparesMax = 16
const spares: WeakRef<ArrayBufferLike>[] = []

/** It may still have the vectors of another tail. */
export function takeTailMemory(bytes: number): Uint8Array {
  const at = spares.findLastIndex((spare) => spare.deref()?.byteLength === bytes)
  const [spare] = at < 0 ? [] : spares.splice(at, 1)
  return new Uint8Array(spare?.deref() ?? new SharedArrayBuffer(bytes))
}

/** Nobody may read the memory afterwards. */
export function returnTailMemory({buffer}: Uint8Array): void {
  if (spares.push(new WeakRef(buffer)) > sparesMax) spares.shift()
}
