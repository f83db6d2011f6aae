import {expect, test} from 'vitest'
import type {Session} from '../../../src/admin/session/session.js'
import {registerRouter} from '../../../src/admin/topics/nodes/register-node.js'
import {silentLog} from '../../../src/env/log.js'
import {systemEnv} from '../../../src/env/system-env.js'

// `URL` leaves out the default port of a scheme.
test.each([
  ['http://m1:80', 'm1:80'],
  ['https://m1:443', 'm1:443'],
  ['https://m1:80', 'm1:80'],
  ['http://m1:8817', 'm1:8817'],
])('the master %s is asked at %s', async (url, address) => {
  const asked: string[] = []
  const request = async (to: string) => {
    asked.push(to)
    return {statusCode: 200, body: {text: async () => '{"code":0,"data":"10.0.0.1"}'}}
  }
  const session = {
    env: systemEnv(silentLog),
    signal: new AbortController().signal,
    cluster: async () => 'vearch',
    masterUrls: async () => [url],
    connections: {credentials: async () => ({password: ''}), nodeRequest: async () => request},
  } as unknown as Session
  // Another address ends the registration after the first request.
  await expect(registerRouter(session, {port: 9001, ip: '10.0.0.2'})).rejects.toThrow(`master ${address} sees`)
  expect(asked).toEqual([expect.stringContaining(`//${address}/register_router`)])
})
