import {expect, test} from 'vitest'
import {catalogue} from '../../../src/admin/diagnosis/diagnose.js'
import {type Message, messageText, texts} from '../../../src/admin/messages/message.js'
import {definedMessages} from '../../source-texts.js'

const say = texts({
  'test.lag': 'node {node} is {lag} log {lag|entry|entries} behind',
  'test.unreadable': '{count} {count|partition|partitions} cannot be read: {examples}',
  'test.dead': '{dead|node|nodes} {dead} {dead|is|are} down',
  'test.up': '{live} of {wanted} up[; down: {dead}]',
  'test.table': '[tls] is set[ in {file}]',
  'test.partition': 'partition {id}[ of {space}] is {state}',
  'test.partition.orphan': 'partition {id} belongs to no space',
  'test.reason': 'the value cannot be read: {reason}',
})

test.each<[string, Message, string]>([
  ['parameters', say('test.lag', {node: 3, lag: 12n}), 'node 3 is 12 log entries behind'],
  ['brackets without a parameter', say('test.table', {file: null}), '[tls] is set'],
  ['one', say('test.unreadable', {count: 1, examples: [7]}), '1 partition cannot be read: 7'],
  ['many', say('test.unreadable', {count: 2, examples: [7, 8]}), '2 partitions cannot be read: 7, 8'],
  ['none', say('test.lag', {node: 3, lag: 0n}), 'node 3 is 0 log entries behind'],
  ['a list of one', say('test.dead', {dead: [3]}), 'node 3 is down'],
  ['a list', say('test.dead', {dead: [1, 2]}), 'nodes 1, 2 are down'],
  ['nothing', say('test.lag', {node: null, lag: 1}), 'node – is 1 log entry behind'],
  ['a part that is there', say('test.up', {live: 2, wanted: 3, dead: [3]}), '2 of 3 up; down: 3'],
  ['a part left out', say('test.up', {live: 2, wanted: 3, dead: []}), '2 of 3 up'],
  ['a state', say('test.partition', {id: 3, space: 'a/b', state: 'degraded'}), 'partition 3 of a/b is degraded'],
  [
    'a state with a text of its own',
    say('test.partition', {id: 3, space: null, state: 'orphan'}),
    'partition 3 belongs to no space',
  ],
  ['a value in braces stays as it is', say('test.reason', {reason: '{node}'}), 'the value cannot be read: {node}'],
  ['an id that only a newer version knows', {id: 'test.newer', parameters: {}}, 'test.newer'],
])('messageText formats a message: %s', (_, message, text) => {
  expect(messageText(message)).toBe(text)
})

test('a message has another text in another language, and its English one where that is missing', () => {
  const german = {'partition {id}[ of {space}] is {state}': 'Partition {id}[ von {space}] ist {state}'}
  expect(messageText(say('test.partition', {id: 3, space: 'a/b', state: 'ok'}), german)).toBe(
    'Partition 3 von a/b ist ok',
  )
  expect(messageText(say('test.dead', {dead: [3]}), german)).toBe('node 3 is down')
})

test('no two messages have the same id', async () => {
  const ids = (await definedMessages()).map(([id]) => id)
  expect(ids.length).toBeGreaterThan(200)
  expect(ids).toEqual([...new Set(ids)])
})

test('every check has its own title and explanation', () => {
  for (const {code, title, explanation} of catalogue) {
    expect(title.id).toBe(`${code}.title`)
    expect(explanation.id).toBe(`${code}.explain`)
  }
})
