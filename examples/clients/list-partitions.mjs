/**
 * Lists the partitions of the cluster on loopback, which has no authentication. `flags: {conf: 'cluster.toml'}` names a
 * cluster by its file instead.
 */
import {Connections, chooseTarget, listPartitions, Session, silentLog, systemEnv} from 'vearchctl'

const target = chooseTarget({
  named: null,
  flags: {etcd: ['127.0.0.1:2370'], cluster: 'vearch'},
  environment: {},
  inUse: null,
  contexts: new Map(),
})
const connections = new Connections(target, {...systemEnv(silentLog), secrets: {}, askPassword: null})
const session = new Session(connections, {
  timeoutMs: 10_000,
  nodeTimeoutMs: 2_000,
  isDryRun: false,
  stateDirectory: '.',
  interrupt: new AbortController().signal,
})
const {rows, warnings} = await listPartitions(await session.reading(), {})
// biome-ignore lint/suspicious/noConsole: the output of the example
for (const {db, space, id, leader} of rows) console.log(`${db}/${space}: partition ${id}, leader ${leader}`)
session.end()
await connections.close()
// A record that cannot be read is missing from the rows.
if (warnings.length > 0) throw new Error(warnings.join('\n'))
