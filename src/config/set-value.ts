/**
 * Changes one value in the text of a TOML file. Comments, order and layout stay as they are, which a writer that works on the
 * parsed tree could not guarantee.
 */
import {sentence} from '../entity/sentence.js'
import {configError, misuse} from '../errors/coded-error.js'
import {loadConfig} from './load.js'
import {type ConfigFinding, requireConfig} from './loaded.js'
import {didYouMean} from './nearest.js'
import {allKeys} from './schema.js'
import {tomlPlaces} from './toml-lines.js'

export interface SetValue {
  readonly text: string
  /** The literals in the text; null if the key was absent. */
  readonly before: string | null
  readonly after: string
}

/**
 * Writes `value` as it is if it is TOML that the key accepts, otherwise as a string. Errors: USAGE for an unknown key;
 * CONFIG_ERROR if the value causes a new fault, or the text is not TOML.
 */
export function setValue(text: string, key: string, value: string, path: string): SetValue {
  requireKey(key)
  // Faults that the file has already are tolerated, but not one of this key: another wrong value can have the same text.
  const known = faultsOf(text, path).filter((fault) => fault.key !== key.toLowerCase())
  if (known.some((fault) => fault.key === '')) requireConfig(loadConfig(text, path))
  // The first key of a new table leaves its other keys missing.
  const isFresh = (fault: ConfigFinding) => String(fault.text) !== 'missing' && !known.some((old) => isSame(old, fault))
  let refusal: ConfigFinding | undefined
  for (const literal of [value, JSON.stringify(value)]) {
    const changed = withLiteral(text, key, literal)
    const fresh = faultsOf(changed.text, path).filter(isFresh)
    if (fresh.length === 0 && isOneValue(changed.text, key, literal)) return changed
    // what is wrong with the value as it was typed says more than what is wrong with it as a string
    if (refusal === undefined || refusal.key === '') refusal = fresh.find(({key}) => key !== '') ?? refusal ?? fresh[0]
  }
  const other = refusal?.key && refusal.key !== key.toLowerCase() ? `${refusal.key}: ` : ''
  throw configError(`${key} = ${value}: ${other}${refusal?.text ?? 'not a single TOML value'}`, refusal?.hint)
}

function withLiteral(text: string, key: string, literal: string): SetValue {
  const places = tomlPlaces(text)
  const path = key.toLowerCase()
  const span = places.values.get(path)
  if (span !== undefined) {
    const before = text.slice(span.start, span.end)
    return {text: text.slice(0, span.start) + literal + text.slice(span.end), before, after: literal}
  }
  const [section, name] = partsOf(path)
  const header = places.headers.get(section)
  const eol = text.includes('\r\n') ? '\r\n' : '\n'
  const line = `${name} = ${literal}${eol}`
  if (header !== undefined) {
    const end = text.indexOf('\n', header.end)
    const at = end < 0 ? text.length : end + 1
    const before = text.slice(0, at)
    return {text: `${before}${before.endsWith('\n') ? '' : eol}${line}${text.slice(at)}`, before: null, after: literal}
  }
  if ([...places.values.keys()].some((other) => other === section || other.startsWith(`${section}.`)))
    throw misuse(`${section} is written without a header of its own, so add ${name} in an editor`)
  if (section.includes('[')) throw misuse(`${section} does not exist in the file`, 'first add a [[masters]] entry')
  const gap = text === '' || /\n\r?\n$/.test(text) ? '' : text.endsWith('\n') ? eol : eol + eol
  return {text: `${text}${gap}[${section}]${eol}${line}`, before: null, after: literal}
}

/** A literal with a line end or a comment in it would change more than the value. */
function isOneValue(text: string, key: string, literal: string): boolean {
  const span = tomlPlaces(text).values.get(key.toLowerCase())
  return span !== undefined && text.slice(span.start, span.end) === literal
}

function partsOf(path: string): [section: string, name: string] {
  const at = path.lastIndexOf('.')
  return [path.slice(0, at), path.slice(at + 1)]
}

/** Errors: USAGE. */
function requireKey(key: string): void {
  const plain = key.toLowerCase().replace(/\[\d+\]/, '')
  const isElement = /^masters\[\d+\]\./i.test(key)
  if (allKeys.includes(plain) && plain.startsWith('masters.') === isElement) return
  throw misuse(
    sentence`unknown key: ${key}`,
    plain.startsWith('masters.')
      ? 'for the first master, write masters[0].KEY'
      : (didYouMean(plain, allKeys) ?? sentence`to list all keys: vearchctl config show`),
  )
}

function faultsOf(text: string, path: string): ConfigFinding[] {
  return loadConfig(text, path, {isStrict: true}).findings.filter(({severity}) => severity === 'error')
}

function isSame(a: ConfigFinding, b: ConfigFinding): boolean {
  return a.key === b.key && String(a.text) === String(b.text)
}
