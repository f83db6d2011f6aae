/**
 * Parses the words of a command line into flags and arguments.
 *
 * The command line library defines what a line means and reports its mistakes. Loading it takes longer than everything else that
 * most commands do, so lines of the usual form are parsed without it (`usual-line.ts`). A random test compares the two parsers.
 */
import {type Parameters, type Parsed, usualLine} from './usual-line.js'

/** `id` is that of the command, for the hint of an error. Errors: USAGE. */
export async function parse(argv: readonly string[], parameters: Parameters, id = ''): Promise<Parsed> {
  const parsed = await usualLine(argv, parameters, process.env)
  if (parsed !== null) return parsed
  try {
    return await parseWithLibrary(argv, parameters)
  } catch (thrown) {
    const {usageError} = await import('./usage-error.js')
    throw usageError(thrown, argv, parameters, id)
  }
}

export async function parseWithLibrary(argv: readonly string[], parameters: Parameters): Promise<Parsed> {
  const library = await import('@oclif/core/parser')
  // The library writes a flag's name into its definition, which several flags may share.
  const own = Object.fromEntries(Object.entries(parameters.flags).map(([name, flag]) => [name, {...flag}]))
  const {flags, args, argv: words, raw} = await library.parse([...argv], {...parameters, flags: own})
  return {flags, args, words, typed: new Set(raw.flatMap((token) => (token.type === 'flag' ? [token.flag] : [])))}
}
