/** A sample of the vectors in two dimensions: what is near is similar, and the colours show the values of a field. */
import {useEffect, useMemo, useRef, useState} from 'preact/hooks'
import type {SpaceInfo} from '../../src/entity/report.js'
import {setParameters} from '../address.js'
import {Failure} from '../parts.js'
import {number, t} from '../words.js'
import {type Doc, sampleDocuments} from './documents.js'
import type {Places} from './embedding.js'
import {filterFieldsOf, hasFaults, searchAddress, vectorFieldsOf} from './fields.js'
import {type Colouring, colouringBy} from './map-colours.js'
import {SettingFaults, useSettings} from './settings.js'
import {valueText} from './value-text.js'
import {arePictures, VectorPicture} from './vector-picture.js'

/** Bounds what the browser loads: the numbers of all vectors together. */
const numbersMax = 500_000
const documentsMax = 800
/** Fewer documents have no neighbourhoods to lay out, and stand side by side. */
const documentsMin = 3
const labelMax = 40

export function MapView({space}: {readonly space: SpaceInfo}) {
  const fields = vectorFieldsOf(space)
  const scalars = (space.schema?.fields ?? []).filter(({type}) => type !== 'vector')
  const settings = useSettings()
  const vectorField = (settings.field('field', fields) ?? fields[0])?.name ?? ''
  const colourField = (settings.field('colour', scalars) ?? filterFieldsOf(space)[0] ?? scalars[0])?.name ?? '_id'
  const [pointed, setPointed] = useState<Doc | null>(null)
  useEffect(() => setPointed(null), [vectorField])
  const {documents, among, places, share, failure} = useMap(space, vectorField)
  const colouring = useMemo(() => colouringBy(colourField, documents), [colourField, documents])
  const hasPictures = useMemo(() => arePictures(documents.slice(0, 20), vectorField), [documents])
  if (fields.length === 0) return <p>{t('This space has no vector field.')}</p>
  return (
    <section class="card map">
      <SettingFaults settings={settings} />
      <div class="title">
        {fields.length > 1 && (
          <label>
            {t('Vector field')}{' '}
            <select value={vectorField} onChange={({currentTarget: {value}}) => setParameters({field: value})}>
              {fields.map(({name}) => (
                <option key={name}>{name}</option>
              ))}
            </select>
          </label>
        )}
        {scalars.length > 0 && (
          <label>
            {t('Colour by')}{' '}
            <select value={colourField} onChange={({currentTarget: {value}}) => setParameters({colour: value})}>
              {scalars.map(({name}) => (
                <option key={name}>{name}</option>
              ))}
            </select>
          </label>
        )}
        <ul class="legend" aria-label={colourField}>
          {colouring.legend.map(({label, colour}) => (
            <li key={label} style={{'--colour': colour}}>
              {label.length > labelMax ? `${label.slice(0, labelMax)}…` : label}
            </li>
          ))}
        </ul>
      </div>
      <p class="fine" aria-live="polite">
        {failure === null && caption(space, documents.length, among, share)}
      </p>
      {among > 0 && among < space.doc_num && (
        <p class="fine">
          {t('They are chosen among only {count} of the {of} documents: the oldest of their partitions.', {
            count: number(among),
            of: number(space.doc_num),
          })}
        </p>
      )}
      {failure !== null && <Failure reason={failure} />}
      <div class="scatter">
        <Scatter
          documents={documents}
          places={places}
          colouring={colouring}
          onPoint={setPointed}
          onChoose={({_id}) => location.assign(searchAddress(space, _id, new URLSearchParams({field: vectorField})))}
        />
        {pointed !== null && (
          <div class={hasPictures ? 'pointed' : 'pointed wide'}>
            {hasPictures && Array.isArray(pointed[vectorField]) && (
              <VectorPicture vector={pointed[vectorField] as number[]} id={pointed._id} />
            )}
            <b>{pointed._id}</b>
            {scalars.map(({name}) => (
              <small key={name}>
                <b>{name}</b> {valueText(pointed[name])}
              </small>
            ))}
          </div>
        )}
      </div>
    </section>
  )
}

function caption(space: SpaceInfo, count: number, among: number, share: number): string {
  if (share < 1) return t('Laying out the vectors…')
  if (among === 0) return hasFaults(space) ? '' : t('This space has no documents yet.')
  if (count === 0) return t('None of the random documents has this vector.')
  return t('{count} random document(s). Near ones are similar; the axes mean nothing.', {count: number(count)})
}

