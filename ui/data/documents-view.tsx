/** Documents to browse and to filter. */
import {useEffect, useRef, useState} from 'preact/hooks'
import type {SpaceInfo} from '../../src/entity/report.js'
import {quoted} from '../code.js'
import {Command, Failure, Table} from '../parts.js'
import {number, t} from '../words.js'
import {type Doc, readPage} from './documents.js'
import {Excerpt} from './excerpt.js'
import {filterFieldsOf, scalarFieldsOf, searchAddress, titleOf, vectorFieldsOf} from './fields.js'
import {FilterEditor, filterIn, filterOf} from './filter-editor.js'
import {SettingFaults, useSettings} from './settings.js'
import {valueText} from './value-text.js'

/** A pause in typing after which a filter is applied. */
const typingMs = 250
const limit = 50

export function DocumentsView({space}: {readonly space: SpaceInfo}) {
  const settings = useSettings()
  const filter = filterIn(settings, space)
  const [documents, setDocuments] = useState<readonly Doc[] | null>(null)
  const [cursor, setCursor] = useState<string | null>(null)
  const [failure, setFailure] = useState<unknown>(null)
  const [isReading, setIsReading] = useState(true)
  // It shows the paths of JSON fields: the first page without a filter, or until then the first with one.
  const [sample, setSample] = useState<readonly Doc[] | null>(null)
  const filterFields = filterFieldsOf(space, sample ?? [])
  const filters = filterOf(filter)
  const key = JSON.stringify(filters)
  const reading = useRef<AbortController | null>(null)
  /** Only the latest read counts. */
  const readAfter = async (earlier: readonly Doc[], from: string | null) => {
    reading.current?.abort()
    reading.current = new AbortController()
    const {signal} = reading.current
    setIsReading(true)
    try {
      const page = await readPage(space, {filters, cursor: from, limit}, signal)
      setDocuments([...earlier, ...page.documents])
      const isUnfiltered = filters === undefined && from === null
      setSample((first) => (first?.length && !isUnfiltered ? first : page.documents))
      setCursor(page.cursor ?? null)
      setFailure(null)
    } catch (thrown) {
      if (signal.aborted) return
      setFailure(thrown)
      setSample((first) => first ?? [])
      if (from === null) setDocuments(null)
    }
    setIsReading(false)
  }
  useEffect(() => {
    setCursor(null)
    const timer = setTimeout(() => readAfter([], null), typingMs)
    return () => {
      clearTimeout(timer)
      reading.current?.abort()
    }
  }, [key])
  const fields = scalarFieldsOf(space)
  const hasVectors = vectorFieldsOf(space).length > 0
  const cell = (document: Doc, name: string) => {
    const text = valueText(document[name])
    return (
      text && (
        <span key={document._id} class={text.length > 60 ? 'long' : undefined}>
          <Excerpt text={text} length={160} />
        </span>
      )
    )
  }
  const rowOf = (document: Doc) => [
    <>
      {cell(document, '_id')}
      {hasVectors && (
        <a href={searchAddress(space, document._id)} aria-label={`${t('Find similar')}: ${document._id}`}>
          {t('Find similar')}
        </a>
      )}
    </>,
    ...fields.map((name) => cell(document, name)),
  ]
  return (
    <section class="card">
      <SettingFaults settings={settings} />
      {sample !== null && <FilterEditor fields={filterFields} state={filter} />}
      <p class="fine" aria-live="polite">
        {isReading
          ? t('Reading the documents…')
          : documents !== null &&
            (documents.length === 0
              ? t('No documents match.')
              : t('{count} document(s) shown', {count: number(documents.length)}))}
      </p>
      {documents !== null && documents.length > 0 && (
        <Table label={t('Documents')} columns={['_id', ...fields]} rows={documents.map(rowOf)} />
      )}
      {failure !== null && <Failure reason={failure} />}
      {(cursor !== null || failure !== null) && (
        <button type="button" onClick={() => readAfter(cursor === null ? [] : (documents ?? []), cursor)}>
          {t(failure === null ? 'Show more' : 'Try again')}
        </button>
      )}
      <p class="fine">{t('To change or delete documents, use the command line:')}</p>
      <Command text={`vearchctl documents delete ${quoted(titleOf(space))} --help`} />
    </section>
  )
}
