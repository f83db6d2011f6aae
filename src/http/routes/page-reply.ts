/** Writes the JSON of a long page of documents in steps, between which others are answered. */
import {stringifyJson} from '../../entity/json.js'
import type {Clock} from '../../env/clock.js'
import {threadShare} from '../../env/tasks/thread-share.js'
import {StreamedData} from '../route.js'

const stepDocuments = 200

interface PageReply {
  readonly documents: readonly unknown[]
}

export function pageReply(page: PageReply, clock: Clock): PageReply | Promise<StreamedData> {
  return page.documents.length <= stepDocuments ? page : StreamedData.of(piecesOf(page, clock))
}

async function* piecesOf({documents, ...others}: PageReply, clock: Clock): AsyncGenerator<string> {
  const end = ']}'
  yield stringifyJson({...others, documents: []}).slice(0, -end.length)
  for (let from = 0; from < documents.length; from += stepDocuments) {
    await threadShare(clock).step()
    const text = stringifyJson(documents.slice(from, from + stepDocuments)).slice(1, -1)
    yield from === 0 ? text : `,${text}`
  }
  yield end
}
