/** Colours for the values of a field: one for each of a few values, or a scale for many numbers. */
import type {Doc} from './documents.js'
import {valueText} from './value-text.js'

const few = [
  '#4878b0',
  '#e8882c',
  '#d9514f',
  '#5aa9a5',
  '#4f9a48',
  '#d4ac2b',
  '#a2699a',
  '#f08b98',
  '#8f6a52',
  '#8d8a86',
]

export interface Colouring {
  readonly legend: readonly {readonly label: string; readonly colour: string}[]
  colourOf(document: Doc): string
}

export function colouringBy(field: string, documents: readonly Doc[]): Colouring {
  const textOf = (document: Doc) => valueText(document[field]) || absent
  const counts = new Map<string, number>()
  for (const document of documents) counts.set(textOf(document), (counts.get(textOf(document)) ?? 0) + 1)
  const values = documents.map((document) => document[field]).filter((value) => value != null)
  const numbers = values.filter((value) => typeof value === 'number')
  if (counts.size > few.length && numbers.length === values.length)
    return scale(field, numbers, values.length < documents.length)
  const byNumber = (a: string, b: string) => a.localeCompare(b, 'en', {numeric: true})
  const commonest = [...counts]
    .sort(([, a], [, b]) => b - a)
    .slice(0, counts.size > few.length ? few.length - 1 : few.length)
  const colours = new Map(
    commonest
      .map(([value]) => value)
      .sort(byNumber)
      .map((value, at) => [value, few[at] ?? other]),
  )
  const legend = [...colours].map(([label, colour]) => ({label, colour}))
  return {
    legend: counts.size > colours.size ? [...legend, {label: '…', colour: other}] : legend,
    colourOf: (document) => colours.get(textOf(document)) ?? other,
  }
}

const other = '#8d8a86'
const absent = '–'

/** The numbers are not all equal. */
function scale(field: string, numbers: readonly number[], hasAbsent: boolean): Colouring {
  const lowest = Math.min(...numbers)
  const highest = Math.max(...numbers)
  const colourAt = (share: number) => `hsl(${260 - 215 * share} 65% ${42 + 12 * share}%)`
  const shareOf = (value: number) => (value - lowest) / (highest - lowest)
  // Three digits follow those that all numbers share, as years do.
  const sharedDigits = Math.max(0, Math.floor(Math.log10(Math.max(-lowest, highest) / (highest - lowest))))
  const format = {maximumSignificantDigits: sharedDigits + 3, useGrouping: 'min2'} as const
  const legend = [0, 0.5, 1].map((share) => ({
    label: (lowest + share * (highest - lowest)).toLocaleString('en', format),
    colour: colourAt(share),
  }))
  return {
    legend: hasAbsent ? [...legend, {label: absent, colour: other}] : legend,
    colourOf: ({[field]: value}) => (typeof value === 'number' ? colourAt(shareOf(value)) : other),
  }
}
