/** A redacted bundle must lead to the same doctor findings as the original, but must not identify its owner. */
import {mkdtemp, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import {diagnose} from '../../../src/admin/diagnosis/diagnose.js'
import type {Session} from '../../../src/admin/session/session.js'
import {bundledSnapshot, bundleLines} from '../../../src/admin/snapshot/bundle/bundle.js'
import {type Redaction, StrictRedaction, secretsHidden} from '../../../src/admin/snapshot/bundle/redaction.js'
import type {ClusterSnapshot} from '../../../src/admin/snapshot/cluster-snapshot.js'
import {dbId, nodeId, spaceId} from '../../../src/entity/ids.js'
import type {Space} from '../../../src/entity/space.js'
import {systemDisk} from '../../../src/env/disk.js'
import {ClusterFixture, keys, routerAnswer} from '../cluster-fixture.js'

let directory: string
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'redaction-'))
})
afterAll(() => rm(directory, {recursive: true, force: true}))

function named(): ClusterFixture {
  const cluster = new ClusterFixture()
  const vector = {name: 'face', type: 'vector', dimension: 4, index: {name: 'face_index', type: 'FLAT'}}
  cluster.editSpace({
    desc: 'faces of customers',
    fields: [vector],
    space_properties: {face: {...vector, field_type: 5}},
  })
  cluster.records.set(keys.user('ann'), {name: 'ann', role_name: 'readers', password: 'a-secret'})
  cluster.records.set(keys.role('readers'), {name: 'readers', privileges: {ResourceSpace: 'ReadOnly'}})
  cluster.records.set(keys.cordon(nodeId(2)), {reason: 'broken fan in Berlin', sinceMs: 1})
  cluster.records.set(keys.alias('gone'), {name: 'gone', db_name: 'web', space_name: 'nothing'})
  cluster.edit(keys.server(nodeId(3)), {host_rack: 'berlin-7'})
  cluster.noAnswer(3, 'unreachable', 'connect ECONNREFUSED 10.0.0.3:8081, of space img')
  cluster.records.set(keys.dbName(dbId(1)), 'retail')
  return cluster
}

async function bundleOf(
  cluster: ClusterFixture,
  redaction: Redaction,
): Promise<{text: string; snapshot: ClusterSnapshot}> {
  const lines: string[] = []
  const records = (async function* () {
    yield* cluster.kvs()
  })()
  for await (const line of bundleLines(cluster.snapshot(), records, {logs: null, redaction})) lines.push(line)
  const text = lines.join('')
  const file = join(directory, 'bundle.jsonl')
  await writeFile(file, text)
  const target = {cluster: null, at: null, atTime: null, passphraseFile: null}
  const snapshot = await bundledSnapshot({env: {disk: systemDisk}, target} as unknown as Session, file)
  if (snapshot === null) throw new Error('it is a bundle')
  return {text, snapshot}
}

const codesIn = (snapshot: ClusterSnapshot) =>
  diagnose(snapshot).findings.map(({code, severity}) => `${severity} ${code}`)

test('the strict redaction removes names and addresses from every field of a log line', () => {
  const redaction = new StrictRedaction()
  for (const kv of named().kvs()) redaction.record(keys, kv)
  const redacted = redaction.said({
    event: 'raft.peer.lost',
    reason: 'call_rpcclient_failed:10.0.0.9:8069: connect ECONNREFUSED 10.0.0.9:8069, of space img',
    from: '10.0.0.9:8046',
    state: 'waits for 10.0.0.9',
    level: 'warn',
  })
  expect(JSON.stringify(redacted)).not.toMatch(/10\.0\.0|img/)
  expect(redacted).toMatchObject({event: 'raft.peer.lost', level: 'warn'})
})

describe('a bundle', () => {
  test('does not contain passwords', async () => {
    const {text} = await bundleOf(named(), secretsHidden)
    expect(text).not.toContain('a-secret')
    expect(text).toContain('berlin-7')
  })

  test('with strict redaction contains no names or addresses, and leads to the same findings', async () => {
    const {text, snapshot} = await bundleOf(named(), new StrictRedaction())
    const sensitive = [
      'web',
      'retail',
      'img',
      'face',
      'customers',
      'ann',
      'readers',
      'secret',
      'Berlin',
      'berlin',
      'pictures',
    ]
    expect(sensitive.filter((word) => new RegExp(`(?<![a-z_])${word}(?![a-z_])`).test(text))).toEqual([])
    expect(text).not.toMatch(/10\.0\.0\.\d/)
    const open = await bundleOf(named(), secretsHidden)
    expect(codesIn(snapshot)).toEqual(codesIn(open.snapshot))
    expect(codesIn(snapshot).length).toBeGreaterThan(2)
    expect([...snapshot.metadata.broken.keys()]).toEqual([])
    expect(snapshot.partitions.size).toBe(open.snapshot.partitions.size)
  })

  test('replaces a name by the same word everywhere', () => {
    const redaction = new StrictRedaction()
    const value = new TextEncoder().encode('{"name":"pics","db_name":"web","space_name":"img"}')
    const alias = redaction.record(keys, {...kv, key: keys.alias('pics'), value})
    const record = JSON.parse(new TextDecoder().decode(alias.value)) as Record<string, string>
    expect(alias.key).toBe(keys.alias(record.name ?? ''))
    expect(redaction.said({change: 'alias pics: web/img, webs', level: 'web'})).toEqual({
      change: `alias ${record.name}: ${record.db_name}/${record.space_name}, webs`,
      level: 'web',
    })
  })
})

