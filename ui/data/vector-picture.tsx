/** A vector that is a square image of grey values, drawn as that image. */
import {useEffect, useRef} from 'preact/hooks'
import {t} from '../words.js'
import type {Doc} from './documents.js'

const sideMin = 8

/**
 * In an image, a value is near the one above it. In an embedding, which would be drawn as noise, the two differ as any two
 * values do: by twice the variance, in the mean of their squares.
 */
export function arePictures(documents: readonly Doc[], field: string): boolean {
  let [steps, variance] = [0, 0]
  for (const vector of documents.map((document) => document[field] as number[] | undefined)) {
    if (!Array.isArray(vector)) continue
    const side = Math.sqrt(vector.length)
    if (!Number.isInteger(side) || side < sideMin) return false
    const mean = vector.reduce((sum, value) => sum + value) / vector.length
    for (const [at, value] of vector.entries()) {
      steps += (value - (vector.at(at - side) ?? 0)) ** 2
      variance += (value - mean) ** 2
    }
  }
  return steps < 1.3 * variance
}

export function VectorPicture({vector, id}: {readonly vector: readonly number[]; readonly id: string}) {
  const canvas = useRef<HTMLCanvasElement>(null)
  useEffect(() => {
    const draw = () => canvas.current !== null && drawVector(canvas.current, vector)
    draw()
    addEventListener('colours', draw)
    return () => removeEventListener('colours', draw)
  }, [vector])
  return <canvas class="vector" ref={canvas} role="img" aria-label={t('The vector of {id}', {id})} />
}

function drawVector(canvas: HTMLCanvasElement, vector: readonly number[]): void {
  const columns = Math.ceil(Math.sqrt(vector.length))
  const rows = Math.ceil(vector.length / columns)
  canvas.width = columns
  canvas.height = rows
  const context = canvas.getContext('2d')
  if (context === null) return
  const image = context.createImageData(columns, rows)
  let [lowest, highest] = [0, 0]
  for (const value of vector) {
    lowest = Math.min(lowest, value)
    highest = Math.max(highest, value)
  }
  const largest = Math.max(-lowest, highest) || 1
  const style = getComputedStyle(canvas)
  const [none, more, less] = ['--vector-none', '--vector-more', '--vector-less'].map((name) =>
    rgb(style.getPropertyValue(name)),
  ) as [Rgb, Rgb, Rgb]
  for (const [at, value] of vector.entries()) {
    const share = Math.abs(value) / largest
    const towards = value < 0 ? less : more
    for (let part = 0; part < 3; part++) {
      const from = none[part] ?? 0
      image.data[at * 4 + part] = from + ((towards[part] ?? 0) - from) * share
    }
    image.data[at * 4 + 3] = 255
  }
  context.putImageData(image, 0, 0)
}

type Rgb = readonly [number, number, number]

function rgb(colour: string): Rgb {
  const value = Number.parseInt(colour.trim().slice(1), 16)
  return [(value >> 16) & 255, (value >> 8) & 255, value & 255]
}
