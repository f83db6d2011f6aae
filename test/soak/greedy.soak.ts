/** The load of `test/e2e/greedy.deep.test.ts` for GREEDY_MINUTES, by default ten. Prints how long the polite client waited. */
import {expect, test} from 'vitest'
import {faultsOf, mixedLoad} from '../harness/mixed-load.js'

const busyMs = Number(process.env.GREEDY_MINUTES ?? 10) * 60_000

test(
  'a polite client gets every answer beside ten greedy ones, for a long time',
  async () => {
    const load = await mixedLoad({quietMs: 30_000, busyMs, restMs: 90_000})
    const waited = (client: typeof load.busy) =>
      [0.5, 0.99, 1].map((share) => `${client.quantileMs(share).toFixed(1)} ms`).join(', ')
    process.stderr.write(`p50, p99 and most: alone ${waited(load.quiet)}; beside greedy clients ${waited(load.busy)}\n`)
    process.stderr.write(
      `p99: ${(load.busy.quantileMs(0.99) / load.quiet.quantileMs(0.99)).toFixed(2)} times that at rest\n`,
    )
    process.stderr.write(`${[...load.answers].map(([answer, times]) => `${times} × ${answer}`).join('\n')}\n`)
    process.stderr.write(`memory at the start, after the load, and without the space:\n${load.memory.join('\n')}\n`)
    expect(faultsOf(load)).toEqual([])
  },
  busyMs + 600_000,
)
