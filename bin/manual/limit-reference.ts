import {type Limit, limits} from '../../src/entity/limits.js'
import {markdownRows, withGenerated} from './markdown-rows.js'

const mib = 1024 * 1024

/** `docs/rest.md` with the table of limits as it ought to be. Throws if the page has no place for it. */
export function withLimits(page: string): string {
  const rows = Object.values<Limit>(limits).map((limit) => [limit.what, boundOf(limit)])
  return withGenerated(page, 'limits', markdownRows(['what', 'at most'], rows))
}

function boundOf({max, unit, note}: Limit): string {
  const bound = unit === undefined ? max.toLocaleString('en') : bytesText(max)
  return note === undefined ? bound : `${bound}; ${note}`
}

function bytesText(bytes: number): string {
  return bytes % mib === 0 ? `${bytes / mib} MiB` : `${bytes.toLocaleString('en')} bytes`
}
