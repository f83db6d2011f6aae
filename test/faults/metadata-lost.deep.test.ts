import {rm} from 'node:fs/promises'
import {dirname, join} from 'node:path'
import {afterEach, expect} from 'vitest'
import {test} from '../harness/with-etcd.js'
import {ClusterUnderFault} from './cluster-under-fault.js'

let under: ClusterUnderFault
afterEach(() => under.stop())

test('all metadata is lost: the master says how to bring back a backup, and that works', async () => {
  under = await ClusterUnderFault.start({ps: 1})
  const {cluster, operator} = under
  const [[master], [server]] = [cluster.masters, cluster.servers]
  const backup = join(cluster.directory, 'backup.jsonl')
  expect((await operator.run('meta', 'backup', backup)).code).toBe(0)
  await operator.says(['health'], /OK/)
  await server?.process.end()
  await master?.process.end()
  await rm(join(dirname(cluster.conf), 'data', 'etcd'), {recursive: true})

  master?.process.start()
  expect(await master?.process.exited()).toBe(27)
  const [, marker = ''] =
    /delete (\S+), start the masters, run vearchctl meta restore/.exec(master?.process.output ?? '') ?? []
  await rm(marker)
  master?.process.start()
  const {stdout} = await operator.names('all metadata is lost', ['health', '--explain'], /the metadata is lost/)
  const [, advice = ''] = /restore a backup: (.*)/.exec(stdout) ?? []
  // The copy that the last command kept is newer, and has no accounts.
  const commands = advice.split('; ').map((command) => command.split(' ').slice(1))
  expect(commands).toEqual([
    ['meta', 'restore', expect.stringContaining('/known-')],
    ['meta', 'restore', backup, '--only', 'users,roles'],
  ])
  for (const command of commands) await operator.does(...command)
  server?.process.start()
  await operator.isHealthyAfter('vearchctl meta restore')
  const query = {db_name: 'db', space_name: 'items', document_ids: ['d1'], limit: 1}
  expect(await cluster.ask('POST', '/document/query', query)).toMatchObject({total: 1})
})
