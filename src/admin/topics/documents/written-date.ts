/**
 * Dates as people and spreadsheets write them, beside those that a server reads itself. Pure.
 *
 * `01/02/2024` is 1 February or 2 January; `DateOrder` decides.
 */
import {parseDate, renderDate} from '../../../entity/date.js'

export type DateOrder = 'dmy' | 'mdy'

const months = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec']
/** A month may be named in these languages, if its first three letters are those of the English name. */
const languages = 'en de fr es ca it pt ro nl af sv da nb is pl sk sl hu et lv tr id ms fil sw'.split(' ')
const namesOfMonths = new Map<number, string>()

const time =
  '(?:[T ,]+(?<hour>\\d{1,2}):(?<minute>\\d{2})(?::(?<second>\\d{2})(?:[.,](?<fraction>\\d{1,9}))?)? ?(?<half>[AaPp]\\.?[Mm]\\.?)?)?(?: ?(?<zone>Z|UTC|GMT|[+-]\\d{2}(?::?\\d{2})?))?'
const withTime = (date: string) => new RegExp(`^${date}${time}$`, 'u')

const yearFirst = [
  withTime('(?<year>\\d{4})[-/.](?<month>\\d{1,2})[-/.](?<day>\\d{1,2})'),
  withTime('(?<year>\\d{4})年(?<month>\\d{1,2})月(?<day>\\d{1,2})日'),
  withTime('(?<year>(?:19|20)\\d{2})(?<month>0[1-9]|1[0-2])(?<day>0[1-9]|[12]\\d|3[01])'),
]
const named = [
  withTime(
    '(?:\\p{L}{3,9}\\.?,? )?(?<day>\\d{1,2})(?:st|nd|rd|th|\\.)?[ -](?<name>\\p{L}{3,9})\\.?,?[ -](?<year>\\d{4})',
  ),
  withTime('(?:\\p{L}{3,9}\\.?,? )?(?<name>\\p{L}{3,9})\\.? (?<day>\\d{1,2})(?:st|nd|rd|th)?,? (?<year>\\d{4})'),
]
/** With dots, as in German and many other languages, the day always comes first. */
const dayFirst = withTime('(?<day>\\d{1,2})\\.(?<month>\\d{1,2})\\.(?<year>\\d{4})')
const eitherFirst = withTime('(?<first>\\d{1,2})(?<sign>[/-])(?<second_>\\d{1,2})\\k<sign>(?<year>\\d{4})')

type Parts = Readonly<Record<string, string | undefined>>

/** Which order a text proves: the day can be more than 12. Null if it has another form; `either` if both orders are possible. */
export function orderIn(text: string): DateOrder | 'either' | null {
  const {first, second_: second} = eitherFirst.exec(text.trim())?.groups ?? {}
  if (first === undefined || second === undefined) return null
  if (Number(first) > 12) return 'dmy'
  if (Number(second) > 12) return 'mdy'
  return Number(first) === Number(second) ? null : 'either'
}

/** Returns the date as RFC 3339 in UTC; null if it is not a date. */
export function writtenDate(written: string, order: DateOrder | null): string | null {
  const text = written.trim()
  if (/^-?\d{9,19}$/.test(text)) return renderDate(BigInt(text) * epochUnit(text))
  const nanos = parseDate(text)
  // A server takes the name of any zone for UTC.
  if (nanos !== null) return /:\d\d(?:[.,]\d+)? (?!UTC|GMT)[A-Z]{3,4}\b/.test(text) ? null : renderDate(nanos)
  for (const pattern of [...yearFirst, ...named, dayFirst]) {
    const parts = pattern.exec(text)?.groups
    if (parts !== undefined) return dateOf(parts, parts.month ?? monthNamed(parts.name), parts.day)
  }
  const parts = eitherFirst.exec(text)?.groups
  if (parts === undefined) return null
  const {first, second_: second} = parts
  if (order === null && Number(first) !== Number(second)) return null
  return order === 'dmy' ? dateOf(parts, second, first) : dateOf(parts, first, second)
}

/**
 * The nanoseconds in the unit of a time since 1970. That is seconds, unless the number is too large for them: 1e10 seconds
 * are in the year 2286, which no field holds.
 */
export function epochUnit(digits: string): bigint {
  const length = digits.replace('-', '').length
  return length <= 10 ? 1_000_000_000n : length <= 14 ? 1_000_000n : length <= 17 ? 1_000n : 1n
}

/** The name may be abbreviated, but "Decks" is no month. */
function monthNamed(name = ''): string | undefined {
  const at = months.indexOf(name.slice(0, 3).toLowerCase())
  if (at < 0) return undefined
  const plain = (text: string) => ` ${text.toLowerCase().normalize('NFD').replace(/\p{M}/gu, '')}`
  // Some languages inflect the month after a day: marzec, 15 marca.
  const forms = [{month: 'long'}, {day: 'numeric', month: 'long'}] as const
  const namesIn = (language: string) => forms.map((form) => new Date(2024, at, 15).toLocaleString(language, form))
  const names = namesOfMonths.getOrInsertComputed(at, () => plain(languages.flatMap(namesIn).join(' ')))
  return names.includes(plain(name)) ? String(at + 1) : undefined
}

function dateOf(parts: Parts, month = '', day = ''): string | null {
  const {year, hour = '0', minute = '00', second = '00', fraction, half, zone = ''} = parts
  // 2024-04-01-12 is a name, not a day in a zone.
  if (parts.hour === undefined && /^[+-]\d\d$/.test(zone)) return null
  if (Number(hour) > (/^a/i.test(half ?? '') ? 12 : 23)) return null
  const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + (/^p/i.test(half) ? 12 : 0)
  const two = (part: string | number) => String(part).padStart(2, '0')
  const offset = zone === '' || /^[ZUG]/.test(zone) ? 'Z' : zone.padEnd(5, '0')
  const rest = fraction === undefined ? '' : `.${fraction}`
  const text = `${year}-${two(month)}-${two(day)}T${two(hours)}:${minute}:${second}${rest}${offset}`
  const nanos = parseDate(text)
  return nanos === null ? null : renderDate(nanos)
}
