/** The spaces of the cluster, and the views of the chosen one. */
import {useEffect, useState} from 'preact/hooks'
import type {SpaceInfo} from '../../src/entity/report.js'
import {accountName} from '../api.js'
import {Command, Failure, focusContent, isAccountRefusal, messageOf, NoView, Reasons, useLoaded} from '../parts.js'
import {SearchView} from '../search/search-view.js'
import {t, type Word} from '../words.js'
import {loadRoutersSpace, loadSpaces} from './documents.js'
import {DocumentsView} from './documents-view.js'
import {addressOf, hasFaults, nameOf, titleOf} from './fields.js'
import {MapView} from './map-view.js'
import {SchemaView} from './schema-view.js'
import {SpaceList} from './space-list.js'

const views = [
  ['search', 'Search', SearchView],
  ['map', 'Map', MapView],
  ['documents', 'Documents', DocumentsView],
  ['schema', 'Schema', SchemaView],
] as const satisfies readonly (readonly [string, Word, unknown])[]

/** `s2` comes before `s10`. */
const inOrder = new Intl.Collator('en', {numeric: true}).compare

export function SpacesView({path: [db, space, view = 'search']}: {readonly path: readonly string[]}) {
  const [attempt, setAttempt] = useState(0)
  const {value, failure, isLoading} = useLoaded(JSON.stringify([db, space, view, attempt]), (signal) =>
    loadSpaces(signal, db),
  )
  useEffect(() => {
    scrollTo(0, 0)
    // Otherwise the keyboard would have to go through the rest of the list.
    if (document.activeElement?.matches('.spaces a')) focusContent()
  }, [db, space])
  const spaces = (isAccountRefusal(failure) ? [] : (value ?? [])).toSorted((a, b) => inOrder(titleOf(a), titleOf(b)))
  const isNamed = (each: SpaceInfo) => each.db_name === (db ?? each.db_name) && nameOf(each) === (space ?? nameOf(each))
  const listed = spaces.find(isNamed)
  const asksRouter = listed === undefined && failure !== null && db !== undefined && space !== undefined
  const copy = useLoaded(JSON.stringify([db, space, asksRouter, attempt]), async (signal) =>
    asksRouter ? loadRoutersSpace(db, space, signal) : null,
  )
  const chosen = listed ?? (asksRouter && copy.value !== null && isNamed(copy.value) ? copy.value : undefined)
  if (chosen === undefined && (isLoading || copy.isLoading)) return <p class="waiting">…</p>
  const tryAgain = (
    <button type="button" onClick={() => setAttempt(attempt + 1)}>
      {t('Try again')}
    </button>
  )
  if (chosen === undefined && failure !== null) {
    return (
      <section class="card">
        <h1>{t('Spaces')}</h1>
        <Failure reason={copy.failure ?? failure} />
        {tryAgain}
        <OpenByName />
      </section>
    )
  }
  const hidden = accountName() !== null && accountName() !== 'root' && (
    <p class="fine">{t('If the role of your account is confined, other spaces are hidden from it.')}</p>
  )
  if (spaces.length === 0 && db === undefined) {
    return (
      <section class="card">
        <p>{t('There are no spaces yet. This makes one with documents from a file:')}</p>
        <Command text="vearchctl documents import FILE --into DB/SPACE --create" />
        {hidden}
      </section>
    )
  }
  if (chosen === undefined) {
    return (
      <section class="card">
        <h1>{t('There is no space {name}', {name: `${db}/${space ?? '*'}`})}</h1>
        {hidden}
        <a href="#/data">{t('Spaces')}</a>
      </section>
    )
  }
  const [, , View] = views.find(([name]) => name === view) ?? []
  const address = addressOf(chosen)
  // To try again is of no use to a role that may not list spaces.
  const isDenied = isAccountRefusal(failure)
  const isFailing = failure !== null && !isDenied
  return (
    <div class={listed === undefined ? undefined : spaces.length > 1 ? 'data' : 'data single'}>
      {listed !== undefined && <SpaceList spaces={spaces} chosen={listed} view={view} />}
      <div class="space" key={address} tabIndex={-1}>
        <div class="title">
          <h1>{titleOf(chosen)}</h1>
          <nav class="tabs" aria-label={titleOf(chosen)}>
            {views.map(([name, word]) => (
              <a key={name} href={`#/data/${address}/${name}`} aria-current={name === view ? 'page' : undefined}>
                {t(word)}
              </a>
            ))}
          </nav>
        </div>
        {(isFailing || hasFaults(chosen)) && (
          <div class="card">
            {isFailing && (
              <p class="failure" role="alert">
                {t(
                  listed === undefined
                    ? 'The list of spaces and the sizes are missing: {reason}'
                    : 'The spaces and their counts may be out of date: {reason}',
                  {reason: messageOf(failure)},
                )}
              </p>
            )}
            {hasFaults(chosen) && (
              <div class="failure" role="alert">
                <p>{t('This space has faults, so its counts and its map may lack documents.')}</p>
                <Reasons reasons={chosen.errors ?? []} />
              </div>
            )}
            {tryAgain}
          </div>
        )}
        {View === undefined ? <NoView name={view} /> : <View space={chosen} />}
        {isDenied && (
          <p class="fine">
            {t('The list of spaces and the sizes are missing: {reason}', {reason: messageOf(failure)})}
          </p>
        )}
      </div>
    </div>
  )
}

function OpenByName() {
  const open = (event: SubmitEvent) => {
    event.preventDefault()
    const name = String(new FormData(event.currentTarget as HTMLFormElement).get('space'))
    location.assign(`#/data/${name.trim().split('/').map(encodeURIComponent).join('/')}`)
  }
  return (
    <form class="by-name" onSubmit={open}>
      <p>
        {t(
          'The list of spaces needs a master, ResourceDB and ResourceSpace. A space that you name needs only ResourceDocument.',
        )}
      </p>
      <input
        name="space"
        aria-label={t('Space')}
        placeholder="DB/SPACE"
        title="DB/SPACE"
        pattern="[^\/]+/[^\/]+"
        autocapitalize="off"
        required
      />
      <button type="submit">{t('Open')}</button>
    </form>
  )
}
