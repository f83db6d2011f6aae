/**
 * `npm test` and `npm run test:deep` give the same answer twice: their seeds are fixed, and the speed of the machine
 * fails no test. `npm run soak` and the programs that are started by hand, such as `npm run chaos`, draw new seeds and
 * also check elapsed time.
 */
export const isRepeatable = process.env.REPEATABLE === '1'

/** Longer than any pause of a busy machine, so that only what hangs is noticed. */
const hangMs = 120_000

/** How long a test allows for something that the product promises to do within `promisedMs` of real time. */
export function allowedMs(promisedMs: number): number {
  return isRepeatable ? promisedMs + hangMs : promisedMs
}
