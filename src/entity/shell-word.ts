/** Commands that people paste into a shell. Names of databases, spaces and files may have signs that a shell takes for its own. */

/** The word as a shell reads it. */
export function shellWord(word: string): string {
  return /^[\w\p{L}\p{N}@%+=:,./-]+$/u.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
}

/** The words of a command that consists of such words. */
export function wordsOfCommand(command: string): string[] {
  const words = command.match(/(?:'[^']*'|\\'|[^\s'\\])+/g) ?? []
  return words.map((word) => word.replace(/'([^']*)'|\\'/g, (_, quoted?: string) => quoted ?? "'"))
}

/**
 * A command with each value as one word. Whatever users can name goes into a printed command through this:
 *
 *     shellCommand`vearchctl meta get ${key}`
 */
export function shellCommand(texts: TemplateStringsArray, ...values: readonly (string | number)[]): string {
  return texts.map((text, at) => text + (at < values.length ? shellWord(String(values[at])) : '')).join('')
}
