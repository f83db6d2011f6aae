import {execFile} from 'node:child_process'
import {createRequire} from 'node:module'
import {childEnvironment} from '../env/child-environment.js'

/**
 * The script opens an engine, counts its documents and reads them. It runs in a separate process, because zvec may
 * crash on a directory whose writer was killed. It reads all documents, because only that reveals a wrong count.
 */
const script = `
const {ZVecOpen} = require(process.argv[1])
const engine = ZVecOpen(process.argv[2])
let walked = 0
for (const row of engine.iterDocsSync({outputFields: [], includeVector: false})) walked += row.id === '' ? 0 : 1
const {docCount} = engine.stats
engine.closeSync()
if (walked !== docCount) throw new Error('the engine data is damaged: ' + docCount + ' documents expected, ' + walked + ' found')
`

/** A process that takes longer has hung. */
const timeoutMs = 120_000

/**
 * Returns the fault of the engine in the directory, or null if it opens and can be read. The engine must not be open
 * elsewhere.
 */
export function probeEngine(directory: string): Promise<string | null> {
  const zvec = createRequire(import.meta.url).resolve('@zvec/zvec')
  return new Promise((resolve) => {
    execFile(
      process.execPath,
      ['-e', script, zvec, directory],
      {timeout: timeoutMs, env: childEnvironment()},
      (error, _out, stderr) => {
        if (error === null) return resolve(null)
        const crashed =
          typeof error.signal === 'string' ? `the engine crashed while opening the data (${error.signal})` : undefined
        const message = stderr.split('\n').find((line) => /Error: /.test(line))
        resolve(crashed ?? message?.trim() ?? error.message)
      },
    )
  })
}
