/**
 * A search to play with: choose a document, see its neighbours, choose one of them, and so on. Filters and effort apply
 * at once, and each result is compared with that of an exact search.
 */
import {useEffect, useState} from 'preact/hooks'
import type {SpaceInfo} from '../../src/entity/report.js'
import {Failure, useLoaded} from '../parts.js'
import {number, t} from '../words.js'
import {
  type Doc,
  type Found,
  randomDocument,
  readDocuments,
  type SearchSettings,
  searchAround,
  trueNeighbours,
} from './documents.js'
import {searchAddress} from './documents-view.js'
import {EffortCurve} from './effort-curve.js'
import {type VectorField, vectorFieldsOf} from './fields.js'
import {FilterEditor, type FilterState, filterOf, noFilter} from './filter-editor.js'
import {valueText} from './value-text.js'
import {VectorPicture} from './vector-picture.js'

export function SearchView({space}: {readonly space: SpaceInfo}) {
  const [first] = vectorFieldsOf(space)
  return first === undefined ? <p>{t('This space has no vector field.')}</p> : <Explorer space={space} first={first} />
}

function Explorer({space, first}: {readonly space: SpaceInfo; readonly first: VectorField}) {
  const id = useQueryId()
  const [field, setField] = useState(first)
  const [limit, setLimit] = useState(12)
  const [effort, setEffort] = useState(first.effort?.usual ?? 1)
  const [filter, setFilter] = useState<FilterState>(noFilter)
  const query = useLoaded(`${id}`, async (signal) => {
    if (id !== null) return (await readDocuments(space, [id], signal))[0] ?? null
    const found = await randomDocument(space, signal)
    if (found !== null) location.replace(searchAddress(space, found._id))
    return found
  })
  const settings: SearchSettings = {field, limit, filters: filterOf(filter, space), effort}
  const another = async () => {
    const found = await randomDocument(space)
    if (found !== null) location.hash = searchAddress(space, found._id)
  }
  const show = (event: SubmitEvent) => {
    event.preventDefault()
    const wanted = new FormData(event.currentTarget as HTMLFormElement).get('id')
    location.hash = searchAddress(space, String(wanted))
  }
  const fields = vectorFieldsOf(space)
  return (
    <div class="search">
      <section class="card query">
        {query.failure !== null && <Failure reason={query.failure} />}
        {query.value === null && !query.isLoading && query.failure === null && (
          <p role="alert">
            {id === null ? t('This space has no documents yet.') : t('The document {id} does not exist.', {id})}
          </p>
        )}
        {query.value !== null && <DocumentCard document={query.value} field={field.name} space={space} />}
        <form onSubmit={show}>
          <label>
            {t('Document id')}
            <input name="id" required key={id} defaultValue={id ?? ''} />
          </label>
          <button type="submit">{t('Show')}</button>
          <button type="button" onClick={another}>
            ⚄ {t('Another document')}
          </button>
        </form>
        {fields.length > 1 && (
          <label>
            {t('Vector field')}
            <select
              value={field.name}
              onChange={({currentTarget: {value}}) => setField(fields.find(({name}) => name === value) ?? first)}
            >
              {fields.map(({name}) => (
                <option key={name}>{name}</option>
              ))}
            </select>
          </label>
        )}
        <label>
          {t('Neighbours')} <output>{limit}</output>
          <input
            type="range"
            min="1"
            max="50"
            value={limit}
            onInput={({currentTarget: {value}}) => setLimit(Number(value))}
          />
        </label>
        {field.effort === null ? (
          <p class="fine">{t('This index compares all vectors, so there is no effort to choose.')}</p>
        ) : (
          <label>
            {t('Effort ({name})', {name: field.effort.parameter})} <output>{effort}</output>
            <input
              type="range"
              min="0"
              max="10"
              step="0.25"
              value={Math.log2(effort)}
              onInput={({currentTarget: {value}}) => setEffort(Math.round(2 ** Number(value)))}
            />
          </label>
        )}
        <FilterEditor space={space} state={filter} onChange={setFilter} />
      </section>
      {query.value !== null && <Neighbours space={space} query={query.value} settings={settings} />}
      {field.effort !== null && <EffortCurve space={space} settings={settings} />}
    </div>
  )
}

