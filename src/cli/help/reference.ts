/** Writes the reference page in Markdown, with every command, from the manifest. */
import {
  argumentNames,
  type Manifest,
  type ManifestCommand,
  type ManifestFlag,
  type ManifestParameter,
} from '../manifest.js'

/** Groups of the flags that every command has, in the order of the page. */
const globalGroups = ['TARGET', 'OUTPUT', 'CHANGES'] as const

export function referencePage({commands, flags}: Manifest): string {
  const listed = Object.values(commands)
    .filter(({hidden}) => hidden !== true)
    .sort((a, b) => (a.id < b.id ? -1 : 1))
  const sections = [
    '# Commands of vearchctl',
    'Generated from the help of the commands by `npm run docs`. Each has its usage, followed by examples.\n[Command line](cli.md) has what they share.',
    `${index(listed)}\n- [Flags of every command](#flags-of-every-command)`,
    ...listed.map(commandSection),
    '## Flags of every command',
    'They can also be placed before the command.',
    ...globalGroups.map(
      (group) => `### ${group}\n\n${flagLines(Object.values(flags).filter(({helpGroup}) => helpGroup === group))}`,
    ),
  ]
  return `${sections.join('\n\n')}\n`
}

/** One line for each topic, which links to its commands. */
function index(commands: readonly ManifestCommand[]): string {
  const topics = new Map<string, string[]>()
  for (const {id} of commands) {
    const [topic = '', ...rest] = id.split(':')
    topics.set(topic, [...(topics.get(topic) ?? []), `[${rest.join(' ') || topic}](#${id.replaceAll(':', '-')})`])
  }
  return [...topics].map(([topic, links]) => `- **${topic}**: ${links.join(' · ')}`).join('\n')
}

function commandSection(command: ManifestCommand): string {
  const {id, summary, description, aliases: shown = [], hiddenAliases = [], examples = [], flags} = command
  const name = id.replaceAll(':', ' ')
  const args = Object.values(command.args)
  const aliases = [...shown, ...hiddenAliases]
  const usage = ['vearchctl', name, ...argumentNames(command)].join(' ')
  const parts = [
    `## ${name}`,
    summary,
    `\`\`\`sh\n${[...new Set([usage, ...examples])].join('\n')}\n\`\`\``,
    description,
    args.map(argumentLine).join('\n'),
    flagLines(Object.values(flags)),
    aliases.length === 0 ? '' : `Also: ${aliases.map((alias) => `\`${alias.replaceAll(':', ' ')}\``).join(', ')}.`,
  ]
  return parts.filter((part) => part !== undefined && part !== '').join('\n\n')
}

function argumentLine({name, description = '', options}: ManifestParameter): string {
  return `- \`${name.toUpperCase()}\`: ${description}${oneOf(options)}`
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
