/**
 * Creates collections with many indexes in a process of their own. zvec creates a collection on the calling thread, in a
 * time that grows with the square of the number of scalar indexes: 10 take 0.1 s, 50 take 1.4 s, and 100 take 8 s.
 * Opening one takes a few milliseconds for each.
 */

import {execFile} from 'node:child_process'
import {existsSync} from 'node:fs'
import {rename, rm} from 'node:fs/promises'
import {createRequire} from 'node:module'
import {availableParallelism, constants, setPriority} from 'node:os'
import type {Space} from '../entity/space.js'
import {childEnvironment} from '../env/child-environment.js'
import {Pool} from '../env/pool.js'
import {CodedError} from '../errors/coded-error.js'
import {columnsOf} from './columns.js'
import {indexedScalars} from './space-indexes.js'
import {schemaOptions} from './zvec-schema.js'

const script = `
const {ZVecCollectionSchema, ZVecCreateAndOpen} = require(process.argv[1])
const schema = JSON.parse(require('node:fs').readFileSync(0, 'utf8'))
ZVecCreateAndOpen(process.argv[2], new ZVecCollectionSchema(schema)).closeSync()
`

/** Collections with this many indexes are created in this process, because another one takes longer to start. */
const indexesHereMax = 8
const timeoutMs = 300_000
/** Larger than the number of partitions of a server. */
const waitingMax = 10_000

const creations = new Pool('creations of partitions', {
  running: Math.max(1, Math.floor(availableParallelism() / 2)),
  waiting: waitingMax,
})

/** Creates the collection if its indexes would hold this process up, and if it does not exist yet. */
export async function createElsewhere(directory: string, space: Space): Promise<void> {
  if (indexedScalars(space).size <= indexesHereMax || existsSync(directory)) return
  const unfinished = `${directory}.new`
  await rm(unfinished, {recursive: true, force: true})
  await creations.run(() => create(unfinished, JSON.stringify(schemaOptions(space, columnsOf(space)))))
  await rename(unfinished, directory)
}

function create(directory: string, schema: string): Promise<void> {
  const zvec = createRequire(import.meta.url).resolve('@zvec/zvec')
  return new Promise((resolve, reject) => {
    const child = execFile(
      process.execPath,
      ['-e', script, zvec, directory],
      {timeout: timeoutMs, env: childEnvironment()},
      (error, _, stderr) => {
        if (error === null) return resolve()
        const message = stderr.split('\n').find((line) => /Error: /.test(line)) ?? error.message
        reject(new CodedError('INTERNAL_ERROR', `the engine could not create ${directory}: ${message.trim()}`))
      },
    )
    try {
      if (child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_BELOW_NORMAL)
    } catch {
      // the sandbox forbids it, or the process has ended already
    }
    child.stdin?.end(schema)
  })
}
