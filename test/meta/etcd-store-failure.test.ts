import {expect, test} from 'vitest'
import {etcdFailure} from '../../src/meta/etcd-store-failure.js'

test.each([
  [
    '14 UNAVAILABLE: No connection established. Last error: null. Resolution note: ',
    {kind: 'unreachable', executed: false, reason: 'no connection'},
  ],
  [
    '14 UNAVAILABLE: No connection established. Last error: Error: connect ECONNREFUSED 10.0.0.1:2370. Resolution note: ',
    {
      ...{kind: 'unreachable', executed: false},
      reason: 'no connection: connect ECONNREFUSED 10.0.0.1:2370',
    },
  ],
  [
    '4 DEADLINE_EXCEEDED: context deadline exceeded',
    {kind: 'unreachable', executed: true, reason: 'no answer in time'},
  ],
  [
    '4 DEADLINE_EXCEEDED: Deadline exceeded after 0.501s,waiting for name resolution',
    {
      ...{kind: 'unreachable', executed: false},
      reason: 'its name was not resolved within 0.5 s',
    },
  ],
  [
    '4 DEADLINE_EXCEEDED: Deadline exceeded after 0.000s,waiting for name resolution',
    {kind: 'unreachable', executed: false, reason: 'the timeout expired before a call could be made'},
  ],
  [
    '4 DEADLINE_EXCEEDED: Deadline exceeded after 0.501s,name resolution: 0.002s,LB pick: 0.001s,remote_addr=10.0.0.1:2370',
    {
      ...{kind: 'unreachable', executed: true},
      reason: 'no answer from 10.0.0.1:2370 within 0.5 s',
    },
  ],
  [
    '4 DEADLINE_EXCEEDED: Deadline exceeded after 2.000s,name resolution: 0.002s,Waiting for LB pick',
    {kind: 'unreachable', executed: false, reason: 'no connection within 2 s'},
  ],
  ['2 UNKNOWN: etcdserver: no leader', {kind: 'unreachable', executed: false, reason: 'etcdserver: no leader'}],
])('"%s" is reported without the terms of gRPC', (message, failure) => {
  expect(etcdFailure(Object.assign(new Error(message), {code: Number.parseInt(message, 10)}))).toEqual(failure)
})
