/** Loaded only when somebody opens the map, because the library is larger than the rest of the page. */
import {UMAP} from 'umap-js'

const neighbours = 15
const nEpochs = 300
/** The time for steps between two frames. */
const frameMs = 12

export type Places = readonly (readonly number[])[]

/** Lays vectors out in two dimensions so that near ones stay near. Calls `onPlaces` for each frame until they rest. */
export async function layOut(
  vectors: readonly (readonly number[])[],
  onPlaces: (places: Places, share: number) => void,
  signal: AbortSignal,
): Promise<void> {
  const umap = new UMAP({
    nNeighbors: Math.min(neighbours, vectors.length - 1),
    minDist: 0.15,
    nEpochs,
    random: sameRandom(),
  })
  const steps = umap.initializeFit(vectors.map((vector) => [...vector]))
  for (let step = 0; step < steps && !signal.aborted;) {
    const beganAtMs = performance.now()
    while (step < steps && performance.now() - beganAtMs < frameMs) {
      umap.step()
      step++
    }
    // The library changes the places of the last call.
    onPlaces(
      umap.getEmbedding().map((place) => [...place]),
      step / steps,
    )
    await new Promise(requestAnimationFrame)
  }
}

/** The same vectors get the same map each time. */
function sameRandom(): () => number {
  let state = 1
  return () => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fffffff
    return state / 0x80000000
  }
}
