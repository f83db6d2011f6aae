/** A place to try REST requests. It sends only those that read, so the page still changes nothing. */
import {useState} from 'preact/hooks'
import type {SpaceInfo} from '../src/entity/report.js'
import {useAddress} from './address.js'
import {routerUrl, send} from './api.js'
import {CodeBlock, curlCommand, indented} from './code.js'
import {loadSpaces, spaceIn} from './data/documents.js'
import {addressOf, filterFieldsOf, textFieldsOf} from './data/fields.js'
import {CopyButton, Failure, useLoaded} from './parts.js'
import {number, t, type Word} from './words.js'

interface Request {
  readonly path: string
  /** Null for a GET. */
  readonly body: string | null
}

/** Not every GET reads: `/clean_lock` and `/schedule/clean_task` change the cluster. */
const readingGet =
  /^\/((alias|cache|cluster|config|dbs|logs|members|partitions|requests|roles|routers|servers|users)(\/.*)?|(backup|restore)\/.*\/progress|schedule\/(fail_server|replica_changes)|openapi\.json)?$/
const readingPost = /^\/document\/(search|query|count|scroll)$/

function isReading({path, body}: Request): boolean {
  if (!/^\/(?![/\\])/.test(path.replace(/[\t\n\r]/g, ''))) return false
  return (body === null ? readingGet : readingPost).test(new URL(path, location.origin).pathname)
}

/** The address of this view with a request in it, which is not sent before somebody asks for that. */
export function restAddress(path: string, body: string): string {
  return `#/rest?${new URLSearchParams({path, body})}`
}

function examplesFor(space: SpaceInfo | undefined): readonly (readonly [Word, Request])[] {
  const get = (path: string) => ({path, body: null})
  const general = [
    ['Databases', get('/dbs')],
    ['Health', get('/cluster/health')],
    ['Servers', get('/servers')],
    ['All routes', get('/openapi.json')],
  ] as const
  if (space === undefined) return general
  const post = (verb: string, body: object) => ({
    path: `/document/${verb}`,
    body: indented(JSON.stringify({...spaceIn(space), ...body})),
  })
  const [field] = textFieldsOf(space)
  const facets = filterFieldsOf(space).map(({name}) => ({field: name, limit: 5}))
  return [
    ['Documents', post('scroll', {limit: 3})],
    ...(field === undefined
      ? []
      : [['Search', post('search', {texts: [{field, text: 'some words'}], limit: 3})] as const]),
    ['Count and facets', post('count', {facets: facets.slice(0, 3)})],
    ['Schema', get(`/dbs/${addressOf(space).replace('/', '/spaces/')}`)],
    ...general,
  ]
}

export function RestView() {
  const {parameters} = useAddress()
  const {value: spaces} = useLoaded('spaces', loadSpaces)
  const [request, setRequest] = useState<Request>({
    path: parameters.get('path') ?? '/dbs',
    body: parameters.get('body'),
  })
  const [sent, setSent] = useState<{readonly request: Request; readonly count: number} | null>(null)
  const answer = useLoaded(`${sent?.count}`, async (signal) => {
    if (sent === null) return null
    const beganAtMs = performance.now()
    const response = await send(routerUrl + sent.request.path, sent.request.body, signal)
    const text = await response.text()
    return {status: response.status, ms: performance.now() - beganAtMs, text: indented(text)}
  })
  const submit = (chosen: Request) => {
    setRequest(chosen)
    if (isReading(chosen)) setSent({request: chosen, count: (sent?.count ?? 0) + 1})
  }
  const {path, body} = request
  return (
    <>
      <h1>{t('Try a request')}</h1>
      <ul class="examples" aria-label={t('Examples')}>
        {examplesFor(spaces?.find((space) => textFieldsOf(space).length > 0) ?? spaces?.[0]).map(([word, example]) => (
          <li key={word}>
            <button type="button" onClick={() => submit(example)}>
              {t(word)}
            </button>
          </li>
        ))}
      </ul>
      <div class="rest">
        <form
          class="card"
          onSubmit={(event) => {
            event.preventDefault()
            submit(request)
          }}
          onKeyDown={({key, ctrlKey, metaKey}) => key === 'Enter' && (ctrlKey || metaKey) && submit(request)}
        >
          <div class="line">
            <select
              aria-label={t('Method')}
              value={body === null ? 'GET' : 'POST'}
              onChange={({currentTarget: {value}}) => setRequest({path, body: value === 'GET' ? null : '{}'})}
            >
              <option>GET</option>
              <option>POST</option>
            </select>
            <input
              aria-label={t('Path')}
              spellcheck={false}
              value={path}
              onInput={({currentTarget: {value}}) => setRequest({path: value, body})}
            />
            <button type="submit" disabled={!isReading(request)} title="Ctrl+Enter">
              {t('Send')}
            </button>
          </div>
          {body !== null && (
            <textarea
              aria-label={t('Body')}
              rows={14}
              spellcheck={false}
              value={body}
              onInput={({currentTarget: {value}}) => setRequest({path, body: value})}
            />
          )}
          <p class={isReading(request) ? 'fine' : 'failure'} aria-live="polite">
            {t(
              path.startsWith('/')
                ? 'This page sends only requests that read: GET, and POST to /document/search, query, count and scroll.'
                : 'Begin the path with a slash, as in /dbs.',
            )}
          </p>
          <CopyButton text={curlCommand(path, body)} label="curl" caption={t('Copy as curl')} />
        </form>
        <section class="card" aria-busy={answer.isLoading}>
          <div class="title">
            <h2>{t('Answer')}</h2>
            <p class="fine" aria-live="polite">
              {answer.failure === null && answer.value && `HTTP ${answer.value.status} · ${number(answer.value.ms)} ms`}
            </p>
          </div>
          {answer.failure !== null ? (
            <Failure reason={answer.failure} />
          ) : answer.value === null ? (
            <p class="calm">{t('Send a request, or choose an example.')}</p>
          ) : (
            <CodeBlock text={answer.value.text} label={t('Answer')} />
          )}
        </section>
      </div>
    </>
  )
}
