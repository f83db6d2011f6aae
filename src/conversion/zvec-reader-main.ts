/** The program of the process that reads one directory of zvec. It ends with its parent. */
import type {ZVecCollection} from '@zvec/zvec'
import {writeBatchMax} from '../engine/engine.js'
import type {StoredDocument} from '../entity/document.js'
import type {ZvecAnswer, ZvecRequest} from './zvec-messages.js'
import {ZvecRows} from './zvec-rows.js'

type Zvec = typeof import('@zvec/zvec')

const loading = load()
// The first request reports a failure.
loading.catch(() => {})
let opened: ZVecCollection | null = null
let reading: Iterator<StoredDocument> = [].values()

process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'))
process.on('message', async (request: ZvecRequest) => {
  const answer = await loading.then(
    (zvec) => answerTo(request, zvec),
    (thrown: unknown): ZvecAnswer => ({kind: 'unloadable', reason: reasonOf(thrown)}),
  )
  process.send?.(answer)
})

async function load(): Promise<Zvec> {
  const zvec = await import('@zvec/zvec')
  zvec.ZVecInitialize({queryThreads: 1, optimizeThreads: 1, logLevel: zvec.ZVecLogLevel.FATAL})
  return zvec
}

function answerTo(request: ZvecRequest, zvec: Zvec): ZvecAnswer {
  try {
    if (request.kind === 'first') {
      opened ??= zvec.ZVecOpen(request.directory)
      reading = documentsOf(opened, new ZvecRows(request.space))
    }
    const documents: StoredDocument[] = []
    while (documents.length < writeBatchMax) {
      const {done, value} = reading.next()
      if (done) break
      documents.push(value)
    }
    return {kind: 'documents', documents}
  } catch (thrown) {
    return {kind: 'unreadable', reason: reasonOf(thrown)}
  }
}

function* documentsOf(source: ZVecCollection, rows: ZvecRows): Generator<StoredDocument> {
  for (const row of source.iterDocsSync({outputFields: rows.columns, includeVector: true})) yield rows.document(row)
}

function reasonOf(thrown: unknown): string {
  return (thrown instanceof Error ? thrown.message : String(thrown)).split('\n', 1).join('')
}
