/** The hits of a search, and among them, at their places, those of an exact search that it missed. */
import {useState} from 'preact/hooks'
import type {SpaceInfo} from '../../src/entity/report.js'
import {readPage} from '../data/documents.js'
import type {Filter} from '../data/filter-editor.js'
import {Failure, useLoaded} from '../parts.js'
import {number, t} from '../words.js'
import {Hit} from './hit.js'
import {find, isLowerBetter, missedHits, type Ranks, ranksOf, type Search} from './search.js'
import {SearchCode} from './search-code.js'

interface Props {
  readonly space: SpaceInfo
  readonly search: Search
  /** The field whose vectors are pictures. */
  readonly pictured: string | null
  readonly round: number
  /** Called when a search has been timed, so that other requests cannot spoil its time. */
  readonly onFound: (search: Search) => void
}

export function Results({space, search: wanted, pictured, round, onFound}: Props) {
  const [showsCode, setShowsCode] = useState(false)
  const withVectors = {vector_value: pictured !== null}
  const exactKey = JSON.stringify([{...wanted, effort: null}, pictured, round])
  const {
    value: found,
    failure,
    isLoading,
  } = useLoaded(JSON.stringify([wanted, pictured, round]), async (signal) => {
    // Also after a failure, or the facets would stay those of the search before.
    const answer = await find(space, wanted, signal, withVectors).finally(() => signal.aborted || onFound(wanted))
    return {...answer, search: wanted, exactKey, ranks: await ranksOf(space, wanted, answer.documents, signal)}
  })
  // It follows the search, and is not repeated for another effort.
  const compared = useLoaded(found?.exactKey ?? '', async (signal) => {
    if (found?.search.near?.field.effort == null) return null
    return {...(await find(space, {...found.search, effort: null}, signal, withVectors)), key: found.exactKey}
  })
  if (failure !== null && !isLoading) return <Failure reason={failure} />
  if (failure !== null || found === null) return <p class="waiting">…</p>
  const {search, documents, ranks} = found
  const exact = compared.value?.key === found.exactKey && compared.value.unanswered === 0 ? compared.value : null
  const missed = exact === null ? [] : missedHits(search, documents, exact.documents)
  const order = isLowerBetter(search) ? 1 : -1
  const rows = [
    ...documents.map((document, at) => ({document, ranks: ranks[at]})),
    ...missed.map((document) => ({document, ranks: undefined})),
  ].sort((a, b) => order * ((a.document._score ?? 0) - (b.document._score ?? 0)))
  const of = exact?.documents.length ?? 0
  return (
    <section class="results" aria-label={t('Hits')} aria-busy={isLoading}>
      <div class="title">
        <p aria-live="polite">
          <b>{t('{count} hit(s) in {ms} ms', {count: documents.length, ms: number(found.ms)})}</b>{' '}
          {exact !== null && of > 0 && (
            <span class={missed.length === 0 ? 'whole' : 'partial'}>
              {t('{found} of the {of} that an exact search finds in {ms} ms', {
                found: of - missed.length,
                of,
                ms: number(exact.ms),
              })}
            </span>
          )}
        </p>
        <button type="button" aria-expanded={showsCode} onClick={() => setShowsCode(!showsCode)}>
          {t('Copy as code')}
        </button>
      </div>
      {showsCode && <SearchCode space={space} search={search} />}
      {found.unanswered > 0 && (
        <p class="failure" role="alert">
          {t('Hits may be missing: {count} partition(s) did not answer.', {count: found.unanswered})}
        </p>
      )}
      {compared.failure !== null && <p class="fine">{t('The exact search failed, so there is no comparison.')}</p>}
      {rows.length === 0 && <p class="calm">{t('No documents match.')}</p>}
      <ol class={pictured === null ? 'hits' : 'hits pictures'}>
        {rows.map(({document, ranks}) => (
          <li key={document._id} class={ranks === undefined ? 'missed' : undefined}>
            <Hit space={space} document={document} vector={pictured && document[pictured]}>
              {ranks === undefined ? (
                <span class="origin">{t('missed')}</span>
              ) : (
                <Origin search={search} ranks={ranks} />
              )}
              <span title={String(document._score)}>
                {t(order === 1 ? 'distance' : 'score')} <b>{number(document._score ?? 0)}</b>
              </span>
            </Hit>
          </li>
        ))}
      </ol>
    </section>
  )
}

/** Which list a hit is from, and where lists are ranked together, its places in them. */
function Origin({search: {text, textFields, near}, ranks}: {readonly search: Search; readonly ranks: Ranks}) {
  if (text === '') return null
  const vector = near?.field.model === null ? 'vector' : 'meaning'
  const origin = ranks.vector === null ? 'words' : ranks.words === null ? vector : 'both'
  const places = [ranks.words && `${t('words')} #${ranks.words}`, ranks.vector && `${t(vector)} #${ranks.vector}`]
  return (
    <>
      <span class={`origin by-${origin}`}>{t(origin)}</span>
      {near !== null && textFields.length > 0 && <span>{places.filter(Boolean).join(' · ')}</span>}
    </>
  )
}

interface FirstProps {
  readonly space: SpaceInfo
  readonly filters: Filter | undefined
  readonly limit: number
  readonly round: number
}

/** What a space shows before anything is looked for. */
export function FirstDocuments({space, filters, limit, round}: FirstProps) {
  const {value, failure, isLoading} = useLoaded(JSON.stringify([filters, limit, round]), (signal) =>
    readPage(space, {filters, limit}, signal),
  )
  if (failure !== null && !isLoading) return <Failure reason={failure} />
  if (failure !== null || value === null) return <p class="waiting">…</p>
  if (value.documents.length === 0)
    return <p class="calm">{t(filters === undefined ? 'This space has no documents yet.' : 'No documents match.')}</p>
  return (
    <section class="results" aria-labelledby="first">
      <h2 id="first">{t('The first documents')}</h2>
      <ol class="hits">
        {value.documents.map((document) => (
          <li key={document._id}>
            <Hit space={space} document={document} />
          </li>
        ))}
      </ol>
    </section>
  )
}
