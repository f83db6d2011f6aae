/** What `node decommission cancel` makes of the answers of a master. */
import {once} from 'node:events'
import {createServer} from 'node:http'
import type {AddressInfo} from 'node:net'
import {expect, onTestFinished} from 'vitest'
import {partitionId} from '../../src/entity/ids.js'
import {errorCodes} from '../../src/errors/codes.js'
import {Keys} from '../../src/meta/keys.js'
import {startEtcd} from '../harness/etcd.js'
import {runJson} from '../harness/run-cli.js'
import {test} from '../harness/with-etcd.js'

test('a refused cancellation is reported, an ended move is skipped, and the other moves are cancelled', async () => {
  const answers: Record<string, object> = {
    1: {code: errorCodes.GUARD_FAILED.code, msg: 'no replica change of partition:[1] is running'},
    2: {code: errorCodes.META_REFUSED.code, msg: 'another request changed the metadata first'},
  }
  const master = createServer(({url = ''}, response) => {
    const [, partition = ''] = /replica_changes\/(\d+)/.exec(url) ?? []
    response.end(JSON.stringify(answers[partition] ?? {code: 0, data: {}}))
  })
  await once(master.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => master.close().closeAllConnections())
  const etcd = await startEtcd()
  onTestFinished(() => etcd.stop())
  for (const id of [1, 2, 3]) {
    const change = {partition_id: id, remove: 4, add: 5, state: 'running'}
    await etcd.ctl('put', new Keys('vearch').replicaChange(partitionId(id)), JSON.stringify(change))
  }
  const {port} = master.address() as AddressInfo
  const target = ['--etcd', etcd.endpoint, '--cluster', 'vearch', '--master', `127.0.0.1:${port}`]
  const {code, body} = await runJson(['node', 'decommission', 'cancel', '4', '--yes', ...target])
  expect(body).toMatchObject({
    data: [{partition: 3}],
    warnings: ['the move of partition 2 was not cancelled: another request changed the metadata first'],
  })
  expect(code).not.toBe(0)
})
