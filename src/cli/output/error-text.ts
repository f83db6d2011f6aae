/**
 * The message of an error as people read it. Masters answer in Vearch's wording: `space_not_exist:db:[shop] space:[items]` becomes
 * `no such space: shop/items`. Programs get the message unchanged, in JSON.
 */
import type {ErrorName} from '../../errors/codes.js'
import type {Words} from '../words.js'
import type {Failure} from './envelope.js'

export function errorText(
  {code, message}: Pick<Failure, 'code' | 'message'>,
  {language, titles, kinds, translate}: Words,
): string {
  const said = translate(message)
  const english = String(message)
  if (said !== english) return said
  const detail = english.startsWith(`${code.toLowerCase()}:`) ? english.slice(code.length + 1).trim() : english
  const own = detail.replace(/\b(\w+):\[([^\]]*)\]/g, '$1 $2')
  const title = titles[code as ErrorName] ?? (language === 'en' ? undefined : kinds[code as ErrorName])
  if (title === undefined) return own
  const name = nameIn(detail, code)
  if (name === '' || name === title) return title
  if (name !== null) return `${title}: ${name}`
  // an English title would repeat what an English sentence says
  return /^[ -~]*$/.test(title) ? own : `${title}: ${own}`
}

const bracketed = /^(?:[\w ]+:\[[^\]]*\] ?)+(?:already exists|has spaces)?$/
const dbTaken = /^dbname (\S+) already exists$/

/**
 * What to show behind the title: the name that is the whole message, or an address with its failure (`10.0.0.1:2379: ECONNREFUSED`);
 * empty if the message only repeats the code; null if the message is a sentence.
 */
function nameIn(detail: string, code: string): string | null {
  if (detail.replaceAll(' ', '_').toLowerCase() === code.toLowerCase()) return ''
  if (bracketed.test(detail)) return [...detail.matchAll(/\[([^\]]*)\]/g)].map(([, name]) => name).join('/')
  const [, name = null] = dbTaken.exec(detail) ?? /^(?:partition |node )?(\S+|\S+:\d+: .+)$/s.exec(detail) ?? []
  return name
}
