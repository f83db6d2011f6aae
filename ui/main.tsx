/**
 * The web page of a router, for operators and newcomers (`docs/console.md`).
 *
 * The address after `#` says what is shown, so that every view can be linked and the back button works. The page changes
 * nothing in the cluster: where something has to be done, it shows the command.
 *
 * Reading order: this file, `api.ts`, `words.ts`, `cluster/`, `data/`, `search/`.
 */
import {render} from 'preact'
import {useEffect, useState} from 'preact/hooks'
import {useAddress} from './address.js'
import {accountName, signOut, whenAccountIsNeeded} from './api.js'
import {ClusterView} from './cluster/cluster-view.js'
import {SpacesView} from './data/spaces-view.js'
import {focusContent, NoView} from './parts.js'
import {RequestsView} from './requests-view.js'
import {RestView} from './rest-view.js'
import {SignIn} from './sign-in.js'
import {chooseLanguage, currentLanguage, t, type Word} from './words.js'

const views: readonly (readonly [path: string, word: Word])[] = [
  ['cluster', 'Cluster'],
  ['data', 'Data'],
  ['requests', 'Requests'],
  ['rest', 'REST'],
]

function Page() {
  const {path, parameters} = useAddress()
  const [language, setLanguage] = useState(currentLanguage())
  const [needsAccount, setNeedsAccount] = useState(false)
  const [visit, setVisit] = useState(0)
  useEffect(() => whenAccountIsNeeded(() => setNeedsAccount(true)), [])
  useEffect(() => {
    document.documentElement.lang = language === 'zh' ? 'zh-CN' : 'en'
  }, [language])
  const [view = 'cluster', ...rest] = path
  // Tabs, bookmarks and the history tell views apart by it.
  const [, word = 'Cluster'] = views.find(([name]) => name === view) ?? []
  const title = `${rest.slice(0, 2).join('/') || t(word)} – Vearch`
  useEffect(() => {
    document.title = title
  }, [title])
  const other = language === 'zh' ? 'en' : 'zh'
  return (
    <>
      <button type="button" class="skip" onClick={focusContent}>
        {t('Skip to the content')}
      </button>
      <header class="bar">
        <span class="mark" aria-hidden="true" />
        <nav aria-label={t('Main')}>
          {views.map(([name, word]) => (
            <a key={name} href={`#/${name}`} aria-current={name === view ? 'page' : undefined}>
              {t(word)}
            </a>
          ))}
        </nav>
        <span class="grow" />
        {accountName() !== null && !needsAccount && (
          <button
            type="button"
            class="quiet"
            onClick={() => {
              signOut()
              setNeedsAccount(true)
            }}
          >
            {t('Sign out')}
          </button>
        )}
        <button
          type="button"
          class="quiet"
          lang={other}
          onClick={() => {
            chooseLanguage(other)
            setLanguage(other)
          }}
        >
          {other === 'zh' ? '中文' : 'EN'}
        </button>
        <button type="button" class="quiet" aria-label={t('Switch between light and dark')} onClick={switchColours}>
          ◐
        </button>
      </header>
      <main id="content" tabIndex={-1} key={visit}>
        {needsAccount ? (
          <SignIn
            onSignedIn={() => {
              setNeedsAccount(false)
              setVisit(visit + 1)
            }}
          />
        ) : view === 'data' ? (
          <SpacesView path={rest} />
        ) : view === 'rest' ? (
          <RestView key={String(parameters)} />
        ) : view === 'requests' ? (
          <RequestsView />
        ) : view === 'cluster' ? (
          <ClusterView />
        ) : (
          <NoView name={view} />
        )}
      </main>
    </>
  )
}

const prefersDark = matchMedia('(prefers-color-scheme: dark)')

/** Canvases draw again when the colours change. */
function applyColours(): void {
  document.documentElement.dataset.colours = localStorage.getItem('colours') ?? (prefersDark.matches ? 'dark' : 'light')
  dispatchEvent(new Event('colours'))
}

function switchColours(): void {
  localStorage.setItem('colours', document.documentElement.dataset.colours === 'dark' ? 'light' : 'dark')
  applyColours()
}

prefersDark.addEventListener('change', applyColours)
applyColours()
const page = document.getElementById('page')
if (page !== null) render(<Page />, page)
