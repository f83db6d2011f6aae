/** Renders the hits of a search. */
import {placeFinder, type TextPlace} from '../engine/text/word-tests.js'
import type {StoredDocument} from '../entity/document.js'
import type {Space} from '../entity/space.js'
import {type DocumentJson, DocumentView} from './document-view.js'
import type {HitList} from './merge.js'
import type {SearchedText} from './text-queries.js'

/** About as many characters are analysed in a millisecond or two. */
const charactersOfStep = 5_000

/** `more` gives the keys that follow the score. */
export function hitRenderer(space: Space, more?: (document: StoredDocument) => DocumentJson) {
  const view = new DocumentView(space)
  return ({document, score}: HitList[number]): DocumentJson => {
    const head = {_id: document.id, _score: score}
    return view.render(document, more === undefined ? head : {...head, ...more(document)})
  }
}

/** Returns for each document the places of the searched words, by field. */
export async function matchesIn(
  hits: HitList,
  texts: readonly SearchedText[],
  step: () => Promise<void>,
): Promise<ReadonlyMap<StoredDocument, Readonly<Record<string, readonly TextPlace[]>>>> {
  const queryOf = (name: string) => texts.flatMap(({field, text}) => (field === name ? [text] : [])).join(' ')
  const finders = new Map(texts.map(({field, analyser}) => [field, placeFinder(queryOf(field), analyser)]))
  const matches = new Map<StoredDocument, Record<string, readonly TextPlace[]>>()
  let characters = 0
  for (const {document} of hits) {
    const places: Record<string, readonly TextPlace[]> = {}
    for (const [field, find] of finders) {
      const text = String(document.fields[field] ?? '')
      places[field] = find(text)
      characters += text.length
      if (characters < charactersOfStep) continue
      characters = 0
      await step()
    }
    matches.set(document, places)
  }
  return matches
}
