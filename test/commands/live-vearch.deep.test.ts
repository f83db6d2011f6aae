/**
 * Commands on a real Vearch, if `VEARCH_BIN` names one (`../harness/real-vearch.ts`). The tests follow each other in one cluster. Advice is run as
 * it is printed. `VEARCH_ITEMS` sets the size of the space that is migrated.
 */
import {mkdtemp, readFile, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {afterAll, afterEach, beforeAll, beforeEach, describe, expect, test} from 'vitest'
import {stringifyJson} from '../../src/entity/json.js'
import type {Space} from '../../src/entity/space.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {EtcdStore} from '../../src/meta/etcd-store.js'
import {Minio, minioProgram} from '../backup/minio.js'
import {basic} from '../harness/cluster.js'
import {RealVearch, vearchProgram} from '../harness/real-vearch.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {WholeCluster} from '../harness/whole-cluster.js'
import {contentOf, fillSource, upsert, vector} from './migration-source.js'

const items = Number(process.env.VEARCH_ITEMS ?? 3_000)
const fields = [{name: 'v', type: 'vector', dimension: 16, index: {name: 'v', type: 'FLAT'}}]
let directory: string
let vearch: RealVearch

const command = (line: string, ...rest: string[]) => runJson([...line.split(' '), ...rest, '--yes', '--context', 'old'])
const rowsOf = async (line: string) => (await command(line)).body.data ?? []
const partitionsOn = async (node: number) =>
  (await rowsOf('partitions list')).filter(({replicas}) => (replicas as number[]).includes(node))

/** Changes the metadata past the guards and the journal. */
async function inEtcd(then: Parameters<EtcdStore['transact']>[0]['then']): Promise<void> {
  const store = new EtcdStore({endpoints: [vearch.etcd]}, systemEnv(silentLog))
  await store.transact({then}).finally(() => store.close())
}

async function untilHealthy(): Promise<void> {
  await until('health says OK', async () => (await command('health')).code === 0, 90_000, 500)
}

/** Waits for a finding of this check whose advice matches, and returns the advice. */
async function adviceOf(code: string, wanted: RegExp): Promise<string> {
  let advice: string | undefined
  const isAdvised = async () => {
    advice = (await rowsOf(`doctor ${code}`)).map(({next}) => String(next)).find((next) => wanted.test(next))
    return advice !== undefined
  }
  await until(`${code} advises ${wanted}`, isAdvised, 60_000, 500).catch(async (cause) => {
    throw new Error(`doctor finds ${stringifyJson(await rowsOf('doctor'))}`, {cause})
  })
  return advice ?? ''
}

/**
 * Follows the advice of every warning and critical finding until none is left. `stopped` are the servers that it, or `why`, may advise to start.
 */
async function followDoctor(stopped: number[] = []): Promise<string[]> {
  const followed: string[] = []
  const isMended = async () => {
    const findings = (await rowsOf('doctor')).filter(({severity}) => severity !== 'note')
    const advised = new Set(findings.map(({next}) => String(next)))
    for (const advice of advised) {
      if (!advice.startsWith('vearchctl ')) {
        for (const node of stopped.splice(0)) vearch.startAgain(`ps${node}`, advice)
      } else {
        const {body} = await command(advice.replace(/^vearchctl | +#.*/g, ''))
        expect(body.error, advice).toBeUndefined()
        const [start] = /vearch -conf [^"]+/.exec(stringifyJson(body.data)) ?? []
        if (start !== undefined) advised.add(start)
      }
      followed.push(advice)
    }
    return findings.length === 0
  }
  await until('doctor finds nothing', isMended, 90_000, 3_000).catch(async (cause) => {
    const left = stringifyJson(await rowsOf('doctor'))
    throw new Error(`after ${[...new Set(followed)].join('; ')}, doctor finds ${left}`, {cause})
  })
  return followed
}

/** Writes to two spaces during the work, and then looks for everything that was acknowledged. */
async function underWriter(name: string, work: () => Promise<void>): Promise<void> {
  let isWriting = true
  const write = async (space_name: string) => {
    const acknowledged: string[] = []
    for (let n = 0; isWriting; await delay(20)) {
      const documents = Array.from({length: 5}, () => ({_id: `${name}${n++}`, v: vector()}))
      const answer = await vearch
        .ask<{document_ids: {_id: string; code?: number}[]}>('POST', '/document/upsert', {
          db_name: 'work',
          space_name,
          documents,
        })
        .catch(() => ({document_ids: []}))
      acknowledged.push(...answer.document_ids.flatMap(({_id, code}) => (code ? [] : [_id])))
    }
    return {space_name, acknowledged}
  }
  const writers = Promise.all(['three', 'one'].map(write))
  await work().finally(() => {
    isWriting = false
  })
  await untilHealthy()
  for (const {space_name, acknowledged} of await writers) {
    const file = join(directory, `${name}-${space_name}.jsonl`)
    expect((await command(`documents export work/${space_name} --fields _id --to`, file)).code).toBe(0)
    const stored = new Set(
      (await readFile(file, 'utf8'))
        .trimEnd()
        .split('\n')
        .map((row) => JSON.parse(row)._id),
    )
    expect(acknowledged.length).toBeGreaterThan(100)
    expect(acknowledged.filter((id) => !stored.has(id))).toEqual([])
  }
}

describe.skipIf(vearchProgram === undefined)('on a real Vearch', () => {
  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'vearch-'))
    vearch = await RealVearch.start(directory, 3)
    await runCli(['context', 'create', 'old', '--conf', vearch.conf])
    await vearch.ask('POST', '/dbs/work')
  })
  afterAll(async () => {
    await vearch?.stop()
    await rm(directory, {recursive: true, force: true})
  })

  describe('with documents and accounts', () => {
    beforeAll(() => fillSource(vearch, {items, replicas: 3}))
    afterAll(async () => {
      for (const space of ['shop/items', 'logs/visits', 'shop/copy']) await command(`space delete ${space}`)
      await command('alias delete goods')
    })

    test('documents are counted, sampled, exported, imported and deleted', async () => {
      const filter = ['--filter', 'price < 30 && tags in ["a"]']
      expect((await command('documents count shop/items', ...filter)).body.data).toMatchObject([{documents: 200}])
      expect(await rowsOf('documents sample logs/visits --limit 3')).toHaveLength(3)
      const file = join(directory, 'cheap.parquet')
      expect((await command('documents export shop/items --to', file, ...filter)).body.data).toMatchObject([
        {documents: 200},
      ])
      expect((await command('documents import', file, '--into', 'shop/copy', '--create')).body.data).toMatchObject([
        {written: 200},
      ])
      expect((await command('documents delete shop/items', ...filter)).body.data).toMatchObject([{deleted: 200}])
    })

    test('a space is created from what space show prints', async () => {
      const shown = await runCli(['space', 'show', 'logs/visits', '-o', 'json', '--context', 'old'])
      expect((await command('space create logs/twin', shown.stdout)).code).toBe(0)
      const [twin, visits] = await Promise.all(['twin', 'visits'].map((name) => rowsOf(`space schema logs/${name}`)))
      expect((await command('space delete logs/twin')).code).toBe(0)
      expect([twin, twin?.length]).toEqual([visits, expect.toSatisfy((length) => length > 0)])
    })

    test.skipIf(minioProgram === undefined)('a backup is created, listed, verified and restored', async () => {
      const minio = await Minio.start()
      try {
        const {endpoint, accessKey, secretKey} = minio.storage
        const keys = join(directory, 'keys')
        await writeFile(keys, `aws_access_key_id = ${accessKey}\naws_secret_access_key = ${secretKey}\n`, {mode: 0o600})
        const backup = async (line: string) =>
          (await command(`backup ${line} s3://backups --endpoint http://${endpoint} --credentials`, keys)).body
        const before = await contentOf(vearch, 'shop/copy', 'I', 300)
        expect(await backup('create shop/copy --to')).toMatchObject({ok: true, warnings: []})
        expect(await backup('list --from')).toMatchObject({ok: true, data: [{product: 'Vearch'}]})
        expect(await backup('verify --from')).toMatchObject({ok: true, warnings: [], data: [{}]})
        await command('space delete shop/copy')
        expect(await backup('restore shop/copy --from')).toMatchObject({ok: true, warnings: []})
        expect([await contentOf(vearch, 'shop/copy', 'I', 300), before.length]).toEqual([before, 200])
      } finally {
        await minio.stop()
      }
    })

    test('it is migrated, and then only what has changed', {timeout: 900_000}, async () => {
      const ours = await WholeCluster.start({directory: join(directory, 'ours'), servers: 3})
      try {
        await runCli(['context', 'create', 'new', '--conf', ours.conf])
        const migrate = () => runJson(['migrate', '--from', 'old', '--to', 'new', '--yes'])
        expect((await migrate()).body).toMatchObject({
          warnings: [],
          data: [{written: items - 200}, {written: 200}, {written: 300}],
        })
        await upsert(vearch, 'shop/items', [{_id: 'I900', title: 'new'}])
        await vearch.ask('POST', '/document/delete', {db_name: 'shop', space_name: 'items', document_ids: ['I901']})
        expect((await migrate()).body).toMatchObject({
          warnings: [],
          data: [{written: 1, deleted: 1}, {written: 0}, {written: 0}],
        })
        const asAnn = {
          ask: <T>(method: string, path: string, body?: unknown) =>
            ours.ask<T>(method, path, body, basic('ann', 'of-ann')),
        }
        expect(await contentOf(asAnn, 'shop/goods', 'I', items)).toEqual(
          await contentOf(vearch, 'shop/items', 'I', items),
        )
        expect(await contentOf(asAnn, 'logs/visits', 'V', 250)).toEqual(
          await contentOf(vearch, 'logs/visits', 'V', 250),
        )
        expect((await runJson(['migrate', '--from', 'new', '--to', 'old', '--yes'])).code).toBe(6)
      } finally {
        await ours.process.end('SIGKILL')
      }
    })
  })

  describe('under a writer', () => {
    beforeAll(async () => {
      for (const [name, partition_num, replica_num] of [
        ['three', 2, 3],
        ['one', 3, 1],
      ] as const)
        await vearch.ask('POST', '/dbs/work/spaces', {name, partition_num, replica_num, fields})
      await vearch.addServer()
    })

    test('a server is drained by a command that is killed and resumed', () =>
      underWriter('drain', async () => {
        const killed = await runCli(['node', 'drain', '1', '--yes', '--context', 'old'], {
          onStart: (child) =>
            child.stderr?.on('data', (text) => /^2\/\d/m.test(text) && setTimeout(() => child.kill('SIGKILL'), 400)),
        })
        const [plan] = await rowsOf('plan list')
        expect([killed.code, plan?.state]).toEqual([null, 'interrupted'])
        expect((await command(`plan resume ${Object(plan?.plan).id}`)).body).toMatchObject({
          ok: true,
          warnings: [],
        })
        expect(await partitionsOn(1)).toEqual([])
      }))

    test('replicas are balanced again, also onto a server that had them before', () =>
      underWriter('balance', async () => {
        await command('node uncordon 1')
        expect((await command('partitions rebalance --apply')).code).toBe(0)
        expect((await partitionsOn(1)).length).toBeGreaterThan(1)
      }))

    test('a replica is added, and that of the leader removed', () =>
      underWriter('remove', async () => {
        const [{id, leader, replicas} = {}] = (await rowsOf('partitions list')).filter(({space}) => space === 'three')
        const free = [1, 2, 3, 4].find((node) => !(replicas as number[]).includes(node))
        for (const line of [`add-replica ${id} --to ${free}`, `remove-replica ${id} --from ${leader}`])
          expect((await command(`partitions ${line}`)).body).toMatchObject({ok: true})
        expect((await partitionsOn(Number(leader))).map((one) => one.id)).not.toContain(id)
      }))

    test('a server that has died is replaced', () =>
      underWriter('replace', async () => {
        const successor = await vearch.addServer()
        for (const {id, space} of await partitionsOn(2))
          if (space === 'one') expect((await command(`partitions move ${id} --from 2 --to 3`)).code).toBe(0)
        vearch.signal('ps2', 'SIGKILL')
        await adviceOf('VC103', /^vearch -conf/)
        await until('all partitions have leaders', async () => (await rowsOf('doctor VC101')).length === 0)
        expect((await command(`node replace 2 --to ${successor}`)).body).toMatchObject({ok: true, warnings: []})
        expect(await partitionsOn(2)).toEqual([])
      }))

    test('a server is decommissioned', () =>
      underWriter('decommission', async () => {
        await vearch.addServer()
        expect((await command('node decommission 4')).body).toMatchObject({ok: true, warnings: []})
        expect(await partitionsOn(4)).toEqual([])
        vearch.signal('ps4', 'SIGTERM')
        // Vearch records a failure only if the record of the server still lists a partition.
        await until('its record is gone', async () => (await command('meta get server/4')).code !== 0, 60_000, 500)
        await followDoctor()
      }))
  })

  describe('advice works as it is printed', () => {
    test.each([
      ['a killed server', 'ps5', 'SIGKILL', 'VC103', /^vearch -conf FILE ps/],
      ['a stopped server', 'ps5', 'SIGTERM', 'VC103', /^vearch -conf FILE ps/],
      ['a frozen server', 'ps5', 'SIGSTOP', 'VC134', /^fuser -k \d+\/tcp; vearch -conf FILE ps/],
      ['a killed router', 'router', 'SIGKILL', 'VC138', /^vearch -conf \S+ router/],
    ] as const)('for %s', async (_, name, signal, code, advice) => {
      vearch.signal(name, signal)
      vearch.startAgain(name, await adviceOf(code, advice))
      await untilHealthy()
    })

    describe('in a space with two replicas', () => {
      const content = async () => {
        const file = join(directory, `two-${exports++}.jsonl`)
        expect((await command('documents export work/two --to', file)).code).toBe(0)
        return (await readFile(file, 'utf8'))
          .split('\n')
          .filter((row) => row.includes('"T'))
          .sort()
      }
      let exports = 0
      let partition: {id: number; leader: number; replicas: number[]}
      let documents: string[]

      async function listInSpace(replicas: readonly number[]): Promise<void> {
        const record = await vearch.ask<Space>('GET', '/cache/dbs/work/spaces/two')
        const partitions = record.partitions.map((one) => ({...one, replicas}))
        const value = stringifyJson({...record, partitions})
        await inEtcd([{type: 'put', key: `/vearch/space/${record.db_id}/${record.id}`, value}])
      }

      beforeEach(async () => {
        await vearch.ask('POST', '/dbs/work/spaces', {name: 'two', partition_num: 1, replica_num: 2, fields})
        await upsert(
          vearch,
          'work/two',
          Array.from({length: 500}, (_, n) => ({_id: `T${n}`, v: vector()})),
        )
        partition = Object((await rowsOf('partitions list')).find(({space}) => space === 'two'))
        documents = await content()
      })
      afterEach(async () => {
        try {
          expect([await content(), documents.length]).toEqual([documents, 500])
          await upsert(vearch, 'work/two', [{_id: 'new', v: vector()}])
        } finally {
          await command('space delete work/two')
        }
      })

      test('for a record of the space that lacks a replica', async () => {
        await listInSpace([partition.leader])
        expect(await followDoctor()).toContain(`vearchctl repair VC104 ${partition.id}`)
      })

      test.each([false, true])('for two stopped servers; the record lacks one of them: %s', async (isUnlisted) => {
        if (isUnlisted) await listInSpace([partition.leader])
        for (const node of partition.replicas) vearch.signal(`ps${node}`, 'SIGTERM')
        await adviceOf('VC101', /why partition/)
        await followDoctor([...partition.replicas])
      })

      test('for partitions that were added by hand', async () => {
        await vearch.ask('PUT', '/dbs/work/spaces/two', {partition_num: 2})
        const advice = await adviceOf('VC144', /why partition/)
        expect(stringifyJson(await rowsOf(advice.replace('vearchctl ', '')))).toContain('VC144.vearch')
      })

      test('for a replica that was added by hand, before the record of the space has it', async () => {
        for (let at = 0; at < 10; at++)
          await upsert(
            vearch,
            'work/two',
            Array.from({length: 2_000}, (_, n) => ({_id: `M${at}.${n}`, v: vector()})),
          )
        const node_id = (await rowsOf('node list'))
          .map(({id}) => Number(id))
          .find((id) => id > 0 && !partition.replicas.includes(id))
        await vearch.ask('POST', '/partitions/change_member', {partition_ids: [partition.id], node_id, method: 0})
        await listInSpace(partition.replicas)
        expect(await followDoctor()).toContain(`vearchctl repair VC104 ${partition.id}`)
        expect(await rowsOf(`partitions verify ${partition.id}`)).toMatchObject([{replicas: [{}, {}, {}]}])
      })
    })

    test('for partitions without a record, as a creation that fails leaves them', async () => {
      await vearch.ask('POST', '/dbs/work/spaces', {name: 'late', partition_num: 1, replica_num: 1, fields})
      const {id, db_id, partitions} = await vearch.ask<Space>('GET', '/cache/dbs/work/spaces/late')
      const keys = [`/vearch/space/${db_id}/${id}`, `/vearch/partition/${partitions[0]?.id}`]
      await inEtcd(keys.map((key) => ({type: 'delete', key})))
      const advice = await adviceOf('VC109', new RegExp(`partitions disk --node ${partitions[0]?.replicas?.[0]}`))
      expect(await rowsOf(advice.replace('vearchctl ', ''))).toContainEqual(
        expect.objectContaining({partition: partitions[0]?.id, verdict: 'orphan'}),
      )
    })

    // This comes last, because Vearch's raft sometimes elects no leader afterwards, which would fail every later test too.
    test('for a leader that was removed by hand, and for the replica that is missing then', async () => {
      const [{id, leader} = {}] = (await rowsOf('partitions list')).filter(({space}) => space === 'three')
      await vearch
        .ask('POST', '/partitions/change_member', {partition_ids: [id], node_id: leader, method: 1})
        .catch(() => {})
      for (const [code, advice] of [
        ['VC104', /repair VC104/],
        ['VC103', /add-replica/],
      ] as const)
        expect((await command((await adviceOf(code, advice)).replace('vearchctl ', ''))).code).toBe(0)
      await untilHealthy()
    })
  })
})
