/** Writes the JSON of a long page of documents or hits in steps, between which others are answered. */
import {stringifyJson} from '../../entity/json.js'
import type {Clock} from '../../env/clock.js'
import {fitsOneStep, jsonInSteps} from '../../router/answer-steps.js'
import {StreamedData} from '../route.js'

interface PageReply {
  readonly documents: readonly unknown[]
}

export function pageReply(page: PageReply, clock: Clock): PageReply | Promise<StreamedData> {
  return fitsOneStep(page.documents) ? page : StreamedData.of(piecesOf(page, clock))
}

async function* piecesOf({documents, ...others}: PageReply, clock: Clock): AsyncGenerator<string> {
  const end = ']}'
  yield stringifyJson({...others, documents: []}).slice(0, -end.length)
  yield* jsonInSteps(documents, clock)
  yield end
}
