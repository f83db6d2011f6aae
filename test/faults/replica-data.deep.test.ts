import {rename, rm, symlink} from 'node:fs/promises'
import {join} from 'node:path'
import {afterAll, beforeAll, expect} from 'vitest'
import {NodeProcess} from '../harness/cluster.js'
import {damageRecord, withoutBuilds} from '../harness/damaged-record.js'
import {etcdClient} from '../harness/etcd-client.js'
import {until} from '../harness/until.js'
import {describe, test} from '../harness/with-etcd.js'
import {ClusterUnderFault} from './cluster-under-fault.js'

describe('the data of a replica', () => {
  let under: ClusterUnderFault
  beforeAll(async () => {
    under = await ClusterUnderFault.start({ps: 2}, withoutBuilds)
  })
  afterAll(() => under?.stop())

  const first = () => {
    const [server] = under.cluster.servers
    if (server === undefined) throw new Error('there are two servers')
    return server
  }

  test('is on disk, and the server did not open it: that server is to be restarted', async () => {
    const {cluster, operator} = under
    const etcd = etcdClient(cluster.masters[0]?.etcd ?? '')
    const key = '/test/space/1/1'
    const before = (await etcd.get(key).string()) ?? ''
    await first().process.end()
    await etcd.delete().key(key)
    first().process.start()
    await cluster.whenReady()
    await etcd.put(key).value(before)
    etcd.close()
    await operator.names(
      'a server did not open a replica that it has',
      ['doctor'],
      /VC139 .* vearchctl node restart \S+config\.toml {2}# on 127\.0\.0\.1$/m,
    )
    await operator.says(
      ['why', 'partition', '1'],
      /when the server started[\s\S]*vearchctl node restart \S+config\.toml/,
    )
    await first().process.end()
    first().process.start()
    await operator.isHealthyAfter('vearchctl node restart')
  })

  test('is deleted under the running server: it is named at the next look, and copied from the leader', async () => {
    const {operator} = under
    await rm(join(first().data, 'data', '1'), {recursive: true})
    await operator.names('the directory of a partition is deleted', ['doctor'], /VC137 .* vearchctl repair VC137 1$/m)
    await operator.does('repair', 'VC137', '1')
    await operator.isHealthyAfter('vearchctl repair VC137')
    expect(await under.documents()).toHaveLength(100)
  })

  test('is deleted under the running server, and is the only copy: that server is not to be stopped before it has moved', async () => {
    const {cluster, operator} = under
    const index = {name: 'v', type: 'FLAT', params: {metric_type: 'L2'}}
    const fields = [{name: 'v', type: 'vector', dimension: 2, index}]
    await cluster.ask('POST', '/dbs/db/spaces', {name: 'solo', partition_num: 1, replica_num: 1, fields})
    const documents = [{_id: 'only', v: [1, 1]}]
    await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: 'solo', documents})
    const listed = await operator.run('partitions', 'list', '--space', 'db/solo', '--output', 'json')
    const [{id = 0} = {}] = (JSON.parse(listed.stdout) as {data: readonly {id: number}[]}).data
    const [holder] = await under.holders(id)
    await rm(join(holder?.data ?? '', 'data', String(id)), {recursive: true})
    const {stdout} = await operator.names(
      'the directory of an only copy is deleted',
      ['doctor'],
      /VC137 +critical .* do not stop or restart node \d+: it has the only copy.* vearchctl partitions move \d+ --from \d+$/m,
    )
    await operator.says(['health', '--explain'], /^CRITICAL\nWRITABLE 2\/3 {3}READABLE 3\/3\n- do not stop or restart/)
    // A write would need a new file in the deleted directory, and end the only copy.
    const refused = await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: 'solo', documents})
    expect(refused).toMatchObject({total: 0, document_ids: [{msg: expect.stringContaining('was deleted')}]})
    const [, command = ''] = /vearchctl (partitions move \d+ --from \d+)$/m.exec(stdout) ?? []
    await operator.does(...command.split(' '))
    await operator.isHealthyAfter('vearchctl partitions move')
    const query = {db_name: 'db', space_name: 'solo', document_ids: ['only']}
    expect(await cluster.ask('POST', '/document/query', query)).toMatchObject({total: 1})
    await cluster.ask('DELETE', '/dbs/db/spaces/solo')
  })

  test('cannot be opened, is not damaged, and is the only copy: it is not given up', async () => {
    const {cluster, operator} = under
    const index = {name: 'v', type: 'FLAT', params: {metric_type: 'L2'}}
    const fields = [{name: 'v', type: 'vector', dimension: 2, index}]
    await cluster.ask('POST', '/dbs/db/spaces', {name: 'closed', partition_num: 1, replica_num: 1, fields})
    const space = {db_name: 'db', space_name: 'closed'}
    await cluster.ask('POST', '/document/upsert', {...space, documents: [{_id: 'only', v: [1, 1]}]})
    const listed = await operator.run('partitions', 'list', '--space', 'db/closed', '--output', 'json')
    const [{id = 0} = {}] = (JSON.parse(listed.stdout) as {data: readonly {id: number}[]}).data
    const [holder = first()] = await under.holders(id)
    const checkpoints = join(holder.data, 'data', String(id), 'checkpoints')
    await holder.process.end()
    // Root may open any file, so a link that points at itself stands for a denied access.
    await rename(checkpoints, `${holder.data}.away`)
    await symlink(checkpoints, checkpoints)
    holder.process.start()
    const {stdout} = await operator.says(['why', 'partition', String(id)], /ELOOP/)
    expect(stdout).not.toContain('--empty')
    const {stderr} = await operator.run('partitions', 'restore', String(id), '--empty', '--yes')
    expect(stderr).toContain('may still have all documents')
    await rm(checkpoints)
    await rename(`${holder.data}.away`, checkpoints)
    await operator.isHealthyAfter('the directory is back')
    expect(await cluster.ask('POST', '/document/query', {...space, document_ids: ['only']})).toMatchObject({total: 1})
    await cluster.ask('DELETE', '/dbs/db/spaces/closed')
  })

  test('has one damaged record in the log of one of two servers: nothing is lost', async () => {
    const {cluster, operator} = under
    // Writes that no checkpoint has yet. The last one cannot be told from one that a crash cut off.
    for (const _id of ['late', 'next', 'last']) {
      const documents = [{_id, v: [1, 1]}]
      await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: 'items', documents})
    }
    await first().process.end('SIGKILL')
    const partition = await damageRecord(first().data, 'late')
    first().process.start()
    await cluster.whenReady()
    const salvage = new RegExp(`vearchctl partitions salvage ${partition}`)
    await operator.names('one record of a server’s log is damaged', ['doctor'], salvage)
    await operator.says(['why', 'partition', String(partition)], salvage)
    await operator.does('partitions', 'salvage', String(partition))
    await operator.isHealthyAfter('vearchctl partitions salvage')
    expect(await under.documents(['late', 'd1'])).toHaveLength(2)
  })
})

