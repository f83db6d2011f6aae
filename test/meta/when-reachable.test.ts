import {expect, test} from 'vitest'
import {CodedError} from '../../src/errors/coded-error.js'
import {etcdRefusal} from '../../src/meta/etcd-refusal.js'
import {whenReachable} from '../../src/meta/when-reachable.js'
import {env} from './stores.js'

test('work is repeated while etcd is away or full, and ends with any other error', async () => {
  const failures = [
    new CodedError('META_UNREACHABLE'),
    etcdRefusal('etcdserver: mvcc: database space exceeded', undefined),
    etcdRefusal('etcdserver: key is not provided', undefined),
  ]
  const retried: CodedError[] = []
  const work = () => Promise.reject(failures[retried.length])
  await expect(whenReachable(work, env, (error) => retried.push(error))).rejects.toBe(failures[2])
  expect(retried).toEqual(failures.slice(0, 2))
})
