import {expect, test} from 'vitest'
import {messageText} from '../../../src/admin/messages/message.js'
import {unanswered} from '../../../src/admin/snapshot/answer.js'
import {processCard, whyProcess} from '../../../src/admin/topics/nodes/process-card.js'
import {processLines} from '../../../src/admin/topics/nodes/process-line.js'
import {fixture} from '../cluster-fixture.js'

const [{name = '', address = ''} = {}] = processLines(fixture())
const silent = fixture((cluster) => {
  cluster.masters = [
    unanswered('unreachable', 'refused', {from: 'master', master: `http://${address}`, question: 'GET /'}),
  ]
})

test('a silent master is shown with its finding, by its name and by its address', () => {
  const card = {node: {role: 'master', state: 'silent'}, silence: 'refused', findings: [{code: 'VC140'}]}
  expect([processCard(silent, name), processCard(silent, String(address))]).toMatchObject([card, card])
})

test('the cause of a silent master has the command that starts it', () => {
  const {message, because} = whyProcess(silent, name)
  expect(messageText(message)).toBe(`master ${name} at ${address} does not respond`)
  expect(because.map(({next}) => next)).toEqual([expect.stringContaining('vearchctl node start master')])
})

test('an unknown name is an error', () => {
  expect(() => processCard(silent, 'm9')).toThrow('no master or router is called m9')
})
