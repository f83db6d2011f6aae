/** The fixed texts of help pages, and how the texts of the commands are looked up, in each language. */
import type {ManifestCommand} from '../manifest.js'

/** Every language has the texts that English has. */
export type HelpWords = Readonly<typeof englishHelp>

export const englishHelp = {
  headers: {
    version: 'VERSION',
    usage: 'USAGE',
    topics: 'TOPICS',
    commands: 'COMMANDS',
    arguments: 'ARGUMENTS',
    description: 'DESCRIPTION',
    aliases: 'ALIASES',
    examples: 'EXAMPLES',
    /** Header of a group of flags; null: flags of the command itself. */
    flags: (group: string | null): string => (group === null ? 'FLAGS' : `${group} FLAGS`),
  },
  required: '(required) ',
  initially: (value: string) => `default: ${value}`,
  oneOf: (options: string) => `<options: ${options}>`,
  /** Description of the program. */
  about: (english: string) => english,
  topic: (_name: string, english: string) => english,
  summary: ({summary = ''}: ManifestCommand) => summary,
  description: ({description = ''}: ManifestCommand) => description,
  /** Meaning of a flag or an argument. */
  parameter: (english: string) => english,
}
