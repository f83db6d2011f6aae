/** What the conversion of a partition of the baseline costs. `upgrade check` estimates its time from these figures. */
import {binary} from '../../test/harness/cluster.js'
import {comparedBuilds} from '../builds.js'
import type {Row} from '../table.js'
import {megabytes} from './allocated-bytes.js'
import {withServers} from './bench-server.js'
import {dataSets} from './data-set.js'
import {progress, type Settings} from './settings.js'

export async function conversionSection(settings: Settings): Promise<Row[]> {
  const program = comparedBuilds().get('baseline')
  if (program === undefined) return [{what: 'conversion', figure: 'needs BENCH_BASELINE'}]
  const rows: Row[] = []
  for (const set of await dataSets(settings)) {
    progress(`${set.name}: loading the baseline`)
    await withServers(async (start) => {
      // The kind of index does not matter, because only documents are read.
      const server = await start(set, {program, type: 'FLAT'})
      await server.write(server.batches(0, set.documents))
      await server.checkpoint()
      const oldBytes = await server.bytesOnDisk()
      const seconds = await server.restart(binary)
      const each = `${Math.round((seconds * 1e6) / set.documents)} µs a document`
      const disk = `${megabytes(oldBytes)}; ${megabytes(await server.bytesOnDisk())}`
      rows.push(
        {what: `${set.name}: from the start to the first search`, figure: `${seconds.toFixed(1)} s: ${each}`},
        {what: `${set.name}: disk before; after`, figure: disk},
      )
    })
  }
  return rows
}
