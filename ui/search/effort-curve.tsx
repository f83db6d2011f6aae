/** What a higher effort costs and brings, measured with random documents of the space. */
import {useEffect, useRef, useState} from 'preact/hooks'
import type {SpaceInfo} from '../../src/entity/report.js'
import {type Doc, randomDocument, readDocuments} from '../data/documents.js'
import type {VectorField} from '../data/fields.js'
import {Failure, Table} from '../parts.js'
import {number, t} from '../words.js'
import {find, missedHits, type Search} from './search.js'

const efforts = [1, 4, 16, 32, 64, 128, 256, 512]
const documentCount = 15

interface Point {
  readonly effort: number
  /** Between 0 and 1. */
  readonly overlap: number
  /** The median. */
  readonly ms: number
}

interface Props extends Pick<Search, 'filters' | 'limit'> {
  readonly space: SpaceInfo
  readonly field: VectorField
}

export function EffortCurve(props: Props) {
  const [points, setPoints] = useState<readonly Point[]>([])
  const [isMeasuring, setIsMeasuring] = useState(false)
  const [failure, setFailure] = useState<unknown>(null)
  const stopping = useRef(new AbortController())
  useEffect(() => () => stopping.current.abort(), [])
  const measure = async () => {
    setPoints([])
    setIsMeasuring(true)
    setFailure(null)
    try {
      await measured(props, stopping.current.signal, (point) => setPoints((known) => [...known, point]))
    } catch (thrown) {
      setFailure(thrown)
    }
    setIsMeasuring(false)
  }
  const msMax = Math.max(...points.map(({ms}) => ms))
  const rows = points.map(({effort, overlap, ms}) => [
    String(effort),
    <Bar key="found" share={overlap} text={`${Math.floor(overlap * 1_000) / 10} %`} />,
    <Bar key="time" share={ms / msMax} text={`${number(ms)} ms`} />,
  ])
  return (
    <section class="card curve" aria-labelledby="curve">
      <h2 id="curve">{t('How effort pays off')}</h2>
      <p class="fine">
        {t(
          'Measures {count} random documents at each effort: how long a search takes, and how many of the true neighbours it finds.',
          {
            count: documentCount,
          },
        )}
      </p>
      <button type="button" disabled={isMeasuring} onClick={measure}>
        {t(isMeasuring ? 'Measuring…' : 'Measure')}
      </button>
      {failure !== null && <Failure reason={failure} />}
      {points.length > 0 && (
        <Table
          label={props.field.effort?.parameter ?? ''}
          columns={[props.field.effort?.parameter ?? '', t('true neighbours found'), t('time of a search')]}
          rows={rows}
        />
      )}
    </section>
  )
}

async function measured(
  {space, field, filters, limit}: Props,
  signal: AbortSignal,
  onPoint: (point: Point) => void,
): Promise<void> {
  const queries: {readonly search: Search; readonly exact: readonly Doc[]}[] = []
  for (let at = 0; at < documentCount; at++) {
    const id = (await randomDocument(space, signal))?._id ?? ''
    const [document] = await readDocuments(space, id === '' ? [] : [id], signal)
    if (!Array.isArray(document?.[field.name])) continue
    const search = {text: '', textFields: [], near: {field, id}, filters, limit, effort: null}
    queries.push({search, exact: (await find(space, search, signal)).documents})
  }
  if (queries.length === 0) throw new Error(t('None of the random documents has this vector.'))
  for (const effort of efforts) {
    const times: number[] = []
    let [trueOnes, all] = [0, 0]
    for (const {search, exact} of queries) {
      const {documents, ms} = await find(space, {...search, effort}, signal)
      times.push(ms)
      trueOnes += exact.length - missedHits(search, documents, exact).length
      all += exact.length
    }
    times.sort((a, b) => a - b)
    onPoint({effort, overlap: all === 0 ? 1 : trueOnes / all, ms: times[Math.floor(times.length / 2)] ?? 0})
  }
}

function Bar({share, text}: {readonly share: number; readonly text: string}) {
  return (
    <>
      <meter value={share} aria-label={text} /> {text}
    </>
  )
}
