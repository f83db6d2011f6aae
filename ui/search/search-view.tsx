/**
 * The search of a space: by words, by their meaning, by a document or by a vector. Filters and effort apply at once, and
 * each result of a vector index is compared with that of an exact search.
 *
 * Reading order: `query.ts` (what is looked for), `search.ts` (the requests), `results.tsx`, `facets.tsx`.
 */
import {useEffect, useState} from 'preact/hooks'
import type {SpaceInfo} from '../../src/entity/report.js'
import {setParameters, useAddress} from '../address.js'
import {quoted} from '../code.js'
import {type Doc, randomDocument, readDocuments, readPage} from '../data/documents.js'
import {filterFieldsOf, searchAddress, textFieldsOf, titleOf, vectorFieldsOf} from '../data/fields.js'
import {allOf, FilterEditor, filterIn, filterOf} from '../data/filter-editor.js'
import {SettingFaults, useSettings} from '../data/settings.js'
import {arePictures} from '../data/vector-picture.js'
import {Command, Failure, useLoaded} from '../parts.js'
import {t} from '../words.js'
import {EffortCurve} from './effort-curve.js'
import {Facets, pickedConditions, picksIn} from './facets.js'
import {Hit} from './hit.js'
import {canEmbed, queryOf, sides} from './query.js'
import {FirstDocuments, Results} from './results.js'
import type {Search} from './search.js'
import {SearchBox} from './search-box.js'

/** The documents that tell whether vectors are pictures, and which paths JSON fields have. */
const sampleCount = 20
/** A short wait spares a second search for pictures. With a dead partition, the sample takes ten seconds to fail. */
const sampleWaitMs = 500
const hitsMax = 50
const effortMax = 1024

export function SearchView({space}: {readonly space: SpaceInfo}) {
  const [round, setRound] = useState(0)
  const sample = useLoaded(`${round}`, (signal) => readPage(space, {limit: sampleCount, vector_value: true}, signal))
  const patience = useLoaded('once', () => new Promise((resolve) => setTimeout(resolve, sampleWaitMs)))
  const hasModel = vectorFieldsOf(space).some(({model}) => model !== null)
  const {value: embeds} = useLoaded('once', async (signal) => hasModel && canEmbed(space, signal))
  // Without the sample the search still works, and says by itself what is wrong with the space.
  const awaitsSample = sample.value === null && sample.failure === null && patience.isLoading
  if (embeds === null || awaitsSample) return <p class="waiting">…</p>
  return (
    <Explorer {...{space, embeds, round}} sample={sample.value?.documents ?? []} onRepeat={() => setRound(round + 1)} />
  )
}

interface Props {
  readonly space: SpaceInfo
  readonly sample: readonly Doc[]
  readonly embeds: boolean
  /** Grows when the same search is asked for again. Then everything is loaded anew. */
  readonly round: number
  readonly onRepeat: () => void
}

