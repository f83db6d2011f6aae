import {resolve} from 'node:path'
import {expect, test} from 'vitest'
import {startCommandOf} from '../../src/cli/command/start-command.js'
import {wordsOfCommand} from '../../src/entity/shell-word.js'

test.each<[words: string, conf: string | null, command: string]>([
  ['ps --conf c.toml', 'c.toml', `node start ps --conf ${resolve('c.toml')}`],
  ['ps', '/etc/from environment.toml', `node start ps --conf '/etc/from environment.toml'`],
  ['ps --data-dir d1 --data-dir=/d2', null, `node start ps --data-dir ${resolve('d1')} --data-dir /d2`],
  [
    'ps --detach --wait 5m --timeout 3s --etcd-user ann --node-id 7 --rpc-port 9 --private',
    null,
    'node start ps --rpc-port 9 --private',
  ],
  ['ps --processes 4 --preflight strict', null, 'node start ps --processes 4'],
])('%s', (words, conf, command) => {
  expect(startCommandOf(words.split(' '), {roles: ['ps'], conf, isDetached: false}, 4)).toEqual({
    command,
    ...(conf === null ? {} : {conf: resolve(conf)}),
  })
})

test('--processes auto is recorded as its number, which other machines cannot know', () => {
  const start = {roles: ['ps'], conf: null, isDetached: false}
  expect(startCommandOf(['ps', '--processes=auto'], start, 8).command).toBe('node start ps --processes 8')
})

test('a node in the background is started there again, with the same words', () => {
  const files = ['--data-dir', "/the server's data", '--rpc-port', '9']
  const {command} = startCommandOf(['ps', ...files], {roles: ['ps'], conf: '/c.toml', isDetached: true})
  expect(wordsOfCommand(command)).toEqual(['node', 'start', 'ps', '--conf', '/c.toml', ...files, '--detach'])
})