describe('all data', () => {
  let under: ClusterUnderFault
  beforeAll(async () => {
    under = await ClusterUnderFault.start()
  })
  afterAll(() => under?.stop())
  const missing = (): never => {
    throw new Error('there are three servers')
  }

  test('of a running server are deleted: it gets no new replicas, and returns under a new id', async () => {
    const {cluster, operator} = under
    const index = {name: 'v', type: 'FLAT', params: {metric_type: 'L2'}}
    const fields = [{name: 'v', type: 'vector', dimension: 2, index}]
    const create = (name: string, partition_num: number) =>
      cluster.ask('POST', '/dbs/db/spaces', {name, partition_num, replica_num: 1, fields})
    await create('before', 3)
    const documents = Array.from({length: 20}, (_, at) => ({_id: `o${at}`, v: [at, 1]}))
    await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: 'before', documents})
    const [{data, process} = missing()] = cluster.servers
    for (const name of ['data', 'meta', 'raft', 'server_meta.txt'])
      await rm(join(data, name), {recursive: true, force: true})
    const named = await operator.names(
      'all data of a running server are deleted',
      ['doctor'],
      /VC143 +critical +node (\d+) .*log_id\.txt was deleted .* vearchctl node drain \d+$/m,
    )
    const [, node = ''] = /VC143 +critical +node (\d+)/.exec(named.stdout) ?? []
    await operator.says(['health', '--explain'], new RegExp(`files of node ${node} were deleted`))
    await operator.says(['why', 'node', node], /was deleted[\s\S]*vearchctl node drain/)
    await operator.says(['node', 'list'], /damaged/)
    await create('after', 4)
    const {stdout} = await operator.run('partitions', 'list', '--space', 'db/after', '--output', 'json')
    const {data: listed} = JSON.parse(stdout) as {data: readonly {replicas: readonly number[]}[]}
    expect(listed.flatMap(({replicas}) => replicas)).not.toContain(Number(node))
    const refused = await operator.run('node', 'stop', '--data-dir', data, '--yes')
    expect(refused.stderr).toMatch(/has the only copy of \d/)
    await operator.run('node', 'drain', node, '--yes')
    await operator.says(['why', 'node', node], /vearchctl node stop \d+/)
    await operator.does('node', 'stop', node)
    await process.exited()
    process.start()
    await cluster.whenReady()
    const replace = /vearchctl (node replace \d+ --to \d+)$/m
    const [, command = ''] = replace.exec((await operator.says(['doctor'], replace)).stdout) ?? []
    await operator.does(...command.split(' '))
    await operator.isHealthyAfter('vearchctl node drain, stop, start, replace')
    const query = {db_name: 'db', space_name: 'before', document_ids: documents.map(({_id}) => _id), limit: 20}
    expect(await cluster.ask('POST', '/document/query', query)).toMatchObject({total: 20})
    expect(await under.documents()).toHaveLength(100)
    for (const name of ['before', 'after']) await cluster.ask('DELETE', `/dbs/db/spaces/${name}`)
  })

  const fill = async (name: string, replica_num = 1) => {
    const index = {name: 'v', type: 'FLAT', params: {metric_type: 'L2'}}
    const fields = [{name: 'v', type: 'vector', dimension: 2, index}]
    await under.cluster.ask('POST', '/dbs/db/spaces', {name, partition_num: 1, replica_num, fields})
    const documents = Array.from({length: 60}, (_, at) => ({_id: `${name}${at}`, v: [at, 1]}))
    await under.cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: name, documents})
    const {stdout} = await under.run('partitions', 'list', '--space', `db/${name}`, '--output', 'json')
    const [{id = 0, replicas = []} = {}] = (JSON.parse(stdout) as {data: readonly {id: number; replicas: number[]}[]})
      .data
    return {id, node: replicas[0] ?? 0, document_ids: documents.map(({_id}) => _id)}
  }
  const countOf = async (space_name: string, document_ids: readonly string[]) => {
    const query = {db_name: 'db', space_name, document_ids, limit: 100}
    return (await under.cluster.ask<{total: number}>('POST', '/document/query', query)).total
  }

  test('of one of two replicas are lost with its server: the other one leads alone, and the old one never counts again', async () => {
    const {operator, cluster} = under
    const {id, document_ids} = await fill('pair', 2)
    const [{process} = missing()] = await under.holders(id)
    await process.end('SIGKILL')
    const restore = new RegExp(`vearchctl (partitions restore ${id} --force=down)$`, 'm')
    await operator.names('one of two replicas is lost for good', ['why', 'partition', String(id)], restore)
    const refused = await operator.run('partitions', 'restore', String(id), '--yes')
    expect(refused).toMatchObject({code: 6, stderr: expect.stringMatching(/first try to bring it back.*node start/)})
    await operator.does('partitions', 'restore', String(id), '--force=down')
    expect(await countOf('pair', document_ids)).toBe(60)
    const [, txn = ''] = /^(\w+) .*\/space\/\d+\/\d+/m.exec((await operator.run('audit', 'list')).stdout) ?? []
    const undo = await operator.run('meta', 'undo', txn, '--yes')
    expect(undo).toMatchObject({code: 6, stderr: expect.stringContaining('restored a partition and cannot be undone')})
    const documents = [{_id: 'later', v: [1, 1]}]
    await cluster.ask('POST', '/document/upsert', {db_name: 'db', space_name: 'pair', documents})
    process.start()
    await cluster.whenReady()
    await operator.does('repair', 'VC103', String(id))
    await operator.isHealthyAfter('vearchctl partitions restore')
    expect(await countOf('pair', [...document_ids, 'later'])).toBe(61)
    const isEqual = async () => (await operator.run('partitions', 'verify', String(id))).code === 0
    await until('both replicas are compared', isEqual, 30_000)
    await cluster.ask('DELETE', '/dbs/db/spaces/pair')
  })

  test('of an only copy are deleted while its server is stopped: the log brings them back', async () => {
    const {id, document_ids} = await fill('kept')
    const [{data, process} = missing()] = await under.holders(id)
    await process.end()
    for (const name of ['data', 'meta']) await rm(join(data, name, String(id)), {recursive: true})
    process.start()
    await under.cluster.whenReady()
    await under.operator.isHealthyAfter('vearchctl node start')
    expect(await countOf('kept', document_ids)).toBe(60)
    await under.cluster.ask('DELETE', '/dbs/db/spaces/kept')
  })

  test('of an only copy are lost with its server: an older copy in quarantine is named, kept and used', async () => {
    const {operator} = under
    const {id, node, document_ids} = await fill('lost')
    await operator.does('partitions', 'move', String(id), '--from', String(node))
    // The copy does not have this field.
    await operator.does('space', 'fields', 'add', 'db/lost', 'later', 'string')
    const [{data, process} = missing()] = await under.holders(id)
    await process.end('SIGKILL')
    await rm(data, {recursive: true})
    process.start()
    await under.cluster.whenReady()
    await operator.names(
      'the only copy is lost with its server, and another server has an older one in quarantine',
      ['why', 'partition', String(id)],
      new RegExp(`node ${node} has a copy in quarantine.* 60 documents\\s+→ vearchctl partitions restore ${id}$`, 'm'),
    )
    const refused = await operator.run('partitions', 'quarantine', 'clear', '--yes')
    expect(refused).toMatchObject({code: 6, stderr: expect.stringContaining(`vearchctl partitions restore ${id}`)})
    // The old server counts as replaced when its lease has ended.
    await operator.says(['partitions', 'restore', String(id), '--yes'], /first start a server on it[\s\S]*--force=down/)
    await operator.does('partitions', 'restore', String(id), '--force', 'down')
    expect(await countOf('lost', document_ids)).toBe(60)
    const replace = /vearchctl (node replace \d+ --to \d+)$/m
    const [, command = ''] = replace.exec((await operator.says(['doctor'], replace)).stdout) ?? []
    await operator.does(...command.split(' '))
    await operator.isHealthyAfter('vearchctl partitions restore')
    await operator.does('partitions', 'quarantine', 'clear', '--partition', String(id))
  })

  // The last test, because the old directory cannot be used again.
  test('of a server are lost with its log, deleted while it runs: a server on a new directory takes its place', async () => {
    const {cluster, operator} = under
    const [, {conf, data, process} = missing()] = cluster.servers
    await rm(join(data, 'raft'), {recursive: true})
    const named = await operator.names(
      'the log of a running server is deleted',
      ['doctor'],
      /VC143 +critical +node (\d+)/,
    )
    const [, node = ''] = /VC143 +critical +node (\d+)/.exec(named.stdout) ?? []
    await process.end('SIGKILL')
    const start = /vearchctl node start (ps --conf \S+) --data-dir (\S+\.new) {2}# on/
    const explained = await operator.says(['why', 'node', node], start)
    const [, , directory = ''] = start.exec(explained.stdout) ?? []
    process.start()
    expect(await process.exited()).toBe(27)
    const next = new NodeProcess('ps2', ['ps', '--conf', conf, '--data-dir', directory])
    next.start()
    try {
      const replace = /vearchctl (node replace \d+ --to \d+)$/m
      const [, command = ''] = replace.exec((await operator.says(['doctor'], replace)).stdout) ?? []
      await operator.does(...command.split(' '))
      await operator.isHealthyAfter('vearchctl node start --data-dir, replace')
      expect(await under.documents()).toHaveLength(100)
    } finally {
      await next.end()
    }
  })
})
