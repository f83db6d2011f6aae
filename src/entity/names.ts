/** Vearch's rule for the names of dbs, spaces, aliases, users and roles. */
const nameLengthMax = 512

const forbidden = new Set('\t\n\v\f\r \u0085\u00A0\\+-!*/():^[]"{}~%&\'<>?')

/** Returns why the name is not allowed, or null. `kind` says what is named: `db`, `space`. */
export function nameFault(kind: string, name: string): string | null {
  if (name === '') return `${kind} name can not set empty string`
  if (name.length > nameLengthMax) return `${kind} name is longer than ${nameLengthMax} characters`
  if (/^\p{N}/u.test(name)) return `${kind} name : ${name} can not start with num`
  // In a URL, they would address something else.
  if (name === '.' || name === '..') return `${kind} name can not be ${name}`
  if (name.startsWith('_')) return `${kind} name : ${name} can not start with _`
  const bad = [...name].find((character) => forbidden.has(character) || /\p{Cs}/u.test(character))
  return bad === undefined ? null : `${kind} name : ${name} can not has char in name ${JSON.stringify(bad)}`
}
