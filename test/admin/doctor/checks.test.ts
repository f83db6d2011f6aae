/**
 * Tests every doctor check with a cluster that has the fault, and with a similar cluster that does not. The healthy
 * cluster, with an answer from every source, passes all checks. Without its sources, every check that needs one is
 * reported as not checked.
 */
import {readdirSync} from 'node:fs'
import {describe, expect, test} from 'vitest'
import {catalogue, checkOf, diagnose, findingsOf} from '../../../src/admin/diagnosis/diagnose.js'
import type {Cause} from '../../../src/admin/diagnosis/finding.js'
import {type Subject, subjectText} from '../../../src/admin/diagnosis/finding.js'
import {healthOf} from '../../../src/admin/diagnosis/health/health.js'
import {whyNode} from '../../../src/admin/diagnosis/why/why-node.js'
import {whyPartition} from '../../../src/admin/diagnosis/why/why-partition.js'
import {spaceToExplain, whySpace} from '../../../src/admin/diagnosis/why/why-space.js'
import {messageText} from '../../../src/admin/messages/message.js'
import {planRepair} from '../../../src/admin/plan/repair.js'
import {answered, unanswered} from '../../../src/admin/snapshot/answer.js'
import type {ClusterSnapshot} from '../../../src/admin/snapshot/cluster-snapshot.js'
import {observedPartition} from '../../../src/admin/snapshot/replica-facts.js'
import {lags} from '../../../src/admin/snapshot/states/partition-health.js'
import {dbId, nodeId, partitionId, spaceId} from '../../../src/entity/ids.js'
import type {Space} from '../../../src/entity/space.js'
import type {IncidentKind} from '../../../src/entity/symptoms.js'
import {
  type ClusterFixture,
  configFile,
  fixture,
  fromDisk,
  fromMaster,
  infoOf,
  keys,
  nowMs,
  routerAnswer,
  statsOf,
} from '../cluster-fixture.js'

type Change = (cluster: ClusterFixture) => void
type Row = readonly [
  fault: string,
  code: string,
  broken: Change,
  found: readonly string[],
  near: readonly [string, Change],
]

const nothing: readonly [string, Change] = ['the healthy cluster', () => {}]
const spaceKey = keys.space(dbId(1), spaceId(1))
const addedField = {version: 1, added: {}, dropped_vectors: {}}
const store = (dbBytes: number): Change => {
  return (cluster) => {
    if (cluster.store.answered) cluster.store = {...cluster.store, value: {...cluster.store.value, dbBytes}}
  }
}
const config = (text: string): Change => {
  return (cluster) => {
    cluster.config = answered(configFile(text), {from: 'config', path: 'cluster.toml', line: null})
  }
}

const withTls = 'signkey = "own"\n[tls]\ncert_file = "/c.pem"\nkey_file = "/k.pem"\nca_file = "/ca.pem"'

const silentMember = {memberErrors: [{id: '77', errors: ['refused'], endpoint: '10.0.0.9:2370', isSilent: true}]}

const restarting =
  (agoMs: number, forced: string[] | null = []) =>
  (cluster: {records: Map<string, unknown>}) => {
    const steps = [{name: 'node 1', instance: 'a'}]
    cluster.records.set(keys.restart, {
      version: null,
      steps,
      at: 0,
      asked: 'a',
      forced,
      sinceMs: 0,
      changedMs: nowMs - agoMs,
    })
  }

const noticed = (name: string, leftMs: number): Change => {
  return (cluster) => cluster.records.set(keys.notice(name), {desc: 'web/img', atMs: 1, untilMs: nowMs + leftMs})
}
const limited = (place: string): Change => {
  const role = {name: 'team', privileges: {}, confined_to: [place], limits: {storage_bytes: 26_000}}
  return (cluster) => cluster.records.set(keys.role('team'), role)
}

const failing = (call: string) => ({failing_calls: [{call, count: 9, for_ms: 12_000, error: 'timeout'}]})
const brokenLink = {node_id: nodeId(3), channel: 'replicate', for_ms: 9_000, error: 'no connection'} as const
const repeated = (kind: IncidentKind, id: number): Change => {
  const incident = {kind, id, count: 3, first_ms_ago: 90_000, last_ms_ago: 5_000, error: 'EIO'}
  return (cluster) => cluster.symptoms.set(1, {repeated: [incident]})
}
const called = (...counts: number[]): Change => {
  return (cluster) => {
    for (const [at, requests] of counts.entries()) {
      const rates = {seconds: 60, requests, errors: 0, per_second: requests / 60, p50_ms: 1, p99_ms: 2}
      cluster.changeInfo(1, at + 1, {requests: rates})
    }
  }
}

const scheduled = (change: object): Change => {
  const now = nowMs / 1_000
  const state = {db_name: 'web', space_name: 'img', place: '/b', since: 0, every_seconds: 3_600, log_seconds: 10}
  const recent = {newest: {version_id: '1-auto', began: now - 3_700}, log_until: now - 70}
  return (cluster) => cluster.records.set(keys.scheduledBackups('web', 'img'), {...state, ...recent, ...change})
}

const lastBackup = (change: object): Change => {
  const task = {db_name: 'web', space_name: 'img', version_id: '7', place: '/b', claim: 'gone', changed: nowMs / 1_000}
  return (cluster) =>
    cluster.records.set(keys.backupTask('backup', 'web', 'img'), {...task, status: 'failed', ...change})
}

