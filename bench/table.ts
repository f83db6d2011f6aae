import Table from 'cli-table3'

/** One line of the report. If `wanted` is given, it is the value that must be reached. */
export interface Row {
  readonly what: string
  readonly figure: string
  readonly wanted?: string
  readonly reached?: boolean
  /** A further goal, which need not be reached. */
  readonly aim?: string
}

/** Upper bounds of a figure. */
export interface Goal {
  readonly must?: number
  readonly aim?: number
}

export function print(title: string, rows: readonly Row[]): void {
  const columns = rows.some(({aim}) => aim !== undefined) ? 5 : 4
  const table = new Table({
    head: [title, 'measured', 'wanted', '', 'aim'].slice(0, columns),
    style: {head: [], border: [], compact: true},
  })
  for (const {what, figure, wanted = '', reached, aim = ''} of rows) {
    const verdict = reached === undefined ? '' : reached ? 'reached' : 'NOT REACHED'
    table.push([what, figure, wanted, verdict, aim].slice(0, columns))
  }
  process.stdout.write(`${table}\n`)
}

export function atLeast(what: string, ratio: number, wanted: number): Row {
  return {what, figure: ratio.toFixed(2), wanted: `at least ${wanted}`, reached: ratio >= wanted}
}

export function atMost(what: string, milliseconds: number, wantedMs: number): Row {
  return {
    what,
    figure: `${Math.round(milliseconds)} ms`,
    wanted: `under ${wantedMs} ms`,
    reached: milliseconds < wantedMs,
  }
}

/** A row whose `figure` is the text for `value`, in the unit of the goal. */
export function goalRow(what: string, figure: string, value: number, {must, aim}: Goal): Row {
  const short = (bound: number) => Number(bound.toFixed(2))
  return {
    what,
    figure,
    ...(must === undefined ? {} : {wanted: `at most ${short(must)}`, reached: value <= must}),
    ...(aim === undefined ? {} : {aim: `${short(aim)}: ${value <= aim ? 'reached' : 'not yet'}`}),
  }
}

export function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length
}

export function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN
}
