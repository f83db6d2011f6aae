import {expect, test} from 'vitest'
import {chooseTarget, type TargetSources} from '../../../src/admin/session/contexts/target.js'

const contexts = new Map([
  ['prod', {etcd: ['p:1'], cluster: 'vearch', masters: ['pm:1'], isProtected: true}],
  ['archive', {etcd: ['a:1'], isReadOnly: true}],
])
const noSources: TargetSources = {named: null, flags: {}, environment: {}, inUse: null, contexts}

test.each<[string, Partial<TargetSources>, object]>([
  [
    'without a context or a flag, nothing is set',
    {},
    {context: null, etcd: null, cluster: null, readOnlyBecause: null},
  ],
  [
    'the context in use is taken',
    {inUse: 'prod'},
    {context: 'prod', etcd: ['p:1'], cluster: 'vearch', isProtected: true},
  ],
  [
    'a flag changes a field of the context in use',
    {inUse: 'prod', flags: {cluster: 'x'}},
    {context: 'prod', etcd: ['p:1'], cluster: 'x'},
  ],
  [
    'an etcd flag replaces the context in use',
    {inUse: 'prod', flags: {etcd: ['f:1']}},
    {context: null, etcd: ['f:1'], cluster: null, masters: null, isProtected: false},
  ],
  [
    'an etcd address in the environment replaces the context in use',
    {inUse: 'prod', environment: {etcd: ['e:1']}},
    {context: null, etcd: ['e:1'], cluster: null},
  ],
  [
    'a snapshot flag replaces the context in use',
    {inUse: 'prod', flags: {snapshot: 's.db'}},
    {context: null, snapshot: 's.db', etcd: null},
  ],
  [
    'a context named on the command line takes precedence over the environment',
    {named: 'prod', environment: {etcd: ['e:1'], cluster: 'e', masters: ['em:1']}},
    {context: 'prod', etcd: ['p:1'], cluster: 'vearch', masters: ['pm:1']},
  ],
  [
    'a flag takes precedence over a context named on the command line',
    {named: 'prod', flags: {masters: ['f:1']}},
    {context: 'prod', etcd: ['p:1'], masters: ['f:1']},
  ],
  [
    'a flag takes precedence over the environment',
    {flags: {etcd: ['f:1']}, environment: {etcd: ['e:1'], cluster: 'e'}},
    {etcd: ['f:1'], cluster: 'e'},
  ],
  ['a read-only context makes the session read-only', {named: 'archive'}, {readOnlyBecause: 'context archive'}],
  [
    'the flag --read-only makes the session read-only',
    {named: 'prod', flags: {isReadOnly: true}},
    {readOnlyBecause: '--read-only'},
  ],
  [
    'a read-only environment makes the session read-only in any context',
    {named: 'prod', environment: {isReadOnly: true}},
    {readOnlyBecause: '--read-only'},
  ],
])('%s', (_, sources, expected) => {
  expect(chooseTarget({...noSources, ...sources})).toMatchObject(expected)
})

test('the error for an unknown context suggests the nearest name', () => {
  expect(() => chooseTarget({...noSources, named: 'prd'})).toThrow(
    expect.objectContaining({errorName: 'NOT_FOUND', hint: 'did you mean prod?'}),
  )
})