const rows: readonly Row[] = [
  [
    'two of three replicas down',
    'VC101',
    (cluster) => {
      cluster.fail(1)
      cluster.fail(3)
      for (const id of [1, 2]) cluster.raft(2, id, {Leader: 0, State: 'StateCandidate', Replicas: {}})
    },
    ['partition 1', 'partition 2'],
    [
      'one replica down and another leader',
      (cluster) => {
        cluster.fail(1)
        cluster.raft(2, 1, {Leader: 2, State: 'StateLeader', Term: 4})
      },
    ],
  ],
  [
    'a follower whose leader is down',
    'VC101',
    (cluster) => cluster.fail(1),
    ['partition 1'],
    [
      'a space that is being created',
      (cluster) => {
        cluster.addSpace(2, 'new', [5], {version: 1, enabled: false})
        cluster.records.delete(keys.partition(partitionId(5)))
        for (const node of [1, 2, 3]) cluster.raft(node, 5, {Leader: 0})
      },
    ],
  ],
  [
    'a recorded leader that is not the raft leader',
    'VC102',
    (cluster) => cluster.editPartition(1, {leader_name: 3}),
    ['partition 1'],
    nothing,
  ],
  [
    'a leader that has no replica',
    'VC102',
    (cluster) => {
      cluster.editPartition(1, {leader_name: 4})
      for (const node of [1, 2, 3]) cluster.raft(node, 1, {Leader: 4, Replicas: {}})
    },
    ['partition 1'],
    ['no leader at all, which is VC101', (cluster) => cluster.editPartition(1, {leader_name: 0})],
  ],
  [
    'a replica down',
    'VC103',
    (cluster) => cluster.fail(3),
    ['partition 1', 'partition 2'],
    ['an empty server down', (cluster) => cluster.fail(4)],
  ],
  [
    'fewer replicas than the space requires',
    'VC103',
    (cluster) => cluster.editListed(1, {replicas: [1, 2]}),
    ['partition 1'],
    ['a space that requires fewer replicas', (cluster) => cluster.editSpace({replica_num: 2})],
  ],
  [
    'different replicas in the records of the space and the partition',
    'VC104',
    (cluster) => cluster.editPartition(1, {replicas: [1, 2, 4]}),
    ['partition 1'],
    ['the same replicas in another order', (cluster) => cluster.editPartition(1, {replicas: [3, 2, 1]})],
  ],
  [
    'a replica that its server does not have',
    'VC104',
    (cluster) => cluster.infos.get(3)?.delete(1),
    ['partition 1'],
    ['a server that does not answer', (cluster) => cluster.noAnswer(3, 'late')],
  ],
  [
    'a server with a replica that no record lists',
    'VC104',
    (cluster) => cluster.putInfo(4, infoOf(1, 4, {leader: 1, members: [1, 2, 3]})),
    ['partition 1'],
    nothing,
  ],
  [
    'raft members that differ from the records',
    'VC104',
    (cluster) => cluster.infos.get(1)?.set(1, infoOf(1, 1, {leader: 1, members: [1, 2]})),
    ['partition 1'],
    nothing,
  ],
  [
    'a partition without a record',
    'VC105',
    (cluster) => cluster.records.delete(keys.partition(partitionId(1))),
    ['partition 1'],
    [
      'a partition record that cannot be parsed',
      (cluster) => cluster.records.set(keys.partition(partitionId(1)), '{"id":'),
    ],
  ],
  [
    'partitions of a space that has no record',
    'VC106',
    (cluster) => cluster.records.delete(spaceKey),
    ['partition 1', 'partition 2'],
    ['a space record that cannot be parsed', (cluster) => cluster.records.set(spaceKey, 'oops')],
  ],
  [
    'a partition that its space does not list',
    'VC106',
    (cluster) => cluster.addPartition({id: 7, space_id: 1, db_id: 1} as {id: number}, 1),
    ['partition 7'],
    nothing,
  ],
  [
    'a space of a database that has no record',
    'VC107',
    (cluster) => cluster.records.delete(keys.db(dbId(1))),
    ['space web/img'],
    ['a database record that cannot be parsed', (cluster) => cluster.records.set(keys.db(dbId(1)), '[]')],
  ],
  [
    'a database with two names',
    'VC108',
    (cluster) => cluster.records.set(keys.dbName(dbId(1)), 'net'),
    ['db web'],
    ['a second database with its own name', (cluster) => cluster.addDb(2, 'net')],
  ],
  [
    'a database name without a database',
    'VC108',
    (cluster) => cluster.records.set(keys.dbId('old'), '8'),
    ['db old'],
    nothing,
  ],
  [
    'a server with a partition that has no record',
    'VC109',
    unrecorded,
    ['node 4'],
    [
      'a partition that is being created',
      (cluster) => {
        cluster.addSpace(2, 'new', [5], {version: 1, enabled: false})
        cluster.records.delete(keys.partition(partitionId(5)))
      },
    ],
  ],
  [
    'a partition directory on a server that the record does not list',
    'VC110',
    (cluster) => {
      cluster.disks = [
        fromDisk('/data/4', {
          identity: {node: nodeId(4), cluster: 'vearch'},
          partitions: [{id: 1, path: '/data/4/data/1', dataBytes: 9, raftBytes: 1}],
        }),
      ]
    },
    ['partition 1'],
    [
      'a partition directory on a server that the record lists',
      (cluster) => {
        cluster.disks = [
          fromDisk('/data/1', {partitions: [{id: 1, path: '/data/1/data/1', dataBytes: 9, raftBytes: 1}]}),
        ]
      },
    ],
  ],
  [
    'a partition record that does not list the servers with its data',
    'VC110',
    (cluster) => cluster.editPartition(1, {replicas: [4]}),
    ['partition 1', 'partition 1', 'partition 1'],
    nothing,
  ],
  [
    'a server that has data of a partition, which is not moving there',
    'VC110',
    (cluster) => cluster.putInfo(4, infoOf(1, 4, {leader: 1, members: []})),
    ['partition 1'],
    ['a replica that is being moved', (cluster) => cluster.beginMove(1, {from: 3, to: 4})],
  ],
  [
    'a server that has a replica, which is not moving there',
    'VC104',
    (cluster) => cluster.putInfo(4, infoOf(1, 4, {leader: 1, members: []})),
    ['partition 1'],
    ['a replica that is being moved', (cluster) => cluster.beginMove(1, {from: 3, to: 4})],
  ],
  [
    'a replica that is being moved',
    'VC141',
    (cluster) => cluster.beginMove(1, {from: 3, to: 4}),
    ['partition 1'],
    [
      'a replica that was moved',
      (cluster) => {
        cluster.beginMove(1, {from: 3, to: 4})
        cluster.edit(keys.replicaChange(partitionId(1)), {state: 'done'})
      },
    ],
  ],
  [
    'a server that an interrupted drain left cordoned',
    'VC142',
    (cluster) => cluster.records.set(keys.cordon(nodeId(3)), {reason: 'node drain 3', sinceMs: nowMs - 60_000}),
    ['node 3'],
    [
      'a server that is being drained',
      (cluster) => {
        cluster.records.set(keys.cordon(nodeId(3)), {reason: 'node drain 3', sinceMs: nowMs - 60_000})
        cluster.beginMove(1, {from: 3, to: 4})
      },
    ],
  ],
  [
    'a replica that its server cannot open for another reason than damage',
    'VC139',
    (cluster) => cluster.changeInfo(3, 1, {error: 'internal_error:EACCES: permission denied', status: 1}),
    ['partition 1'],
    [
      'a replica that is being opened',
      (cluster) => cluster.changeInfo(3, 1, {error: 'it is being opened or removed', status: 1}),
    ],
  ],
  [
    'a partition without documents, although the other has many',
    'VC144',
    (cluster) => {
      for (const node of [1, 2, 3]) cluster.changeInfo(node, 1, {doc_num: 0})
    },
    ['partition 1'],
    [
      'partitions that are both empty',
      (cluster) => {
        for (const node of [1, 2, 3]) for (const id of [1, 2]) cluster.changeInfo(node, id, {doc_num: 0})
      },
    ],
  ],
  [
    'a missing account root',
    'VC145',
    (cluster) => cluster.records.delete(keys.user('root')),
    [`key ${keys.user('root')}`],
    [
      'a cluster without authentication',
      (cluster) => {
        cluster.records.delete(keys.user('root'))
        config('skip_auth = true')(cluster)
      },
    ],
  ],
  [
    'an API key that is used and has expired',
    'VC185',
    (cluster) => cluster.records.set(keys.user('app'), {name: 'app', expires_ms: 1, last_used_ms: 2 ** 42}),
    [`key ${keys.user('app')}`],
    ['one that nobody uses', (cluster) => cluster.records.set(keys.user('app'), {name: 'app', expires_ms: 1})],
  ],
  [
    'the loss of all metadata',
    'VC146',
    (cluster) => cluster.loseMetadata(),
    ['cluster'],
    [
      'the removal of the last space',
      (cluster) => {
        cluster.loseMetadata()
        cluster.records.set(keys.removal(spaceId(1)), {space_id: 1, pending: [{partition: 1, nodes: [1]}]})
      },
    ],
  ],
  [
    'a running server whose log was deleted',
    'VC143',
    (cluster) => cluster.edit(keys.server(nodeId(4)), {deleted_file: '/data/raft/log_id.txt'}),
    ['node 4'],
    nothing,
  ],
  [
    'a follower that stores nothing, without which no write is confirmed',
    'VC147',
    (cluster) => cluster.changeInfo(1, 1, {unconfirmed_by: [nodeId(2)]}),
    ['partition 1'],
    nothing,
  ],
  [
    'a leader that fails every write',
    'VC154',
    (cluster) => cluster.changeInfo(1, 1, failing('write')),
    ['partition 1'],
    ['a former leader whose writes failed', (cluster) => cluster.changeInfo(2, 1, failing('write'))],
  ],
  [
    'replicas that fail every search',
    'VC154',
    (cluster) => {
      for (const node of [1, 2, 3]) cluster.changeInfo(node, 1, failing('search'))
    },
    ['partition 1', 'partition 1', 'partition 1'],
    nothing,
  ],
  [
    'a leader that applies nothing',
    'VC154',
    (cluster) => cluster.changeInfo(1, 1, {stalled: true}),
    ['partition 1'],
    [
      'a new replica that fetches its state',
      (cluster) => {
        cluster.beginMove(1, {from: 3, to: 4})
        cluster.changeInfo(4, 1, {stalled: true})
      },
    ],
  ],
  [
    'a follower that answers heartbeats and stores nothing',
    'VC155',
    (cluster) => cluster.changeInfo(1, 1, {not_following: [nodeId(3)]}),
    ['partition 1'],
    [
      'a follower that is down',
      (cluster) => {
        cluster.changeInfo(1, 1, {not_following: [nodeId(3)]})
        cluster.fail(3)
      },
    ],
  ],
  [
    'a port that two servers do not reach',
    'VC156',
    (cluster) => {
      for (const node of [1, 2]) cluster.symptoms.set(node, {broken_links: [brokenLink]})
    },
    ['node 3'],
    [
      'the port of a server that is down',
      (cluster) => {
        cluster.symptoms.set(1, {broken_links: [brokenLink]})
        cluster.fail(3)
      },
    ],
  ],
  [
    'a link that flaps',
    'VC157',
    repeated('contact', 3),
    ['node 3'],
    ['a node that was removed', repeated('contact', 9)],
  ],
  [
    'a replica that keeps failing',
    'VC157',
    repeated('replica', 2),
    ['partition 2'],
    ['a deleted one', repeated('replica', 9)],
  ],
  [
    'elections that keep coming',
    'VC157',
    repeated('election', 2),
    ['space web/img'],
    ['those of a deleted partition', repeated('election', 9)],
  ],
  [
    'replicas that a scrub found different',
    'VC170',
    (cluster) =>
      cluster.symptoms.set(1, {scrubbed: [{partition: partitionId(2), kind: 'differs', detail: '', ms_ago: 9}]}),
    ['partition 2'],
    nothing,
  ],
  ['checkpoints that keep failing', 'VC157', repeated('checkpoint', 2), ['partition 2'], nothing],
  ['threads that keep crashing', 'VC157', repeated('thread', 0), ['node 1'], nothing],
  [
    'a server that has just lost its lease',
    'VC159',
    (cluster) => cluster.loseLease(3, 5),
    ['node 3'],
    ['one that counts as down by now', (cluster) => cluster.loseLease(3, 40)],
  ],
  ['a grace period cut short', 'VC165', noticed('cut-short', 1), ['cluster'], ['an old one', noticed('cut-short', 0)]],
  ['stalled balancing', 'VC166', noticed('balance', 1), ['cluster'], ['another notice', noticed('cut-short', 1)]],
  [
    'a role near its storage',
    'VC186',
    limited('web'),
    [`key ${keys.role('team')}`],
    ['one of others', limited('shop')],
  ],
  ['an abandoned restart', 'VC180', restarting(3_600_000), ['cluster'], ['one that goes on', restarting(60_000)]],
  ['a partition with all the load', 'VC158', called(900, 20), ['partition 1'], ['an even load', called(900, 400)]],
  ['a partition with the only load', 'VC158', called(0, 900), ['partition 2'], ['a few calls', called(0, 90)]],
  [
    'a partition without a record that its server reports',
    'VC109',
    unrecorded,
    ['node 4'],
    [
      'one that is left only in the record of the server',
      (cluster) => cluster.edit(keys.server(nodeId(4)), {p_ids: [77]}),
    ],
  ],
  [
    'a closed replica without any record',
    'VC109',
    (cluster) => cluster.leaveClosed(3, 77),
    ['node 3'],
    ['a closed replica that its space lists', (cluster) => cluster.leaveClosed(3, 1)],
  ],
  [
    'a router that does not reach a server',
    'VC149',
    (cluster) => cluster.cutOffRouter(3),
    ['router 10.0.0.8'],
    [
      'a server that nobody reaches',
      (cluster) => {
        cluster.cutOffRouter(3)
        cluster.noAnswer(3, 'unreachable')
      },
    ],
  ],
  [
    'a server that its leaders do not hear',
    'VC148',
    (cluster) => cluster.cutOff(1, 1, [3]),
    ['node 3'],
    [
      'a server that is down',
      (cluster) => {
        cluster.cutOff(1, 1, [3])
        cluster.fail(3)
      },
    ],
  ],
  [
    'a server that hears no leader although there is one',
    'VC148',
    (cluster) => cluster.raft(3, 1, {Leader: 0, State: 'StatePreCandidate'}),
    ['node 3'],
    nothing,
  ],
  [
    'a failure record of a server that is running again',
    'VC111',
    (cluster) => {
      cluster.fail(3)
      cluster.addServer(3)
    },
    ['node 3'],
    ['a failed server that has replicas', (cluster) => cluster.fail(3)],
  ],
  ['a failed server without replicas', 'VC111', (cluster) => cluster.fail(4), ['node 4'], nothing],
  [
    'two node ids at one address',
    'VC112',
    (cluster) => cluster.addServer(5, {ip: '10.0.0.4'}),
    ['node 5'],
    [
      'two servers with different ports on one host',
      (cluster) => cluster.addServer(5, {ip: '10.0.0.4', rpc_port: 8082}),
    ],
  ],
  [
    'a server record with another node id than its key',
    'VC112',
    (cluster) => cluster.edit(keys.server(nodeId(4)), {name: 6}),
    ['node 4'],
    nothing,
  ],
  [
    'a failed server that is running again at another address',
    'VC113',
    (cluster) => {
      cluster.fail(4)
      cluster.addServer(4, {ip: '10.0.1.9'})
    },
    ['node 4'],
    [
      'a failed server that is running again at the same address',
      (cluster) => {
        cluster.fail(4)
        cluster.addServer(4)
      },
    ],
  ],
  [
    'a new server at the address of a failed one',
    'VC113',
    (cluster) => {
      cluster.fail(3)
      cluster.addServer(5, {ip: '10.0.0.3'})
    },
    ['node 3'],
    [
      'a new server on the host of a failed one, with another port',
      (cluster) => {
        cluster.fail(3)
        cluster.addServer(5, {ip: '10.0.0.3', rpc_port: 8082})
      },
    ],
  ],
  [
    'a sequence that is lower than an existing id',
    'VC114',
    (cluster) => cluster.records.set(keys.sequence('partition'), '1'),
    ['sequence partition'],
    ['a sequence that equals the highest id', (cluster) => cluster.records.set(keys.sequence('partition'), '2')],
  ],
  [
    'a sequence that is not a number',
    'VC114',
    (cluster) => cluster.records.set(keys.sequence('node'), 'four'),
    ['sequence node'],
    nothing,
  ],
  ['a missing sequence', 'VC114', (cluster) => cluster.records.delete(keys.sequence('db')), ['sequence db'], nothing],
  [
    'a lock without a lease',
    'VC115',
    (cluster) => cluster.records.set(`${keys.lock('/web/img')}/0`, ''),
    [`lock ${keys.lock('/web/img').slice(keys.lockPrefix.length)}`],
    [
      'a lock that is held',
      (cluster) => {
        cluster.records.set(`${keys.lock('x')}/777`, '')
        cluster.leases.set('777', 200)
      },
    ],
  ],
  [
    'a lock whose lease has ended',
    'VC115',
    (cluster) => {
      cluster.records.set(`${keys.lock('x')}/777`, '')
      cluster.leases.set('777', null)
    },
    [`lock ${keys.lock('x').slice(keys.lockPrefix.length)}`],
    nothing,
  ],
  [
    'an alias of a space that does not exist',
    'VC116',
    (cluster) => cluster.edit(keys.alias('pictures'), {space_name: 'gone'}),
    ['alias pictures'],
    nothing,
  ],
  [
    'a directory of another cluster',
    'VC117',
    (cluster) => {
      cluster.disks = [fromDisk('/data/x', {identity: {node: nodeId(1), cluster: 'other'}})]
    },
    ['config /data/x'],
    [
      'an empty directory',
      (cluster) => {
        cluster.disks = [fromDisk('/data/x', {identity: null})]
      },
    ],
  ],
  [
    'a directory without an identity',
    'VC117',
    (cluster) => {
      cluster.disks = [
        fromDisk('/data/x', {
          identity: null,
          partitions: [{id: 1, path: '/data/x/data/1', dataBytes: 1, raftBytes: 0}],
        }),
      ]
    },
    ['config /data/x'],
    nothing,
  ],
  [
    'partitions whose slots are not in order',
    'VC118',
    (cluster) => cluster.editListed(2, {partition_slot: 0}),
    ['space web/img'],
    ['partitions with an uneven share of the slots', (cluster) => cluster.editListed(2, {partition_slot: 5})],
  ],
  [
    'no partition for the first slots',
    'VC118',
    (cluster) => cluster.editListed(1, {partition_slot: 3}),
    ['space web/img'],
    nothing,
  ],
  [
    'a replica that is far behind the leader',
    'VC119',
    (cluster) => {
      cluster.settings = {...cluster.settings, raftDiffCount: 10}
      lagging(cluster, 80)
    },
    ['partition 1'],
    [
      'a replica that is slightly behind the leader',
      (cluster) => {
        cluster.settings = {...cluster.settings, raftDiffCount: 10}
        lagging(cluster, 90)
      },
    ],
  ],
  [
    'replicas with different document counts at the same log entry',
    'VC120',
    (cluster) => cluster.changeInfo(3, 1, {doc_num: 49}),
    ['partition 1'],
    [
      'replicas with different document counts at different log entries',
      (cluster) => {
        cluster.changeInfo(3, 1, {doc_num: 49})
        cluster.raft(3, 1, {Applied: 99})
      },
    ],
  ],
  [
    'replicas with different document counts at the same log entry',
    'VC120',
    (cluster) => cluster.changeInfo(3, 1, {doc_num: 51}),
    ['partition 1'],
    [
      'a replica that counts a document whose entry is being applied',
      (cluster) => cluster.changeInfo(3, 1, {doc_num: 51, applying: true}),
    ],
  ],
  [
    'two replicas in one rack',
    'VC121',
    (cluster) => {
      cluster.settings = {...cluster.settings, antiAffinity: 2}
      cluster.edit(keys.server(nodeId(1)), {host_rack: 'r1'})
      cluster.edit(keys.server(nodeId(2)), {host_rack: 'r1'})
    },
    ['partition 1', 'partition 2'],
    [
      'two replicas in one rack without an anti-affinity setting',
      (cluster) => {
        cluster.edit(keys.server(nodeId(1)), {host_rack: 'r1'})
        cluster.edit(keys.server(nodeId(2)), {host_rack: 'r1'})
      },
    ],
  ],
  [
    'partitions on only three of six servers',
    'VC122',
    (cluster) => {
      cluster.addServer(5)
      cluster.addServer(6)
      cluster.addSpace(2, 'more', [3, 4, 5, 6, 7, 8, 9])
    },
    ['cluster', 'cluster'],
    [
      'the same where no server can take anything',
      (cluster) => {
        cluster.addServer(5)
        cluster.addSpace(2, 'more', [3, 4, 5, 6, 7, 8, 9])
        for (const node of [4, 5]) cluster.records.set(keys.cordon(nodeId(node)), {reason: 'full', sinceMs: nowMs})
        // Every server leads as many as it can.
        for (const node of [1, 2, 3]) cluster.raft(node, 9, {Leader: 3})
      },
    ],
  ],
  [
    'a full disk',
    'VC123',
    (cluster) => cluster.stats.set(2, statsOf(2, 0.95)),
    ['node 2', 'node 2'],
    ['a disk that is half full', (cluster) => cluster.stats.set(2, statsOf(2, 0.5))],
  ],
  [
    'a disk that is nearly full',
    'VC123',
    (cluster) => cluster.stats.set(2, statsOf(2, 0.82)),
    ['node 2', 'node 2'],
    nothing,
  ],
  [
    'a nearly full disk under a master',
    'VC123',
    (cluster) => (cluster.masters = [fromMaster('http://m1:8817', {diskShare: 0.82})]),
    ['master http://m1:8817'],
    ['a disk that is half full', (cluster) => (cluster.masters = [fromMaster('http://m1:8817', {diskShare: 0.5})])],
  ],
  [
    'a partition that refuses writes',
    'VC123',
    (cluster) => cluster.editPartition(1, {resourceExhausted: true}),
    ['partition 1'],
    nothing,
  ],
  [
    'an index build that failed',
    'VC124',
    (cluster) => cluster.changeInfo(2, 1, {index_build_state: {gamma: 'FAILED'}}),
    ['partition 1'],
    ['an index that is being built', (cluster) => cluster.changeInfo(2, 1, {index_build_state: {gamma: 'BUILDING'}})],
  ],
  [
    'an index that a partition has dropped alone',
    'VC124',
    (cluster) => {
      cluster.editSpace({indexes: [{name: 'gamma', type: 'FLAT', field_name: 'v'}]})
      cluster.changeInfo(1, 1, {index_build_state: {}})
    },
    ['partition 1'],
    [
      'that of an added field',
      (cluster) => {
        const field_changes = {version: 1, added: {v: 1}, dropped_vectors: {}}
        cluster.editSpace({indexes: [{name: 'gamma', type: 'FLAT', field_name: 'v'}], field_changes})
        cluster.changeInfo(1, 1, {index_build_state: {}})
      },
    ],
  ],
  [
    'many documents without an index',
    'VC124',
    (cluster) => cluster.changeInfo(2, 1, {index_status: 0, doc_num: 20_000}),
    ['partition 1'],
    ['few documents without an index', (cluster) => cluster.changeInfo(2, 1, {index_status: 0})],
  ],
  [
    'an etcd database near its quota',
    'VC125',
    store(7_500_000_000),
    ['cluster'],
    ['a large etcd database below its quota', store(200_000_000)],
  ],
  [
    'an etcd alarm',
    'VC125',
    (cluster) => {
      const memberErrors = [{id: '77', errors: ['memberID:77 alarm:NOSPACE']}]
      const masters = ['http://m1:8817', 'http://m2:8817']
      cluster.masters = masters.map((url) => fromMaster(url, {memberErrors}))
    },
    ['master 77'],
    nothing,
  ],
  [
    'an etcd member that does not answer, although its master does',
    'VC125',
    (cluster) => {
      cluster.masters = [fromMaster('http://10.0.0.9:8817', silentMember)]
    },
    ['master m1'],
    [
      'an etcd member that ended with its master',
      (cluster) => {
        const source = {from: 'master', master: 'http://10.0.0.9:8817', question: 'GET /'} as const
        cluster.masters = [fromMaster('http://m2:8817', silentMember), unanswered('unreachable', 'refused', source)]
      },
    ],
  ],
  [
    'a master that is cut off, to which the other members look silent',
    'VC125',
    (cluster) => {
      const other = {memberErrors: [{id: '88', errors: ['no connection'], endpoint: '10.0.0.7:2370', isSilent: true}]}
      cluster.masters = [
        fromMaster('http://10.0.0.9:8817', {...other, isCutOff: true}),
        fromMaster('http://m2:8817', silentMember),
      ]
    },
    ['master m1'],
    nothing,
  ],
  [
    'a master that does not reach etcd, which answers the command',
    'VC140',
    (cluster) => {
      cluster.masters = [fromMaster('http://10.0.0.9:8817', {isCutOff: true})]
    },
    ['master http://10.0.0.9:8817'],
    nothing,
  ],
  [
    'an etcd database with much free space inside',
    'VC125',
    (cluster) => {
      store(600_000_000)(cluster)
      cluster.masters = [fromMaster('http://m1:8817', {unusedStoreBytes: 590_000_000})]
    },
    ['cluster'],
    ['an etcd database that is filled by its history or by other clusters', store(600_000_000)],
  ],
  [
    'an etcd member without a master record',
    'VC126',
    (cluster) => {
      const members = [
        ...(cluster.masters[0]?.answered === true ? cluster.masters[0].value.members : []),
        {id: '77', name: 'm2', clientUrls: []},
      ]
      cluster.masters = [fromMaster('http://m1:8817', {members})]
    },
    ['master m2'],
    nothing,
  ],
  [
    'a master record without an etcd member',
    'VC126',
    (cluster) => cluster.records.set(keys.member('88'), {name: 'm3'}),
    ['master m3'],
    nothing,
  ],
  [
    'a master whose clock is a minute behind',
    'VC127',
    (cluster) => {
      cluster.masters = [fromMaster('http://m1:8817', {aheadMs: -60_000})]
    },
    ['master http://m1:8817'],
    [
      'a master whose clock is a second ahead',
      (cluster) => {
        cluster.masters = [fromMaster('http://m1:8817', {aheadMs: 1_000})]
      },
    ],
  ],
  [
    'a leader whose registration time is a day in the future',
    'VC127',
    (cluster) => cluster.editPartition(1, {update_time: BigInt(nowMs + 86_400_000) * 1_000_000n}),
    ['partition 1'],
    nothing,
  ],
  [
    'servers with different versions',
    'VC128',
    (cluster) => cluster.edit(keys.server(nodeId(2)), {version: {build_version: '3.4.0'}}),
    ['cluster'],
    ['a server that does not report its version', (cluster) => cluster.edit(keys.server(nodeId(2)), {version: null})],
  ],
  [
    'a configuration key that has no effect',
    'VC129',
    config('signkey = "own"\nmerge_router = true'),
    ['config global.merge_router'],
    nothing,
  ],
  [
    'an etcd that asks for no login',
    'VC190',
    (cluster) => cluster.changeStore({hasLogin: false}),
    ['cluster'],
    ['one without TLS in a cluster without [tls]', (cluster) => cluster.changeStore({hasLogin: true, hasTls: false})],
  ],
  [
    'an etcd without the TLS of its cluster',
    'VC190',
    (cluster) => {
      config(`${withTls}\nhttp = true`)(cluster)
      cluster.changeStore({hasLogin: true, hasTls: false})
    },
    ['cluster'],
    nothing,
  ],
  ['the signkey from the manual', 'VC130', config('signkey = "secret"'), ['config global.signkey'], nothing],
  [
    'TLS that leaves HTTP plain',
    'VC130',
    config(withTls),
    ['config tls.http'],
    ['TLS with HTTPS', config(`${withTls}\nhttp = true`)],
  ],
  [
    'disabled authentication',
    'VC130',
    config('signkey = "own"\nskip_auth = true'),
    ['config global.skip_auth'],
    nothing,
  ],
  [
    'a last backup that is a week old',
    'VC131',
    (cluster) => {
      cluster.lastBackup = answered(nowMs - 7 * 86_400_000, {from: 'journal', path: 'backups'})
    },
    ['cluster'],
    nothing,
  ],
  ...Object.entries({
    'that are late': {every_seconds: 600},
    'of which none was made': {newest: undefined},
    'that do not verify': {damage: 'a block is missing'},
    'that fail': {error: 'no room'},
    'whose log is not shipped': {log_until: nowMs / 1_000 - 600},
  }).map(
    ([fault, change]): Row => [
      `scheduled backups ${fault}`,
      'VC175',
      scheduled(change),
      ['space web/img'],
      ['ones in time', scheduled({})],
    ],
  ),
  ...Object.entries({
    'is complete': {status: 'completed'},
    'was cancelled': {cancelled: true},
    'failed two days ago': {changed: nowMs / 1_000 - 2 * 86_400},
    'belongs to a schedule': {version_id: '20270105120000-auto'},
    'is of a deleted space': {space_name: 'gone'},
  }).map(
    ([near, change]): Row => [
      'a backup that failed',
      'VC176',
      lastBackup({}),
      ['space web/img'],
      [`one that ${near}`, lastBackup(change)],
    ],
  ),
  [
    'a cluster without any backup',
    'VC131',
    (cluster) => {
      cluster.lastBackup = answered(null, {from: 'journal', path: 'backups'})
    },
    ['cluster'],
    nothing,
  ],
  [
    'a space with fewer partitions than its partition number',
    'VC132',
    (cluster) => cluster.editSpace({partition_num: 3}),
    ['space web/img'],
    [
      'a space with two ranges of one partition each',
      (cluster) =>
        cluster.editSpace({
          partition_num: 1,
          partition_rule: {
            type: 'RANGE',
            ranges: [
              {name: 'a', value: '1'},
              {name: 'b', value: '2'},
            ],
          },
        }),
    ],
  ],
  [
    'a record that is not JSON',
    'VC133',
    (cluster) => cluster.records.set(spaceKey, '{"id":1,'),
    [`key ${spaceKey}`],
    ['a record with null for an empty list', (cluster) => cluster.editSpace({partitions: null, partition_num: 0})],
  ],
  [
    'a record with a field of the wrong type',
    'VC133',
    (cluster) => cluster.editPartition(1, {replicas: ['one']}),
    [`key ${keys.partition(partitionId(1))}`],
    nothing,
  ],
  [
    'a server that does not answer in time',
    'VC134',
    (cluster) => cluster.noAnswer(2, 'late'),
    ['node 2'],
    ['a server that cannot be asked', (cluster) => cluster.noAnswer(2, 'notAsked')],
  ],
  [
    'another server at the address of a node',
    'VC135',
    (cluster) => cluster.noAnswer(2, 'impostor', 'node 9 of cluster other'),
    ['node 2'],
    ['a server that does not answer', (cluster) => cluster.noAnswer(2, 'late')],
  ],
  [
    'a master of another cluster',
    'VC135',
    (cluster) => {
      cluster.masters = [fromMaster('http://m1:8817', {cluster: 'other'})]
    },
    ['master http://m1:8817'],
    nothing,
  ],
  [
    'a partition that two spaces list',
    'VC136',
    (cluster) => cluster.addSpace(2, 'copy', [2]),
    ['partition 2'],
    ['two spaces with different partitions', (cluster) => cluster.addSpace(2, 'more', [3])],
  ],
  [
    'a replica whose files are damaged',
    'VC137',
    (cluster) => cluster.changeInfo(3, 1, {error: 'data_corrupt: /data/1 contains no usable state', color: 'red'}),
    ['partition 1'],
    [
      'a replica that is being opened',
      (cluster) => cluster.changeInfo(3, 1, {error: 'partition 1: is being opened or removed'}),
    ],
  ],
  [
    'the files of the only replica were deleted',
    'VC137',
    (cluster) => {
      cluster.keepOnly(1, 1)
      cluster.deleteOpenFiles(1, 1)
    },
    ['partition 1'],
    ['the only replica with its files', (cluster) => cluster.keepOnly(1, 1)],
  ],
  [
    'a router that does not answer',
    'VC138',
    (cluster) =>
      cluster.routers.set(
        '10.0.0.8',
        unanswered('unreachable', 'refused', {from: 'router', router: '10.0.0.8:9001', question: 'GET /'}),
      ),
    ['router 10.0.0.8:9001'],
    [
      'a router that asks for another password',
      (cluster) =>
        cluster.routers.set(
          '10.0.0.8',
          unanswered('refused', 'no', {from: 'router', router: '10.0.0.8:9001', question: 'GET /'}),
        ),
    ],
  ],
  [
    'a cluster without a router',
    'VC138',
    (cluster) => cluster.records.delete(keys.router('10.0.0.8')),
    ['cluster'],
    nothing,
  ],
  [
    'a replica that a server has and did not open',
    'VC139',
    (cluster) => cluster.leaveClosed(3, 1),
    ['partition 1'],
    ['a replica that a server does not have', (cluster) => cluster.infos.get(3)?.delete(1)],
  ],
  [
    'a master that does not answer',
    'VC140',
    (cluster) => {
      const source = {from: 'master', master: 'http://m2:8817', question: 'GET /'} as const
      cluster.masters = [...cluster.masters, unanswered('unreachable', 'refused', source)]
    },
    ['master http://m2:8817'],
    [
      'a master that asks for another password',
      (cluster) => {
        const source = {from: 'master', master: 'http://m2:8817', question: 'GET /'} as const
        cluster.masters = [...cluster.masters, unanswered('refused', 'no', source)]
      },
    ],
  ],
  [
    'an etcd that does not answer',
    'VC140',
    (cluster) => {
      cluster.store = unanswered('late', 'no response', {from: 'store', question: 'status'})
    },
    ['cluster'],
    nothing,
  ],
  [
    'no partition server',
    'VC150',
    (cluster) => {
      for (const key of cluster.records.keys())
        if (/\/(server|partition|space)\//.test(key)) cluster.records.delete(key)
      cluster.infos.clear()
    },
    ['cluster'],
    ['a server that has failed', (cluster) => cluster.fail(4)],
  ],
  [
    'two of three masters that are down',
    'VC151',
    mastersDown(2),
    ['cluster'],
    ['one of three masters that is down', mastersDown(1)],
  ],
  [
    'a certificate that expires in 29 days',
    'VC152',
    (cluster) => cluster.certificates.set(2, 29),
    ['node 2'],
    ['one that expires in 31 days', (cluster) => cluster.certificates.set(2, 31)],
  ],
  [
    'the certificate that a router without HTTPS names',
    'VC152',
    (cluster) => {
      const certificate = {name: 'CN=r1', expiresAtMs: nowMs + 86_400_000}
      cluster.routers.set('10.0.0.8', routerAnswer('10.0.0.8', {certificate}))
    },
    ['router 10.0.0.8'],
    nothing,
  ],
  ['a certificate that has expired', 'VC152', (cluster) => cluster.certificates.set(2, -1), ['node 2'], nothing],
  [
    'a partition with documents and an id that the sequence has not reached',
    'VC153',
    (cluster) => cluster.putInfo(4, infoOf(77, 4, {leader: 4, members: [4]})),
    ['cluster'],
    ['one whose id was assigned', unrecorded],
  ],
  [
    'a server with newer fields than the record of its space',
    'VC195',
    holding({}),
    ['space web/img'],
    ['another space with that id', holding({uuid: 'another'})],
  ],
  [
    'a space that only a server has',
    'VC109',
    holding({id: 9, partitions: [{id: 77, replicas: [1, 2]}]}),
    ['space web/img'],
    nothing,
  ],
  ['the clock of a server', 'VC127', (cluster) => cluster.clocks.set(3, -3_600_000), ['node 3'], nothing],
]

/** Node 1 reports a record of the space that the metadata does not have. */
function holding(changes: object): Change {
  return (cluster) => {
    const space = {...(cluster.records.get(spaceKey) as Space), field_changes: addedField, ...changes}
    cluster.otherSpaces.set(1, [{space, partitionIds: []}])
  }
}

/** A partition on a server whose record was deleted. */
function unrecorded(cluster: ClusterFixture): void {
  cluster.records.set(keys.sequence('partition'), '77')
  cluster.putInfo(4, infoOf(77, 4, {leader: 4, members: [4]}))
}

/** Of three masters, while etcd does not answer. */
function mastersDown(count: number) {
  return (cluster: ClusterFixture) => {
    cluster.store = unanswered('late', 'no response', {from: 'store', question: 'status'})
    for (const at of [2, 3])
      cluster.records.set(keys.member(String(at)), {name: `m${at}`, address: `m${at}`, api_port: 8817})
    const source = (at: number) => ({from: 'master', master: `http://m${at}:8817`, question: 'GET /'}) as const
    cluster.masters.push(...[2, 3].slice(0, count).map((at) => unanswered('unreachable', 'refused', source(at))))
  }
}

/** Sets the log index that node 2 has reached, as the leader of partition 1 reports it. */
function lagging(cluster: ClusterFixture, match: number): void {
  const status = cluster.infos.get(1)?.get(1)?.raft_status
  const progress = status?.Replicas['2']
  if (status === undefined || progress === undefined) throw new Error('node 1 leads partition 1')
  cluster.raft(1, 1, {Replicas: {...status.Replicas, 2: {...progress, Match: match}}})
}

test.each([
  [60_000, 'is in use, and its last day is'],
  [-60_000, 'was in use, and expired on'],
])('an API key with %d ms left is reported as it is', (leftMs, text) => {
  const key = {name: 'app', expires_ms: nowMs + leftMs, last_used_ms: nowMs - 120_000}
  const snapshot = fixture((cluster) => cluster.records.set(keys.user('app'), key))
  const messages = findingsOf(checkOf('VC185'), snapshot).map(({message}) => messageText(message))
  expect(messages).toEqual([expect.stringContaining(text)])
})

test('a replica of Vearch lags if it has the log but has not applied it', () => {
  const snapshot = fixture((cluster) => {
    cluster.settings = {...cluster.settings, raftDiffCount: 10}
    cluster.edit(keys.server(nodeId(2)), {version: {build_version: 'v3.5.9'}})
    cluster.raft(2, 1, {Applied: 80})
  })
  const messages = findingsOf(checkOf('VC119'), snapshot).map(({message}) => messageText(message))
  expect(messages).toEqual(['node 2 is 20 log entries behind (limit: 10)'])
})

test('a replica that has never answered its leader has no known lag', () => {
  const snapshot = fixture((cluster) => {
    cluster.settings = {...cluster.settings, raftDiffCount: 10}
    lagging(cluster, 0)
    cluster.fail(2)
  })
  expect(findingsOf(checkOf('VC119'), snapshot)).toEqual([])
  expect(lags(observedPartition(snapshot, partitionId(1))).map(({node}) => node)).toEqual([1, 3])
})

test.each([
  [['quorum'], 'vearchctl node restart --all --force=quorum'],
  [null, 'vearchctl node restart --all --exec COMMAND'],
])('an abandoned restart is continued with its flags: %s', (forced, next) => {
  expect(findingsOf(checkOf('VC180'), fixture(restarting(3_600_000, forced)))).toMatchObject([{next}])
})

describe('a doctor check', () => {
  test.each(rows)('finds %s (%s)', (_, code, broken, subjects) => {
    const found = findingsOf(checkOf(code), fixture(broken))
    expect(found.map(({subject}) => subjectText(subject))).toEqual(subjects)
    for (const {message, next, evidence} of found) {
      expect(messageText(message)).not.toMatch(/\{|undefined/)
      expect(next).toMatch(/^vearchctl [a-z]|^vearch -conf /)
      expect(evidence.length).toBeGreaterThan(0)
    }
  })
})

describe('a doctor check does not report a similar cluster without the fault:', () => {
  test.each(rows.map(([, code, , , [name, change]]) => [code, name, change] as const))(
    '%s with %s',
    (code, _, change) => {
      expect(findingsOf(checkOf(code), fixture(change))).toEqual([])
    },
  )
})

test.each(rows)('health and doctor agree about %s (%s)', (_, __, broken) => {
  const snapshot = fixture(broken)
  const {word} = healthOf(snapshot)
  const isCritical = diagnose(snapshot).findings.some(({severity}) => severity === 'critical')
  expect(isCritical ? word !== 'OK' : word !== 'CRITICAL').toBe(true)
})

function sentencesOf({message, because}: Cause): string[] {
  return [messageText(message), ...because.flatMap(sentencesOf)]
}

function explanationOf({kind, name}: Subject, snapshot: ClusterSnapshot): Cause | null {
  if (kind === 'partition') return whyPartition(snapshot, partitionId(Number(name)))
  if (kind === 'node') return whyNode(snapshot, nodeId(Number(name)))
  return kind === 'space' ? whySpace(snapshot, spaceToExplain(snapshot, name)) : null
}

test.each(rows)('why and doctor agree about %s (%s)', (_, code, broken) => {
  const snapshot = fixture(broken)
  const found = findingsOf(checkOf(code), snapshot)
  const untold = found.filter(({subject, message}) => {
    const explanation = explanationOf(subject, snapshot)
    return explanation !== null && !sentencesOf(explanation).includes(messageText(message))
  })
  expect([found.length > 0, untold.map(({message}) => messageText(message))]).toEqual([true, []])
})

test('why space does not count a partition as ok whose replicas differ', () => {
  const snapshot = fixture((cluster) => cluster.changeInfo(3, 1, {doc_num: 49}))
  expect(sentencesOf(whySpace(snapshot, spaceToExplain(snapshot, 'web/img')))).toEqual([
    'space web/img: 1 of 2 partitions ok',
    expect.stringMatching(/^partition 1 of web\/img/),
    expect.stringContaining('node 3 differs from the majority'),
  ])
})

test('a replica that differs from the majority is named, with the command that rebuilds it', () => {
  const [found] = findingsOf(
    checkOf('VC120'),
    fixture((cluster) => cluster.changeInfo(3, 1, {doc_num: 49})),
  )
  expect([found && messageText(found.message), found?.next]).toEqual([
    expect.stringContaining('node 3 differs from the majority'),
    'vearchctl repair VC120 1',
  ])
})

test('a server whose certificate has expired is not called down or frozen', () => {
  const snapshot = fixture((cluster) => {
    cluster.certificates.set(2, -1)
    const source = {from: 'node', node: nodeId(2), question: 'partitionInfo'} as const
    cluster.failures.set(2, unanswered('unreachable', 'certificate has expired', source))
  })
  expect(healthOf(snapshot).reasons.map((reason) => messageText(reason))).toContain(
    'the certificate of node 2 has expired',
  )
  expect(diagnose(snapshot, {codes: ['VC134', 'VC152']}).findings).toMatchObject([
    {code: 'VC152', severity: 'critical'},
  ])
})

test.each([
  ['unable to verify the first certificate', 'store.fault.tls'],
  ['error:0A000438:SSL routines:ssl3_read_bytes:tlsv1 alert internal error', 'store.fault.tls'],
  ['error:0A00010B:SSL routines:ssl3_get_record:wrong version number', 'store.fault.plain'],
  ['Client network socket disconnected before secure TLS connection was established', 'store.fault.plain'],
  ['read ECONNRESET', 'store.fault.open'],
])('an etcd that fails with "%s" is explained by %s', (detail, id) => {
  const snapshot = fixture((cluster) => {
    const noAnswer = {reason: 'unreachable', detail, ports: {'10.0.0.9:2370': 'open'}} as const
    cluster.store = {answered: false, noAnswer, source: {from: 'store', question: 'status'}}
  })
  expect(findingsOf(checkOf('VC140'), snapshot).map(({message}) => message.id)).toEqual([id])
})

test('an etcd that times out is called frozen only if no certificate has expired', () => {
  const nextWith = (daysLeft: number) => {
    const snapshot = fixture((cluster) => {
      cluster.certificates.set(2, daysLeft)
      const noAnswer = {reason: 'late', detail: 'no answer in time', ports: {'10.0.0.9:2370': 'open'}} as const
      cluster.store = {answered: false, noAnswer, source: {from: 'store', question: 'status'}}
    })
    return findingsOf(checkOf('VC140'), snapshot).map(({message}) => message.id)
  }
  expect([nextWith(100), nextWith(-1)]).toEqual([['store.fault.open'], ['store.fault']])
})

test('every doctor check has a test in this file', () => {
  expect(new Set(rows.map(([, code]) => code))).toEqual(new Set(catalogue.map(({code}) => code)))
})

test('every file of a fault is in the catalogue, in the order of the codes', () => {
  const files = readdirSync('src/admin/diagnosis/faults').filter((name) => name.startsWith('vc'))
  expect(catalogue.map(({code}) => code)).toEqual(files.map((name) => name.slice(0, 5).toUpperCase()).sort())
})

test('every doctor check passes on the healthy cluster', () => {
  const {results, findings} = diagnose(fixture())
  expect(findings).toEqual([])
  expect(results.filter(({verdict}) => verdict !== 'ok')).toEqual([])
})

test('a check is never reported as ok if its sources could not be asked', () => {
  const {results} = diagnose(fixture((cluster) => cluster.metadataOnly()))
  for (const {check, verdict, gaps} of results) {
    const needsAnswers = check.needs.some((source) => source !== 'metadata')
    expect([check.code, verdict]).toEqual([check.code, needsAnswers ? 'notChecked' : 'ok'])
    expect(gaps.length > 0).toBe(needsAnswers)
  }
})

test('the repair of a missing record is advised only if a leader can tell what belongs in it', () => {
  const advice = (Leader: number) => {
    const broken = fixture((cluster) => {
      cluster.records.delete(keys.partition(partitionId(1)))
      for (const node of [1, 2, 3]) cluster.raft(node, 1, {Leader})
    })
    return ['VC105', 'VC109'].map((code) => findingsOf(checkOf(code), broken)[0]?.next)
  }
  expect(advice(1)).toEqual(['vearchctl repair VC105 1', 'vearchctl repair VC105'])
  expect(advice(0)).toEqual(['vearchctl why partition 1', 'vearchctl why partition 1'])
})

test('a full server passes on what others can lead, and has to give up an only replica', () => {
  const nextFor = (change: (cluster: ClusterFixture) => void) => {
    const full = fixture((cluster) => {
      cluster.stats.set(1, statsOf(1, 0.95))
      change(cluster)
    })
    return findingsOf(checkOf('VC123'), full).map(({next}) => next)[0]
  }
  expect(nextFor(() => {})).toBe('vearchctl partitions transfer-leader --from 1')
  expect(nextFor((cluster) => cluster.changeInfo(2, 2, {unconfirmed_by: [nodeId(1)]}))).toBe(
    'vearchctl partitions disk --node 1',
  )
  const error = 'partition_resource_exhausted:no room'
  const closeAll = (cluster: ClusterFixture) => [1, 2, 3].map((node) => cluster.changeInfo(node, 1, {error}))
  expect(nextFor(closeAll)).toBe('vearchctl partitions disk --node 1')
  const loseLeader = (cluster: ClusterFixture) => {
    for (const node of [1, 2, 3]) cluster.raft(node, 1, {Leader: 0})
  }
  expect(nextFor(loseLeader)).toBe('vearchctl partitions disk --node 1')
  const keepAllAlone = (cluster: ClusterFixture) => {
    for (const partition of [1, 2]) cluster.keepOnly(1, partition)
  }
  expect(nextFor(keepAllAlone)).toBe(
    'vearchctl partitions move 1 --from 1 && vearchctl partitions quarantine clear --node 1',
  )
})

test('a full server is advised no move without a target, and no deletion for want of memory', () => {
  const nextFor = (change: Change) => {
    const alone = fixture((cluster) => {
      for (const partition of [1, 2]) cluster.keepOnly(1, partition)
      cluster.editPartition(1, {resourceExhausted: true})
      change(cluster)
    })
    return findingsOf(checkOf('VC123'), alone).map(({next}) => next)
  }
  const fillSingleServer: Change = (cluster) => {
    cluster.stats.set(1, {...statsOf(1, 0.4), fs: statsOf(1, 0.95).fs})
    for (const node of [2, 3, 4]) cluster.fail(node, {recorded: false})
  }
  expect(new Set(nextFor(fillSingleServer))).toEqual(new Set(['vearchctl partitions disk --node 1']))
  const fillMemory: Change = (cluster) => cluster.stats.set(1, {...statsOf(1, 0.4), mem: statsOf(1, 0.95).mem})
  expect(nextFor(fillMemory)).toEqual(['vearchctl partitions move 1 --from 1', 'vearchctl node stats 1'])
})

test('a recorded leader that cannot open its replica does not make the partition look emptied', () => {
  const closed = fixture((cluster) => {
    const {raft_status: _, ...info} = infoOf(1, 1, {leader: 1, members: []})
    cluster.putInfo(1, {...info, doc_num: 0, error: 'EACCES: permission denied'})
    for (const node of [2, 3]) cluster.raft(node, 1, {Leader: 0})
  })
  expect(findingsOf(checkOf('VC144'), closed)).toEqual([])
})

test('the last copy stays in danger while the replica that takes its place is being filled', () => {
  const rescuing = fixture((cluster) => {
    cluster.keepOnly(1, 1)
    cluster.deleteOpenFiles(1, 1)
    cluster.beginMove(1, {from: 1, to: 4})
  })
  expect(findingsOf(checkOf('VC137'), rescuing)).toMatchObject([
    {severity: 'critical', message: {id: 'VC137.lastOpen'}, next: 'vearchctl why partition 1'},
  ])
  expect(healthOf(rescuing).reasons.map(({id}) => id)).toContain('health.lastOpen')
})

test('a router that an upgrade has left out counts as another version', () => {
  const left = fixture((cluster) => cluster.routers.set('10.0.0.8', routerAnswer('10.0.0.8', {version: '3.4.0'})))
  expect(findingsOf(checkOf('VC128'), left)).toMatchObject([{message: {parameters: {versions: ['3.4.0', '3.5.2']}}}])
})

test('a recorded leader without a replica is not advised a repair while nobody leads', () => {
  const leaderless = fixture((cluster) => {
    cluster.editPartition(1, {leader_name: 4})
    for (const node of [1, 2, 3]) cluster.raft(node, 1, {Leader: 0, State: 'StateFollower', Replicas: {}})
  })
  expect(findingsOf(checkOf('VC102'), leaderless).map(({next}) => next)).toEqual(['vearchctl why partition 1'])
})

test('wrong replicas in the record of a partition lead to one repair, whatever check finds them', () => {
  const wrong = fixture((cluster) => cluster.editPartition(1, {replicas: [9]}))
  const {findings} = diagnose({...wrong, disks: []})
  expect([...new Set(findings.map(({code}) => code))].sort()).toEqual(['VC102', 'VC104', 'VC110'])
  expect(new Set(findings.map(({next}) => next))).toEqual(new Set(['vearchctl repair VC104 1']))
  expect(planRepair(wrong, 'VC104', '1').blocked).toEqual([])
})

test('after the loss of all metadata, every critical finding says to restore a backup first', () => {
  const {findings} = diagnose({...fixture((cluster) => cluster.loseMetadata()), disks: []})
  const critical = findings.filter(({severity}) => severity === 'critical')
  expect(new Set(critical.map(({code}) => code))).toEqual(new Set(['VC109', 'VC114', 'VC146']))
  expect(critical.filter(({next}) => !next.startsWith('vearchctl meta restore FILE'))).toEqual([])
})

test('the command for a space without a database survives a shell', () => {
  const snapshot = fixture((cluster) => {
    for (const key of [keys.db(dbId(1)), keys.dbName(dbId(1)), keys.dbId('web')]) cluster.records.delete(key)
  })
  expect(findingsOf(checkOf('VC107'), snapshot).map(({next}) => next)).toEqual(["vearchctl repair VC107 '#1/img'"])
})

test('a master or router that accepts connections and does not answer is ended before it is started again', () => {
  const started = {command: 'node start router --conf /etc/r.toml', pid: 88, sinceMs: nowMs}
  const router = '10.0.0.8:9001'
  const noAnswer = {reason: 'late', detail: 'late', wasAskedAgain: true} as const
  const snapshot = fixture((cluster) => {
    const [master, url] = [keys.member('18446744073709551557'), 'http://10.0.0.9:8817']
    cluster.edit(master, {command: 'node start master --conf /etc/m.toml', unit: 'vearch@master.service', pid: 99})
    const source = {from: 'master', master: url, question: 'GET /'} as const
    cluster.masters = [{answered: false, noAnswer: {...noAnswer, ports: {[url]: 'open'}}, source}]
    cluster.records.set(keys.startedRouter(router), started)
    cluster.records.delete(keys.router('10.0.0.8'))
    cluster.records.set(keys.router(router), router)
    cluster.routers.set(router, {
      answered: false,
      noAnswer: {...noAnswer, ports: {[router]: 'open'}},
      source: {from: 'router', router, question: 'GET /'},
    })
  })
  const next = ['VC138', 'VC140'].flatMap((code) => findingsOf(checkOf(code), snapshot).map((found) => found.next))
  expect(next).toEqual([
    "ps -o args= -p 88 | grep -q 'node start' && kill -9 88; vearchctl node start router --conf /etc/r.toml  # on 10.0.0.8",
    'systemctl restart vearch@master.service  # on 10.0.0.9',
  ])
})

test('a router that crashed is started with the command and file that started it', () => {
  const command = 'node start router --conf /etc/vearch/second.toml'
  const router = '10.0.0.8:9002'
  const crashed = fixture((cluster) => {
    cluster.records.set(keys.startedRouter(router), {command, conf: '/etc/vearch/second.toml', sinceMs: nowMs})
    cluster.records.set(keys.router(router), router)
    cluster.routers.set(router, unanswered('unreachable', 'refused', {from: 'router', router, question: 'GET /'}))
  })
  expect(findingsOf(checkOf('VC138'), crashed).map(({next}) => next)).toEqual([`vearchctl ${command}  # on 10.0.0.8`])
})

test('a router whose certificate has expired is not to be started again', () => {
  const router = '10.0.0.8:9002'
  const snapshot = fixture((cluster) => {
    const source = {from: 'router', router, question: 'GET /'} as const
    cluster.records.set(keys.router(router), router)
    cluster.routers.set(router, unanswered('unreachable', 'certificate has expired', source))
  })
  expect(findingsOf(checkOf('VC138'), snapshot).map(({message, next}) => [messageText(message), next])).toEqual([
    ['it runs, but clients refuse its expired certificate', 'vearchctl doctor explain VC152'],
  ])
})

test('an undeleted partition is not unknown to the metadata while it waits for its first leader', () => {
  const subjects = (returning: readonly number[]) => {
    const snapshot = fixture((cluster) => {
      const space = cluster.records.get(spaceKey) as Space
      const deletion = {db_name: 'web', space, aliases: [], changes: [], time_stamp: 1, kept_until: 2, pending: []}
      cluster.records.set(keys.deletion(space.id, space.version), {...deletion, returning})
      cluster.records.delete(keys.partition(partitionId(1)))
    })
    return findingsOf(checkOf('VC109'), snapshot).map(({subject}) => subjectText(subject))
  }
  expect(subjects([1])).toEqual([])
  expect(subjects([2])).toContain('node 1')
})

test('records that a change from this machine deleted are brought back by undoing it', () => {
  const deletion = {txn: 'be1b2b0f6157', action: 'meta restore', at: '2026-12-24T12:00:00.000Z'}
  const next = (code: string, change: (cluster: ClusterFixture) => void) => {
    const snapshot = fixture(change)
    const deletions = new Map([1, 77].map((id) => [keys.partition(partitionId(id)), deletion]))
    return [snapshot, {...snapshot, deletions}].map((each) => findingsOf(checkOf(code), each)[0]?.next)
  }
  const undo = 'vearchctl meta undo be1b2b0f6157'
  expect(next('VC109', unrecorded)).toEqual(['vearchctl partitions disk --node 4', undo])
  const lost = (cluster: ClusterFixture) => {
    for (const key of cluster.records.keys()) if (/space|partition/.test(key)) cluster.records.delete(key)
  }
  const whileStopped = '  # with the partition servers stopped'
  expect(next('VC146', lost)).toEqual([`vearchctl meta restore FILE${whileStopped}`, `${undo}${whileStopped}`])
})

test('a server that shares its configuration file with another one on its machine is restarted by its id', () => {
  const nextBeside = (ip: string, command = 'vearchctl node start ps', process = {}, server = {}) => {
    const snapshot = fixture((cluster) => {
      cluster.edit(keys.server(nodeId(3)), server)
      cluster.changeInfo(3, 1, {error: 'the process may have 9 files open and has 9; LimitNOFILE=65536'})
      const record = {ip: '10.0.0.3', rpc_port: 8081, data: ['/data'], conf: '/etc/ps.toml', command, sinceMs: nowMs}
      cluster.records.set(keys.startedServer(nodeId(3)), {...record, ...process})
      cluster.records.set(keys.startedServer(nodeId(2)), {...record, ip, rpc_port: 8082})
    })
    return findingsOf(checkOf('VC139'), snapshot).map((found) => found.next)
  }
  expect(nextBeside('10.0.0.3')).toEqual(['ulimit -n 65536; vearchctl node restart 3  # on 10.0.0.3'])
  expect(nextBeside('10.0.0.3', 'vearchctl node start ps --processes 2').join()).toContain('node restart --all')
  expect(nextBeside('10.0.0.3', 'vearchctl node start ps --processes 2', {pid: 77})).toEqual([
    "ps -o args= -p 77 | grep -q 'node start' && prlimit --nofile=65536 --pid $(ps -o ppid= -p 77) && kill -9 77  # on 10.0.0.3",
  ])
  const deleted = {deleted_file: '/data/raft/log_id.txt'}
  expect(nextBeside('10.0.0.3', 'vearchctl node start ps --processes 2', {pid: 77}, deleted)).toEqual([
    'ulimit -n 65536; vearchctl node restart --all  # on 10.0.0.3',
  ])
  expect(nextBeside('10.0.0.3', 'vearchctl node start ps --processes 1').join()).toContain('node restart 3')
  expect(nextBeside('10.0.0.2')).toEqual(['ulimit -n 65536; vearchctl node restart /etc/ps.toml  # on 10.0.0.3'])
})

test('a server that may not open enough files is restarted with a higher limit, in its unit or in the shell', () => {
  const error = (limit: number) =>
    `the process may have ${limit} files open and has ${limit}, which leaves none for another partition; start it with a higher limit: LimitNOFILE=65536`
  const next = (limit: number, started: object) => {
    const snapshot = fixture((cluster) => {
      cluster.changeInfo(3, 1, {error: error(limit)})
      const record = {ip: '10.0.0.3', rpc_port: 8081, data: ['/data'], conf: '/etc/ps.toml', sinceMs: nowMs, ...started}
      cluster.records.set(keys.startedServer(nodeId(3)), record)
    })
    return findingsOf(checkOf('VC139'), snapshot).map((found) => found.next)
  }
  expect(next(1_024, {})).toEqual(['ulimit -n 65536; vearchctl node restart /etc/ps.toml  # on 10.0.0.3'])
  expect(next(65_536, {})).toEqual(['ulimit -n 131072; vearchctl node restart /etc/ps.toml  # on 10.0.0.3'])
  const inUnit = (directory: string, user: string, restart: string) =>
    `mkdir -p ${directory} && printf '[Service]\\nLimitNOFILE=65536\\n' > ${directory}/files.conf && systemctl${user} daemon-reload && systemctl restart ${restart}  # on 10.0.0.3`
  expect(next(1_024, {unit: 'vearch@ps.service'})).toEqual([
    inUnit('/etc/systemd/system/vearch@ps.service.d', '', 'vearch@ps.service'),
  ])
  expect(next(1_024, {unit: '--user v.service'})).toEqual([
    inUnit('~/.config/systemd/user/v.service.d', ' --user', '--user v.service'),
  ])
})
