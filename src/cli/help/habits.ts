import {joined, sentence, type Text} from '../../entity/sentence.js'

/** What people type from other shells and databases, and the command that answers it here. Pure. */

const lists: readonly (readonly [RegExp, string])[] = [
  [/^(?:dbs?|databases?|schemas?)$/, 'db list'],
  [/^(?:spaces?|tables?|collections?)$/, 'space list'],
  [/^(?:partitions?|shards?)$/, 'partitions list'],
  [/^(?:nodes?|servers?|hosts?|ps)$/, 'node list'],
  [/^routers?$/, 'router list'],
  [/^users?$/, 'user list'],
  [/^(?:roles?|grants?)$/, 'role list'],
  [/^alias(?:es)?$/, 'alias list'],
  [/^keys?$/, 'meta tree'],
  [/^contexts?$/, 'context list'],
]

/** Returns the hint for a line that is no command; null if it is no known habit either. */
export function habitHint(words: readonly string[]): Text | null {
  const [first = '', ...more] = words.map((word) => word.toLowerCase().replace(/[;,]+$/, ''))
  const listed = more.map(listOf).find((command) => command !== undefined)
  const space = words.find((word) => /^[^/\s]+\/[^/\s]+$/.test(word)) ?? 'DB/SPACE'
  const file = words.slice(1).find((word) => /[./]/.test(word)) ?? 'FILE'
  const hints: readonly (readonly [verbs: string, hint: Text])[] = [
    ['ls ll dir show', lines(listed ? [listed] : ['db list', 'space list', 'partitions list', 'node list'])],
    ['select find', lines(listed ? [listed] : ['documents search DB/SPACE --like ID', 'documents get DB/SPACE ID'])],
    ['search query', lines([`documents search ${space} --like ID`])],
    ['get', lines([`documents get ${space} ID`])],
    ['export dump', lines([`documents export ${space} --to FILE`])],
    ['count sample delete', lines([`documents ${first} ${space}`])],
    ['import load insert update upsert', lines([`documents import ${file} --into DB/SPACE`])],
    ['desc describe', lines([`space show ${words[1] ?? 'DB/SPACE'}`])],
    ['cd use', lines(words[1] === undefined ? ['context list'] : [`context use ${words[1]}`])],
    ['pwd whoami', lines(['context show'])],
    ['start serve server up', lines(['node start all'])],
    ['ui web dashboard', joined([sentence`each router serves the web page at /ui`, lines(['router list'])], '\n')],
    ['man', lines([['help', ...words.slice(1)].join(' ')])],
  ]
  const [, hint] = hints.find(([verbs]) => verbs.split(' ').includes(first)) ?? []
  if (hint !== undefined) return hint
  // a noun, alone or before a verb that lists: `tables`, `collection ls`
  const [verb = 'list'] = more
  const command = listOf(first)
  return command !== undefined && (verb === 'list' || verb === 'ls') ? lines([command]) : null
}

function listOf(word: string): string | undefined {
  return lists.find(([pattern]) => pattern.test(word))?.[1]
}

function lines(commands: readonly string[]): string {
  return commands.map((command) => `vearchctl ${command}`).join('\n')
}
