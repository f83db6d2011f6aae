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
  const named = more.map(listOf).find((command) => command !== null) ?? null
  switch (first) {
    case 'ls':
    case 'll':
    case 'dir':
    case 'show':
      return lines(named === null ? ['db list', 'space list', 'partitions list', 'node list'] : [named])
    case 'select':
    case 'find':
      return lines(named === null ? ['documents search DB/SPACE --like ID', 'documents get DB/SPACE ID'] : [named])
    case 'search':
    case 'query':
      return lines([`documents search ${spaceIn(words)} --like ID`])
    case 'get':
      return lines([`documents get ${spaceIn(words)} ID`])
    case 'export':
    case 'dump':
      return lines([`documents export ${spaceIn(words)} --to FILE`])
    case 'count':
    case 'sample':
    case 'delete':
      return lines([`documents ${first} ${spaceIn(words)}`])
    case 'import':
    case 'load':
    case 'insert':
    case 'update':
    case 'upsert':
      return lines([`documents import ${words.slice(1).find((word) => /[./]/.test(word)) ?? 'FILE'} --into DB/SPACE`])
    case 'desc':
    case 'describe':
      return lines([`space show ${words[1] ?? 'DB/SPACE'}`])
    case 'cd':
    case 'use':
      return lines(words[1] === undefined ? ['context list'] : [`context use ${words[1]}`])
    case 'pwd':
    case 'whoami':
      return lines(['context show'])
    case 'start':
    case 'serve':
    case 'server':
    case 'up':
      return lines(['node start all'])
    case 'ui':
    case 'web':
    case 'dashboard':
      return joined([sentence`each router serves the web page at /ui`, lines(['router list'])], '\n')
    case 'man':
      return lines([['help', ...words.slice(1)].join(' ')])
    default:
      return isListing(more[0]) ? linesOrNull(listOf(first)) : null
  }
}

function isListing(verb = 'list'): boolean {
  return verb === 'list' || verb === 'ls'
}

function linesOrNull(command: string | null): string | null {
  return command === null ? null : lines([command])
}

/** The space that somebody typed, or the place for it. */
function spaceIn(words: readonly string[]): string {
  return words.find((word) => /^[^/\s]+\/[^/\s]+$/.test(word)) ?? 'DB/SPACE'
}

function listOf(word: string): string | null {
  return lists.find(([pattern]) => pattern.test(word))?.[1] ?? null
}

function lines(commands: readonly string[]): string {
  return commands.map((command) => `vearchctl ${command}`).join('\n')
}
