import {expect, test} from 'vitest'
import {embeddedConfig} from '../../src/config/embedded.js'
import {requireConfig} from '../../src/config/loaded.js'
import {processConfig, serversMax} from '../../src/config/own-servers.js'

test('no two processes of a node get the same port, and monitoring ports stay 10 apart where they can', () => {
  const config = requireConfig(embeddedConfig())
  const all = Array.from({length: serversMax}, (_, at) => processConfig(config, at))
  const ports = all.flatMap(({ps, router}) => [
    ...[ps.rpc_port, ps.raft_heartbeat_port, ps.raft_replicate_port],
    ...[ps.monitor_port, router.port],
  ])
  expect(ports.filter((port, at) => ports.indexOf(port) < at)).toEqual([])
  expect([0, 7, 8, 9].map((at) => all[at]?.ps.monitor_port)).toEqual([8818, 8888, 8900, 8910])
  expect(all[9]?.router.monitor_port).toBe(0)
})
