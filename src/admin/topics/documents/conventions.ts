/**
 * How a file writes numbers and dates, found in its first rows. Where they leave it open, the operator decides: a wrong guess would
 * store other values without an error. Pure.
 */
import {FieldType} from '../../../entity/field.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {type CodedError, misuse} from '../../../errors/coded-error.js'
import {type DateOrder, orderIn} from './written-date.js'
import {type DecimalSign, decimalSignIn} from './written-number.js'

export interface Conventions {
  readonly decimal: DecimalSign
  /** If the sign is only assumed: the kinds of numbers that cannot be read without knowing it. */
  readonly undecided?: readonly ReturnType<typeof decimalSignIn>[]
  /** Null if no date needs it. */
  readonly dates: DateOrder | null
}

export interface WrittenCell {
  readonly text: string
  readonly place: number
  readonly field: string
  readonly type: FieldType
}

export const numberTypes: readonly FieldType[] = [FieldType.int, FieldType.long, FieldType.float, FieldType.double]
const integerTypes: readonly FieldType[] = [FieldType.int, FieldType.long]

/** `wanted` are the operator's own decisions. `usesSemicolons` is a sign of decimal commas. Errors: USAGE. */
export function conventionsOf(
  cells: readonly WrittenCell[],
  wanted: {readonly decimal: DecimalSign | null; readonly dates: DateOrder | null},
  usesSemicolons: boolean,
): Conventions {
  return {
    ...(wanted.decimal === null ? decimalSign(cells, usesSemicolons) : {decimal: wanted.decimal}),
    dates: wanted.dates ?? dateOrder(cells),
  }
}

function decimalSign(cells: readonly WrittenCell[], usesSemicolons: boolean): Omit<Conventions, 'dates'> {
  const proofs = cells
    .filter(({type}) => numberTypes.includes(type))
    .map((cell) => ({cell, proof: decimalSignIn(cell.text, integerTypes.includes(cell.type))}))
  if (proofs.some(({proof}) => proof === '.')) return {decimal: '.'}
  if (proofs.some(({proof}) => proof === ',')) return {decimal: ','}
  const undecided: Conventions['undecided'] = usesSemicolons ? ['either', 'likely .'] : ['either']
  const open = proofs.find(({proof}) => undecided.includes(proof))
  if (open === undefined) return {decimal: '.', undecided}
  throw ambiguous(open.cell, sentence`name the decimal sign: --decimal . or --decimal ,`)
}

function dateOrder(cells: readonly WrittenCell[]): DateOrder | null {
  const proofs = cells.filter(({type}) => type === FieldType.date).map((cell) => ({cell, proof: orderIn(cell.text)}))
  const proved = proofs.find(({proof}) => proof === 'dmy' || proof === 'mdy')?.proof
  if (proved === 'dmy' || proved === 'mdy') return proved
  const open = proofs.find(({proof}) => proof === 'either')
  if (open === undefined) return null
  throw ambiguous(open.cell, sentence`name the order of day and month: --dates dmy or --dates mdy`)
}

function ambiguous({place, field, text}: WrittenCell, hint: Text): CodedError {
  return misuse(sentence`line ${place}: ${field} ${text} can be read in two ways`, hint)
}