test('a redacted event still has the names of the changed fields, and numbers', () => {
  const event = {
    at: null,
    revision: 5,
    kind: 'metadata',
    subject: 'space 1',
    change: 'desc a; b → c; replica_num 3 → 2',
  }
  const {change} = new StrictRedaction().event({...event, kind: 'metadata'})
  expect(change).not.toMatch(/\b[bc]\b/)
  expect(change).toContain('replica_num 3 → 2')
})

test('a database name that is also a word of the product is replaced only where it is a name', () => {
  const redaction = new StrictRedaction()
  const record = (key: string, text: string) => {
    const {key: after, value} = redaction.record(keys, {...kv, key, value: new TextEncoder().encode(text)})
    return [after, new TextDecoder().decode(value)]
  }
  const [, db = ''] = record(keys.db(dbId(1)), '{"id":1,"name":"partition"}')
  const {name} = JSON.parse(db) as {name: string}
  expect(record('/vearch/partition/7', '{"id":7,"space_id":1}')).toEqual([
    '/vearch/partition/7',
    '{"id":7,"space_id":1}',
  ])
  expect(redaction.said({from: 'partition', detail: 'of partition'})).toEqual({from: 'partition', detail: `of ${name}`})
})

test('the names of objects that are gone are replaced in the audit log and in the subjects of events', () => {
  const audit = (fields: object) => ({event: 'master.audit', fields: {user: 'root', method: 'POST', ...fields}})
  const said = new StrictRedaction().said([
    audit({path: '/alias/gone1/dbs/gone2/spaces/gone3'}),
    audit({path: '/users', name: 'gone4', destination: '/mnt/gone5'}),
    ...['user gone6', 'db-names db/name/gone7', 'partition 3'].map((subject) => ({subject})),
  ])
  expect(JSON.stringify(said)).not.toContain('gone')
  expect([said[1], said.at(-1)]).toMatchObject([audit({path: '/users'}), {subject: 'partition 3'}])
})

const kv = {createRevision: 1, modRevision: 1, version: 1, lease: null}

test('strict redaction hides the subject of a certificate', () => {
  const certificate = {name: 'O=Shop, CN=db1.shop.example', expiresAtMs: 1}
  expect(new StrictRedaction().said({certificate})).toEqual({certificate: {name: 'name1', expiresAtMs: 1}})
})

test.each(['10.0.0.21:9001', 'fd00::21:9001'])('a strict bundle shows the router at %s without a lease', async (at) => {
  const cluster = new ClusterFixture()
  cluster.records.set(keys.startedRouter(at), {sinceMs: 1})
  const observed = cluster.snapshot()
  cluster.snapshot = () => ({...observed, routers: new Map([...observed.routers, [at, routerAnswer(at)]])})
  const {text, snapshot} = await bundleOf(cluster, new StrictRedaction())
  expect(text).not.toMatch(/10\.0\.0|fd00/)
  expect(codesIn(snapshot)).toContain('warning VC138')
})

test('strict redaction hides the IPv6 address of a server in an error, where it has no brackets', () => {
  const cluster = new ClusterFixture()
  cluster.edit(keys.server(nodeId(1)), {ip: 'fd00::1'})
  cluster.edit(keys.server(nodeId(2)), {ip: 'fd00::11'})
  const redaction = new StrictRedaction()
  for (const kv of cluster.kvs()) redaction.record(keys, kv)
  expect(redaction.said('call_rpcclient_failed:fd00::11:8081: no connection')).toMatch(/^\w+:host\d+:8081: no/)
  expect(redaction.said('fd00::11')).not.toBe(`${redaction.said('fd00::1')}1`)
})

test('a space that only a server knows is redacted like a record', async () => {
  const cluster = named()
  const recorded = cluster.snapshot().metadata.spaces.values().next().value?.value as Space
  const field_changes = {version: 2, added: {salary: 1}, dropped_vectors: {iris: 2}}
  const space = {...recorded, id: spaceId(9), name: 'patients', desc: 'of the clinic', field_changes}
  cluster.otherSpaces.set(1, [{space, partitionIds: []}])
  const secrets = /patients|clinic|salary|iris/g
  expect((await bundleOf(cluster, secretsHidden)).text.match(secrets)).toHaveLength(4)
  expect((await bundleOf(cluster, new StrictRedaction())).text.match(secrets)).toBeNull()
})