/** The document that the page's address names. */
function useQueryId(): string | null {
  const read = () => new URLSearchParams(location.hash.split('?')[1] ?? '').get('id')
  const [id, setId] = useState(read())
  useEffect(() => {
    const follow = () => setId(read())
    addEventListener('hashchange', follow)
    return () => removeEventListener('hashchange', follow)
  }, [])
  return id
}

interface NeighboursProps {
  readonly space: SpaceInfo
  readonly query: Doc
  readonly settings: SearchSettings
}

interface Neighbourhood extends Found {
  readonly exact: Found
  /** With their vectors, by id. */
  readonly whole: ReadonlyMap<string, Doc>
}

function Neighbours({space, query, settings}: NeighboursProps) {
  const {field} = settings
  const exact = useLoaded(JSON.stringify([query._id, {...settings, effort: null}]), (signal) =>
    searchAround(space, query, {...settings, effort: null}, signal),
  )
  const found = useLoaded(JSON.stringify([query._id, settings]), (signal) =>
    searchAround(space, query, settings, signal),
  )
  const shown = neighboursOf(found.value?.documents ?? [], exact.value?.documents ?? [], field)
  const ids = shown.map(({document}) => document._id)
  const whole = useLoaded<Neighbourhood['whole']>(ids.join(' '), async (signal) => {
    const documents = await readDocuments(space, ids, signal)
    return new Map(documents.map((document) => [document._id, document]))
  })
  const failure = found.failure ?? exact.failure
  if (failure !== null) return <Failure reason={failure} />
  if (found.value === null || exact.value === null) return <p class="waiting">…</p>
  const overlap = trueNeighbours(found.value.documents, exact.value.documents, field.metric)
  const of = exact.value.documents.length
  return (
    <section class="neighbours" aria-labelledby="neighbours">
      <div class="title">
        <h2 id="neighbours">{t('Its nearest neighbours')}</h2>
        <p aria-live="polite">
          <b>{t('found in {ms} ms', {ms: number(found.value.ms)})}</b>
          {field.effort !== null && (
            <>
              {' · '}
              <b class={overlap === of ? 'whole' : 'partial'}>
                {t('{found} of the {of} true neighbours', {found: overlap, of})}
              </b>
              <small> ({t('a comparison with every vector took {ms} ms', {ms: number(exact.value.ms)})})</small>
            </>
          )}
        </p>
      </div>
      {shown.length === 0 && <p>{t('No documents match.')}</p>}
      <ol>
        {shown.map(({document, isMissed}) => (
          <li key={document._id} class={isMissed ? 'missed' : ''}>
            <a
              href={searchAddress(space, document._id)}
              title={t('Look for the neighbours of {id}', {id: document._id})}
            >
              <VectorPicture vector={whole.value?.get(document._id)?.[field.name]} id={document._id} />
              <b>{document._id}</b>
              <small>{isMissed ? t('missed') : number(document._score ?? 0)}</small>
              <small>{scalarsOf(document, space)}</small>
            </a>
          </li>
        ))}
      </ol>
    </section>
  )
}

/** What was found, and at their places the true neighbours that were missed. */
function neighboursOf(found: readonly Doc[], exact: readonly Doc[], {metric}: VectorField) {
  const ids = new Set(found.map(({_id}) => _id))
  const isWhole = trueNeighbours(found, exact, metric) === exact.length
  const missed = isWhole ? [] : exact.filter(({_id}) => !ids.has(_id))
  const order = metric === 'InnerProduct' ? -1 : 1
  return [
    ...found.map((document) => ({document, isMissed: false})),
    ...missed.map((document) => ({document, isMissed: true})),
  ].sort((a, b) => order * ((a.document._score ?? 0) - (b.document._score ?? 0)))
}

function scalarsOf(document: Doc, space: SpaceInfo): string {
  const scalars = (space.schema?.fields ?? []).filter(({type}) => type !== 'vector')
  return scalars
    .map(({name}) => valueText(document[name]))
    .filter((text) => text !== '')
    .join(' · ')
}

function DocumentCard({
  document,
  field,
  space,
}: {
  readonly document: Doc
  readonly field: string
  readonly space: SpaceInfo
}) {
  const scalars = (space.schema?.fields ?? []).filter(({type}) => type !== 'vector')
  return (
    <div class="document">
      <VectorPicture vector={document[field]} id={document._id} />
      <div>
        <h2>{document._id}</h2>
        <dl>
          {scalars.map(({name}) => (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{valueText(document[name])}</dd>
            </div>
          ))}
        </dl>
      </div>
    </div>
  )
}