function Explorer({space, sample, embeds, round, onRepeat}: Props) {
  const settings = useSettings()
  const [typed, id] = [settings.text('q').trim(), settings.text('id')]
  const lacksQuery = settings.read('omitted', (name) => name === 'q' || undefined) ?? false
  const side = settings.read('by', (text) => sides.find((each) => each === text)) ?? 'both'
  const fields = vectorFieldsOf(space)
  const field = settings.field('field', fields) ?? fields.find(({model}) => model !== null) ?? fields[0]
  const limit = settings.count('limit', hitsMax) ?? 12
  const efforts = new Map(fields.map(({name}) => [name, settings.count(`effort.${name}`, effortMax)]))
  const filter = filterIn(settings, space)
  const picks = picksIn(settings, space)
  const [found, setFound] = useState<Search | null>(null)
  const [isWide] = useState(matchMedia('(min-width: 60.01rem)').matches)

  const hasWords = textFieldsOf(space).length > 0
  const hasMeaning = embeds && field?.model != null
  const takesText = hasWords || hasMeaning
  const pictured = field !== undefined && arePictures(sample, field.name) ? field.name : null
  const question = {typed, id, side, field, hasMeaning}
  const query = useLoaded(JSON.stringify([question, round]), (signal) => queryOf(space, question, signal))
  const like = useLoaded(`${round} ${id}`, async (signal) => (id === '' ? [] : readDocuments(space, [id], signal)))
  const [liked] = like.value ?? []
  const searched = query.value?.near?.field
  const effort = (searched && efforts.get(searched.name)) ?? searched?.effort?.usual ?? 1
  const filterFields = filterFieldsOf(space, sample)
  const typedFilter = filterOf(filter)
  const filters = allOf([typedFilter, ...pickedConditions(picks)])
  const search = query.value === null ? null : {...query.value, filters, limit, effort}
  const random = useRandomDocument(
    space,
    JSON.stringify([round, typed, id]),
    !takesText && field?.model === null && typed === '' && id === '' && !lacksQuery,
  )
  useEffect(() => void scrollTo(0, 0), [id])
  const failure = query.failure ?? random.failure

  return (
    <div class="search">
      <div class="question">
        <SettingFaults settings={settings} />
        <SearchBox
          {...{typed, takesText, hasMeaning, onRepeat}}
          side={hasMeaning && hasWords && id === '' ? side : null}
          onRandom={field === undefined || takesText ? null : random.choose}
        />
        {field?.model != null && !embeds && (
          <p class="fine">
            {t('To search by meaning, open the page with this command, which runs the model for your queries:')}{' '}
            <Command text={`vearchctl documents search ${quoted(titleOf(space))} --page`} />
          </p>
        )}
      </div>
      <details class="narrowing" open={isWide}>
        <summary>
          {t('Filters and settings')} {filters !== undefined && <span class="origin">{filters.conditions.length}</span>}
        </summary>
        <Facets
          {...{space, picks, round}}
          fields={filterFields}
          search={search && found && {...found, filters: typedFilter}}
          filters={typedFilter}
        />
        <FilterEditor fields={filterFields} state={filter} />
        {fields.length > 1 && (
          <label>
            {t('Vector field')}
            <select value={field?.name} onChange={({currentTarget: {value}}) => setParameters({field: value})}>
              {fields.map(({name}) => (
                <option key={name}>{name}</option>
              ))}
            </select>
          </label>
        )}
        <label>
          {t('Hits')} <b>{limit}</b>
          <input
            type="range"
            min="1"
            max={hitsMax}
            value={limit}
            onInput={({currentTarget: {value}}) => setParameters({limit: value})}
          />
        </label>
        {searched?.effort != null && (
          <label>
            {t('Effort ({name})', {name: searched.effort.parameter})} <b>{effort}</b>
            <input
              type="range"
              min="0"
              max={Math.log2(effortMax)}
              step="0.25"
              value={Math.log2(effort)}
              aria-valuetext={String(effort)}
              onInput={({currentTarget: {value}}) =>
                setParameters({[`effort.${searched.name}`]: String(Math.round(2 ** Number(value)))})
              }
            />
          </label>
        )}
      </details>
      <div class="found" aria-busy={query.isLoading}>
        {liked !== undefined && (
          <section class="liked" aria-label={t('Similar to')}>
            <div class="title">
              <h2>{t('Similar to')}</h2>
              {takesText && (
                <button type="button" class="quiet" onClick={() => setParameters({id: ''})}>
                  × {t('Remove')}
                </button>
              )}
            </div>
            <Hit key={id} space={space} document={liked} vector={pictured && liked[pictured]} isQuery />
          </section>
        )}
        {failure !== null ? (
          <Failure reason={failure} />
        ) : id !== '' && liked === undefined && !like.isLoading && like.failure === null ? (
          <p role="alert">{t('The document "{id}" does not exist.', {id})}</p>
        ) : lacksQuery ? (
          <p role="alert">{t('The vector or text of this search was too long for a link. Paste it into the box.')}</p>
        ) : search !== null ? (
          <Results {...{space, search, pictured, round}} onFound={setFound} />
        ) : (
          !query.isLoading && !random.isLoading && <FirstDocuments {...{space, filters, limit, round}} />
        )}
        {searched?.effort != null && (
          <EffortCurve
            key={JSON.stringify([searched.name, filters, limit])}
            {...{space, filters, limit}}
            field={searched}
          />
        )}
      </div>
    </div>
  )
}

/**
 * Goes to the neighbours of a random document when asked to, and by itself where there is nothing else to show. A failure
 * lasts until `searchKey` changes.
 */
function useRandomDocument(space: SpaceInfo, searchKey: string, isNeeded: boolean) {
  const {parameters} = useAddress()
  const [asked, setAsked] = useState(0)
  useEffect(() => setAsked(0), [searchKey])
  const go = async (how: 'assign' | 'replace', signal: AbortSignal) => {
    const found = await randomDocument(space, signal)
    if (found !== null && !signal.aborted) location[how](searchAddress(space, found._id, parameters))
  }
  const first = useLoaded(`${searchKey} ${isNeeded}`, async (signal) => isNeeded && go('replace', signal))
  const another = useLoaded(`${asked}`, async (signal) => asked > 0 && go('assign', signal))
  return {failure: first.failure ?? another.failure, isLoading: first.isLoading, choose: () => setAsked(asked + 1)}
}
