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
          pointed={pointed}
          onPoint={setPointed}
          onChoose={({_id}) => location.assign(searchAddress(space, _id, new URLSearchParams({field: vectorField})))}
        />
        <div aria-live="polite" aria-atomic="true">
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
  readonly pointed: Doc | null
  readonly onPoint: (document: Doc | null) => void
  readonly onChoose: (document: Doc) => void
}

const side = 720
const margin = 16
/** How near the pointer has to be to a document, in units of the canvas. */
const reach = 18

type Point = readonly [x: number, y: number]

const directions: Readonly<Record<string, Point>> = {
  ArrowLeft: [-1, 0],
  ArrowRight: [1, 0],
  ArrowUp: [0, -1],
  ArrowDown: [0, 1],
}

function Scatter({documents, places, colouring, pointed, onPoint, onChoose}: ScatterProps) {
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
    return documents[closest(points, ([x, y]) => Math.hypot(x - offsetX * scale, y - offsetY * scale), reach)] ?? null
  }
  const marked = pointed === null ? undefined : points[documents.indexOf(pointed)]
  const press = (event: KeyboardEvent) => {
    if (event.key === 'Enter' && pointed !== null) onChoose(pointed)
    const direction = directions[event.key]
    // With these keys, an arrow is the browser's Back or Forward.
    if (direction === undefined || event.altKey || event.metaKey) return
    event.preventDefault()
    canvas.current?.scrollIntoView({block: 'nearest'})
    onPoint(documents[step(points, marked, direction)] ?? pointed)
  }
  const [x, y] = marked?.map((value) => (100 * value) / side) ?? []
  return (
    <>
      {/* biome-ignore lint/a11y/noInteractiveElementToNoninteractiveRole: with this role, screen readers pass the arrow keys on */}
      <canvas
        ref={canvas}
        width={side}
        height={side}
        tabIndex={documents.length > 0 ? 0 : -1}
        role="application"
        aria-label={t('A map of {count} document(s)', {count: documents.length})}
        aria-describedby="map-keys"
        onKeyDown={press}
        onPointerMove={(event) => onPoint(nearest(event))}
        onClick={(event) => {
          const document = nearest(event)
          if (document !== null) onChoose(document)
        }}
      />
      {x !== undefined && <span class={x < 50 ? 'ring left' : 'ring'} style={{left: `${x}%`, top: `${y}%`}} />}
      <p id="map-keys" class="fine">
        {t('Arrow keys go from point to point. Enter finds similar documents.')}
      </p>
    </>
  )
}

/** The index of the point with the least distance below `limit`, or -1. */
function closest(points: readonly Point[], distanceOf: (point: Point) => number, limit = Infinity): number {
  const distances = points.map(distanceOf)
  const least = Math.min(...distances)
  return least < limit ? distances.indexOf(least) : -1
}

/**
 * The index of the point that an arrow key leads to, or -1: at first the one in the middle, then the closest within 45° of
 * the direction. By Manhattan distance, a step towards a point never leads away from it, so all can be reached.
 */
function step(points: readonly Point[], from: Point | undefined, [right, down]: Point): number {
  if (from === undefined) return closest(points, ([x, y]) => Math.hypot(x - side / 2, y - side / 2))
  return closest(points, ([x, y]) => {
    const [dx, dy] = [x - from[0], y - from[1]]
    const [ahead, aside] = [dx * right + dy * down, Math.abs(dx * down + dy * right)]
    return ahead > 0 && aside <= ahead ? ahead + aside : Infinity
  })
}

/** Moves and scales the places so that they fill the canvas. On an axis where they do not differ, they are in the middle. */
function fitted(places: Places): readonly Point[] {
  const range = (axis: number): readonly [number, number] => {
    const values = places.map((place) => place[axis] ?? 0)
    return [Math.min(...values), Math.max(...values)]
  }
  const ranges = [range(0), range(1)] as const
  const scale = (value: number, [from, to]: readonly [number, number]) =>
    margin + (to > from ? (value - from) / (to - from) : 0.5) * (side - 2 * margin)
  return places.map(([x = 0, y = 0]) => [scale(x, ranges[0]), scale(y, ranges[1])])
}