interface Mapped {
  /** Those of the sample that have the vector. */
  readonly documents: readonly Doc[]
  /** The number of documents among which the sample was chosen. */
  readonly among: number
  readonly places: Places
  /** How far the layout is, from 0 to 1. */
  readonly share: number
  readonly failure: unknown
}

const nothingYet: Mapped = {documents: [], among: 0, places: [], share: 0, failure: null}

function useMap(space: SpaceInfo, field: string): Mapped {
  const [mapped, setMapped] = useState(nothingYet)
  useEffect(() => {
    const stopping = new AbortController()
    const {signal} = stopping
    const make = async () => {
      const dimension = (space.schema?.fields ?? []).find(({name}) => name === field)?.dimension ?? 1
      const count = Math.min(documentsMax, Math.ceil(numbersMax / dimension))
      const sample = await sampleDocuments(space, count, signal)
      // After an upgrade, the router may have the file under another name.
      const {layOut} = await import('./embedding.js').catch(() => {
        throw new Error(t('The code of the map was not loaded. Reload the page.'))
      })
      const documents = sample.documents.filter((document) => Array.isArray(document[field]))
      const show = (places: Places, share: number) =>
        setMapped({documents, among: sample.among, places, share, failure: null})
      if (documents.length < documentsMin)
        return show(
          documents.map((_, at) => [at, 0]),
          1,
        )
      const vectors = documents.map((document) => document[field] as number[])
      await layOut(vectors, show, signal)
    }
    setMapped(nothingYet)
    make().catch((failure: unknown) => {
      if (!signal.aborted) setMapped({...nothingYet, failure})
    })
    return () => stopping.abort()
  }, [space, field])
  return mapped
}

interface ScatterProps {
  readonly documents: readonly Doc[]
  readonly places: Places
  readonly colouring: Colouring
  readonly onPoint: (document: Doc | null) => void
  readonly onChoose: (document: Doc) => void
}

const side = 720
const margin = 16
/** How near the pointer has to be to a document, in units of the canvas. */
const reach = 18

function Scatter({documents, places, colouring, onPoint, onChoose}: ScatterProps) {
  const canvas = useRef<HTMLCanvasElement>(null)
  const points = useMemo(() => fitted(places), [places])
  useEffect(() => {
    const context = canvas.current?.getContext('2d')
    if (context == null) return
    context.clearRect(0, 0, side, side)
    context.globalAlpha = 0.85
    for (const [at, [x, y]] of points.entries()) {
      const document = documents[at]
      if (document === undefined) continue
      context.fillStyle = colouring.colourOf(document)
      context.beginPath()
      context.arc(x, y, 5, 0, 7)
      context.fill()
    }
  }, [points, colouring, documents])
  const nearest = ({offsetX, offsetY}: MouseEvent): Doc | null => {
    const scale = side / (canvas.current?.clientWidth || side)
    let [best, distance] = [-1, reach]
    for (const [at, [x, y]] of points.entries()) {
      const away = Math.hypot(x - offsetX * scale, y - offsetY * scale)
      if (away < distance) [best, distance] = [at, away]
    }
    return documents[best] ?? null
  }
  return (
    <canvas
      ref={canvas}
      width={side}
      height={side}
      role="img"
      aria-label={t('A map of {count} document(s)', {count: documents.length})}
      onPointerMove={(event) => onPoint(nearest(event))}
      onClick={(event) => {
        const document = nearest(event)
        if (document !== null) onChoose(document)
      }}
    />
  )
}

/** Moves and scales the places so that they fill the canvas. On an axis where they do not differ, they are in the middle. */
function fitted(places: Places): readonly (readonly [number, number])[] {
  const range = (axis: number): readonly [number, number] => {
    const values = places.map((place) => place[axis] ?? 0)
    return [Math.min(...values), Math.max(...values)]
  }
  const ranges = [range(0), range(1)] as const
  const scale = (value: number, [from, to]: readonly [number, number]) =>
    margin + (to > from ? (value - from) / (to - from) : 0.5) * (side - 2 * margin)
  return places.map(([x = 0, y = 0]) => [scale(x, ranges[0]), scale(y, ranges[1])])
}
