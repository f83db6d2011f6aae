/** Writes the list of all commands in Markdown, from the manifest. Their flags and details are left to `--help`. */
import {argumentNames, type Manifest, type ManifestCommand, type ManifestFlag} from '../../src/cli/manifest.js'
import {anchorsOf} from './page-contents.js'

const loneCommands = 'General'
const sharedFlags = 'Flags of every command'
/** Groups of the flags that every command has, in the order of the page. */
const globalGroups = ['TARGET', 'OUTPUT', 'CHANGES'] as const

export function referencePage({commands, flags}: Manifest): string {
  const topics = byTopic(Object.values(commands).filter(({hidden}) => hidden !== true))
  const sections = [
    '# Commands',
    'Every command in one line. `vearchctl COMMAND --help` has its flags, examples and details, and\n[Command line](cli.md) explains what all commands share. `npm run docs` writes this page.',
    [...topics.keys(), sharedFlags].map((title) => `[${title}](#${anchorsOf([title])[0]})`).join(' ·\n'),
    ...[...topics].map(([topic, members]) => `## ${topic}\n\n${members.map(commandLine).join('\n')}`),
    `## ${sharedFlags}`,
    'They can also be placed before the command.',
    ...globalGroups.map(
      (group) => `### ${group}\n\n${flagLines(Object.values(flags).filter(({helpGroup}) => helpGroup === group))}`,
    ),
  ]
  return `${sections.join('\n\n')}\n`
}

/** In the order of the alphabet, after the commands that are alone in their topic. */
function byTopic(commands: ManifestCommand[]): ReadonlyMap<string, readonly ManifestCommand[]> {
  const topicOf = ({id}: ManifestCommand) => id.replace(/:.*/, '')
  const topics = new Map<string, ManifestCommand[]>([[loneCommands, []]])
  for (const command of commands.sort((a, b) => (a.id < b.id ? -1 : 1))) {
    const isAlone = commands.every((other) => other === command || topicOf(other) !== topicOf(command))
    const topic = isAlone ? loneCommands : topicOf(command)
    topics.set(topic, [...(topics.get(topic) ?? []), command])
  }
  return topics
}

function commandLine(command: ManifestCommand): string {
  const {id, summary, aliases = [], hiddenAliases = []} = command
  const code = (words: string) => `\`${words.replaceAll(':', ' ')}\``
  const others = [...aliases, ...hiddenAliases].map(code).join(', ')
  return `- ${code([id, ...argumentNames(command)].join(' '))}: ${summary}${others === '' ? '' : ` Also ${others}.`}`
}

function flagLines(flags: readonly ManifestFlag[]): string {
  return flags
    .filter(({hidden}) => hidden !== true)
    .map(flagLine)
    .join('\n')
}

function flagLine(flag: ManifestFlag): string {
  const {name, char, type, description = '', helpValue, options, env, allowNo, default: initial} = flag
  const value = type === 'boolean' ? '' : ` ${helpValue ?? 'VALUE'}`
  const short = char === undefined ? '' : `-${char}, `
  const facts = [
    env === undefined ? '' : `\`${env}\``,
    initial === undefined || type === 'boolean' ? '' : `default ${initial}`,
  ]
  const more = facts.filter((fact) => fact !== '')
  return `- \`${short}--${allowNo === true ? '[no-]' : ''}${name}${value}\`: ${description}${oneOf(options)}${more.length === 0 ? '' : ` (${more.join('; ')})`}`
}

function oneOf(options: readonly string[] | undefined): string {
  return options === undefined ? '' : `; one of ${options.join(', ')}`
}
