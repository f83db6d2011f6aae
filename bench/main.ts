/**
 * `npm run bench` measures what the project promises about speed. `npm run bench -- search upsert` runs only the named
 * benchmarks.
 *
 * Where two things can be compared, the figures are ratios within one run, because machines differ and may have other
 * load.
 */
import {parseArgs} from 'node:util'
import {atRest} from './at-rest.js'
import {cliBench} from './cli.js'
import {coldStart} from './cold-start.js'
import {dimensionsBench} from './dimensions.js'
import {groupCommit} from './group-commit.js'
import {indexTypesBench} from './index-types.js'
import {metadataBench} from './metadata.js'
import {peerNames, peersBench} from './peers.js'
import {processesBench} from './processes.js'
import {replicationBench} from './replication.js'
import {searchBench} from './search.js'
import {searchCostBench} from './search-cost.js'
import {startBench} from './start.js'
import {print, type Row} from './table.js'
import {tracingBench} from './tracing.js'
import {upsertBench} from './upsert.js'

const {values: addresses, positionals: chosen} = parseArgs({
  allowPositionals: true,
  options: Object.fromEntries(peerNames.map((name) => [name, {type: 'string' as const}])),
})
const benches: Readonly<Record<string, () => Promise<Row[]>>> = {
  upsert: upsertBench,
  search: searchBench,
  'search-cost': searchCostBench,
  dimensions: dimensionsBench,
  'index-types': indexTypesBench,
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
  tracing: tracingBench,
  processes: processesBench,
  peers: () => peersBench(addresses),
}

const named = {...benches, ...parts}
const unknown = chosen.filter((name) => !(name in named))
if (unknown.length > 0) {
  process.stderr.write(`no benchmark called ${unknown.join(', ')}; there are ${Object.keys(named).join(', ')}\n`)
  process.exit(2)
}
for (const [name, run] of Object.entries(chosen.length === 0 ? benches : named)) {
  if (chosen.length === 0 || chosen.includes(name)) print(name, await run())
}
