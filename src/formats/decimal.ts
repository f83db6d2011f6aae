/** A number of a file that a double may not hold, with all its digits. */
export class Decimal {
  /** `text` is a number of JSON. */
  constructor(readonly text: string) {}

  /** `unscaled` × 10^−`scale`, without zeros at the end of the fraction. */
  static scaled(unscaled: bigint, scale: number): Decimal {
    if (scale <= 0) return new Decimal(String(unscaled * 10n ** BigInt(-scale)))
    const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0')
    const fraction = digits.slice(-scale).replace(/0+$/, '')
    return new Decimal(`${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}${fraction === '' ? '' : `.${fraction}`}`)
  }

  /** Null if it has a fraction. Beyond the range of every integer type, it is only some number that large. */
  get whole(): bigint | null {
    const {digits, exponent} = partsOf(this.text)
    if (digits === '') return 0n
    if (exponent < 0) return null
    return BigInt(`${this.text[0] === '-' ? '-' : ''}${digits}`) * 10n ** BigInt(Math.min(exponent, exponentMax))
  }

  /** Whether the nearest double, printed with as many digits, is this number again. */
  get fitsDouble(): boolean {
    const double = Number(this.text)
    const {digits, exponent} = partsOf(this.text)
    if (digits === '') return true
    if (!Number.isFinite(double) || digits.length > precisionMax) return false
    return [String(double), double.toPrecision(digits.length)]
      .map(partsOf)
      .some((printed) => printed.digits === digits && printed.exponent === exponent)
  }

  toString(): string {
    return this.text
  }

  /** A text keeps the digits that a number of JSON would lose. */
  toJSON(): number | string {
    return this.fitsDouble && Math.abs(Number(this.text)) <= Number.MAX_SAFE_INTEGER ? Number(this.text) : this.text
  }
}

const exponentMax = 40
/** Of `toPrecision`. */
const precisionMax = 100

/** The magnitude is `digits` × 10^`exponent`, and the digits neither begin nor end with 0. */
function partsOf(text: string): {readonly digits: string; readonly exponent: number} {
  const [, whole = '', fraction = '', power = '0'] = /^-?(\d*)(?:\.(\d*))?(?:e([-+]?\d+))?$/i.exec(text) ?? []
  const all = (whole + fraction).replace(/^0+/, '')
  let end = all.length
  while (all[end - 1] === '0') end--
  return {digits: all.slice(0, end), exponent: Number(power) - fraction.length + all.length - end}
}
