/** What a higher effort costs and brings, measured with random documents of the space. */
import {useEffect, useRef, useState} from 'preact/hooks'
import type {SpaceInfo} from '../../src/entity/report.js'
import {type Doc, randomDocument, readDocuments} from '../data/documents.js'
import type {VectorField} from '../data/fields.js'
import {Failure} from '../parts.js'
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
      {points.length > 1 && <Curve points={points} />}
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

const [width, height, left, bottom] = [560, 240, 46, 34]

function Curve({points}: {readonly points: readonly Point[]}) {
  const msMax = Math.max(...points.map(({ms}) => ms)) * 1.1
  const lowest = Math.min(...points.map(({overlap}) => overlap))
  const from = lowest > 0.9 ? 0.9 : lowest > 0.5 ? 0.5 : 0
  const x = (ms: number) => left + (ms / msMax) * (width - left - 20)
  const y = (overlap: number) => 12 + ((1 - overlap) / (1 - from)) * (height - bottom - 12)
  const said = points.map(({effort, overlap, ms}) =>
    t('Effort {effort}: {overlap} found, {ms} ms', {effort, overlap: percent(overlap), ms: number(ms)}),
  )
  return (
    <svg viewBox={`0 0 ${width} ${height}`} role="img" aria-label={said.join('; ')}>
      {[from, (1 + from) / 2, 1].map((share) => (
        <g key={share}>
          <line x1={left} x2={width} y1={y(share)} y2={y(share)} class="grid" />
          <text x={left - 6} y={y(share) + 4} text-anchor="end">
            {percent(share)}
          </text>
        </g>
      ))}
      <polyline points={points.map(({ms, overlap}) => `${x(ms)},${y(overlap)}`).join(' ')} />
      {points.map(({effort, ms, overlap}, at) => (
        <g key={effort}>
          <circle cx={x(ms)} cy={y(overlap)} r="5">
            <title>{said[at]}</title>
          </circle>
          <text x={x(ms)} y={y(overlap) + 20} text-anchor="middle">
            {effort}
          </text>
        </g>
      ))}
      <text x={width} y={height - 4} text-anchor="end">
        {t('time of a search')}: 0 – {number(msMax)} ms →
      </text>
      <text x={left} y={height - 4}>
        ↑ {t('true neighbours found')}
      </text>
    </svg>
  )
}

function percent(share: number): string {
  return `${Math.round(share * 100)}%`
}
