/**
 * Numbers as people and spreadsheets write them: with a decimal comma, with groups of three digits, with a currency sign. Pure.
 *
 * `1,234` is a thousand or little more than one; `DecimalSign` decides.
 */
export type DecimalSign = '.' | ','

/** A longer text is not looked at as a number that people wrote. */
const charactersMax = 100

/** What a text proves about the decimal sign; `either` if both readings are possible, and null if it has neither sign. */
export function decimalSignIn(written: string, isInteger: boolean): DecimalSign | 'either' | 'likely .' | null {
  const text = bare(written)
  if (!/^[-+]?[\d.,]*\d[\d.,]*(?:[eE][-+]?\d+)?$/.test(text)) return null
  const [comma, point] = [text.lastIndexOf(','), text.lastIndexOf('.')]
  if (comma >= 0 && point >= 0) return comma > point ? ',' : '.'
  if (comma < 0 && point < 0) return null
  const sign = comma >= 0 ? ',' : '.'
  const other = comma >= 0 ? '.' : ','
  const parts = text.replace(/^[-+]/, '').split(sign)
  const areGroups = /^[1-9]\d{0,2}$/.test(parts[0] ?? '') && parts.slice(1).every((part) => /^\d{3}$/.test(part))
  if (parts.length > 2) return areGroups ? other : null
  if (!areGroups) return isInteger && !/^0*$/.test(parts[1] ?? '') ? null : sign
  if (isInteger) return other
  return sign === ',' ? 'either' : 'likely .'
}

/** Returns the number in the form of JSON; null if it is not a number. */
export function writtenNumber(written: string, decimal: DecimalSign): string | null {
  if (decimal === '.' && /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?$/.test(written)) return written
  const grouping = decimal === '.' ? ',' : '.'
  const text = bare(written)
  const [, sign = '', whole = '', fraction = '', exponent = ''] =
    (decimal === '.'
      ? /^([-+]?)([\d,]*)(?:\.(\d*))?([eE][-+]?\d+)?$/
      : /^([-+]?)([\d.]*)(?:,(\d*))?([eE][-+]?\d+)?$/
    ).exec(text) ?? []
  if (whole + fraction === '') return null
  if (whole.includes(grouping) && !/^[1-9]\d{0,2}(?:[.,]\d{3})+$/.test(whole)) return null
  const digits = whole.replaceAll(grouping, '').replace(/^0+(?=\d)/, '') || '0'
  return `${sign === '-' ? '-' : ''}${digits}${fraction === '' ? '' : `.${fraction}`}${exponent}`
}

export function currencyIn(text: string): string | undefined {
  return /\p{Sc}/u.exec(text)?.[0]
}

/** Without spaces and apostrophes between groups, without a currency sign at either end, and with plain digits and signs. */
function bare(written: string): string {
  // NFKC would turn 10⁶ into 106.
  if (written.length > charactersMax || /\p{No}/u.test(written)) return written
  return written
    .normalize('NFKC')
    .replace(/(?<=^\D*\d{1,3}(?:[\s'’_]\d{3})*)[\s'’_](?=\d{3}(?!\d))|(?<!\d\s*)[\s\p{Sc}]|[\s\p{Sc}](?!\s*\d)/gu, '')
    .replace(/^[−–]/u, '-')
}
