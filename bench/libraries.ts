/** What commands save by their own code for the usual case, where a library does the same: its time to load, or to work. */
import {execFileSync} from 'node:child_process'
import Table from 'cli-table3'
import {packageRoot} from '../src/env/process/package-root.js'
import {bigTable} from './big-table.js'
import {median, type Row} from './table.js'

const runs = 7
const tableRows = 2_000

const pairs = [
  ['parse a command line', '@oclif/core', './dist/src/cli/parameters/usual-line.js'],
  ['read from etcd', 'etcd3', './dist/src/meta/etcd-reader/etcd-reader.js'],
  ['ask a master', 'undici', './dist/src/env/net/node-http.js'],
] as const

export async function librariesBench(): Promise<Row[]> {
  const loads = pairs.map(([job, library, own]) => {
    const rounds = Array.from({length: runs}, () => [loadMs(library), loadMs(own)] as const)
    const [libraryMs, ownMs] = [median(rounds.map(([ms]) => ms)), median(rounds.map(([, ms]) => ms))]
    return {
      what: `${job}: load ${library}; the other way`,
      figure: `${Math.round(libraryMs)} ms; ${Math.round(ownMs)} ms`,
    }
  })
  return [
    ...loads,
    {what: `cli-table3: a table of 2,000 rows`, figure: `${Math.round(tableMs())} ms`},
    await bigTable(),
  ]
}

/** In a new process. */
function loadMs(module: string): number {
  const program = `const at = performance.now(); await import('${module}'); console.log(performance.now() - at)`
  return Number(execFileSync(process.execPath, ['--input-type=module', '-e', program], {cwd: packageRoot}))
}

function tableMs(): number {
  const startedAt = performance.now()
  const table = new Table()
  for (let id = 0; id < tableRows; id++) table.push([id, `space-${id}`, `${id},${id + 1}`])
  table.toString()
  return performance.now() - startedAt
}
