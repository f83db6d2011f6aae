/**
 * `npm run bench` measures what the project promises about speed. `npm run bench -- engine upsert` runs only the named
 * benchmarks, and `npm run bench -- engine:search` one section.
 *
 * Where two things can be compared, the figures are ratios within one run, because machines differ and may have other
 * load.
 */
import {parseArgs} from 'node:util'
import {lowerThreadPriority, v8Threads} from '../src/env/process/threads.js'
import {shortenGcPauses} from '../src/env/process/v8-settings.js'
import {atRest} from './at-rest.js'
import {cliBench} from './cli.js'
import {coldStart} from './cold-start.js'
import {dimensionsBench} from './dimensions.js'
import {engineSections} from './engine/engine-sections.js'
import {engineFlags, settingsOf} from './engine/settings.js'
import {groupCommit} from './group-commit.js'
import {librariesBench} from './libraries.js'
import {metadataBench} from './metadata.js'
import {peerFlags, peersBench} from './peers.js'
import {replicationBench} from './replication.js'
import {searchCostBench} from './search-cost.js'
import {startBench} from './start.js'
import {print, type Row} from './table.js'
import {textBench} from './text/text.js'
import {tracingBench} from './tracing.js'
import {upsertBench} from './upsert.js'

const {values: flags, positionals: chosen} = parseArgs({
  allowPositionals: true,
  options: {...engineFlags, ...peerFlags},
})
const benches: Readonly<Record<string, () => Promise<Row[]>>> = {
  ...engineSections(flags),
  upsert: upsertBench,
  'search-cost': searchCostBench,
  dimensions: dimensionsBench,
  metadata: metadataBench,
  start: startBench,
  replication: replicationBench,
  cli: cliBench,
}
/** Parts of the benchmarks above, which run alone only if they are named. */
const parts: typeof benches = {
  'group-commit': groupCommit,
  'at-rest': atRest,
  'cold-start': coldStart,
  libraries: librariesBench,
  tracing: tracingBench,
  text: () => textBench(settingsOf(flags)),
  peers: () => peersBench(settingsOf(flags), flags),
}

const named = {...benches, ...parts}
const isCalled = (name: string, word: string) => name === word || name.startsWith(`${word}:`)
const unknown = chosen.filter((word) => !Object.keys(named).some((name) => isCalled(name, word)))
if (unknown.length > 0) {
  process.stderr.write(`no benchmark called ${unknown.join(', ')}; there are ${Object.keys(named).join(', ')}\n`)
  process.exit(2)
}
// The compiler of this process would take cores from the servers that it measures.
for (const thread of v8Threads()) lowerThreadPriority(thread)
// Its garbage collections count as latency of those servers.
shortenGcPauses()
for (const [name, run] of Object.entries(chosen.length === 0 ? benches : named)) {
  if (chosen.length === 0 || chosen.some((word) => isCalled(name, word))) print(name, await run())
}
