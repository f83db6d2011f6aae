/** The explanations as a user reads them: a tree of sentences, with two spaces for each level. */
import {expect, test} from 'vitest'
import {checkOf, diagnose, findingsOf} from '../../../src/admin/diagnosis/diagnose.js'
import type {Cause} from '../../../src/admin/diagnosis/finding.js'
import {healthOf} from '../../../src/admin/diagnosis/health/health.js'
import {explainPlacement} from '../../../src/admin/diagnosis/why/placement.js'
import {whyKey} from '../../../src/admin/diagnosis/why/why-key.js'
import {whyNode} from '../../../src/admin/diagnosis/why/why-node.js'
import {whyPartition} from '../../../src/admin/diagnosis/why/why-partition.js'
import {spaceToExplain, whyLostSpace, whySpace} from '../../../src/admin/diagnosis/why/why-space.js'
import {messageText} from '../../../src/admin/messages/message.js'
import {dbId, nodeId, partitionId, spaceId} from '../../../src/entity/ids.js'
import {ReplicaState} from '../../../src/entity/partition.js'
import {damagedLog} from '../../../src/entity/report.js'
import {invalidInfo} from '../../../src/ps/replica/partition-info.js'
import {type ClusterFixture, fixture, infoOf, keys, nowMs, statsOf} from '../cluster-fixture.js'

type Change = (cluster: ClusterFixture) => void

function tree({message, because}: Cause, indent = ''): string {
  return [`${indent}${messageText(message)}`, ...because.map((cause) => tree(cause, `${indent}  `))].join('\n')
}

/** A cause may repeat the command of one right below it, which is printed once. */
function commands({next, because}: Cause): string[] {
  const isOwn = next !== null && because.every((one) => one.next !== next)
  return [...(isOwn ? [next] : []), ...because.flatMap(commands)]
}

const leaderless: Change = (cluster) => {
  cluster.fail(1)
  cluster.fail(3)
  cluster.addServer(5, {ip: '10.0.0.3'})
  for (const id of [1, 2]) cluster.raft(2, id, {Leader: 0, Term: 9, State: 'StateCandidate', Replicas: {}})
}

test('a partition without a leader is explained by its missing majority and the state of its nodes', () => {
  const cause = whyPartition(fixture(leaderless), partitionId(1))
  expect(tree(cause)).toBe(
    `
partition 1 of web/img has no leader
  no leader; replicas on nodes 1, 2, 3; down: 1, 3
    1 of 3 replicas up; electing a leader needs 2
      node 1 is down: its lease expired, noticed at 2026-08-01T11:55:00.000Z
        it returns with the data on its disk, so bring it back first
      node 3 is down: its lease expired, noticed at 2026-08-01T11:55:00.000Z
        its address 10.0.0.3 now belongs to node 5, which started there without its data
    only if nodes 1, 3 are lost for good: a replica that is left can lead alone
  1 of 3 replicas up; nodes 1, 3 are down
  node 2 has its data: 50 documents`.trim(),
  )
  // The replica of node 3 can be rebuilt only when there is a leader again.
  const restore = 'vearchctl partitions restore 1 --force=down'
  expect(commands(cause)).toEqual(['vearchctl node start ps --conf FILE  # on 10.0.0.1', restore])
})

test('a partition whose leader lost its majority for good is not offered a replacement, which needs a leader', () => {
  const replaced: Change = (cluster) => {
    cluster.editSpace({replica_num: 2})
    cluster.editListed(1, {replicas: [2, 3]})
    cluster.editPartition(1, {replicas: [2, 3], leader_name: 2})
    cluster.dropReplica(1, 1)
    cluster.fail(3)
    cluster.raft(2, 1, {Leader: 0, Term: 9, State: 'StateCandidate', Replicas: {}})
  }
  const found = (...changes: Change[]) => {
    const snapshot = fixture(replaced, ...changes)
    const next = findingsOf(checkOf('VC103'), snapshot).map(({next}) => next)
    return [next[0], ...commands(whyPartition(snapshot, partitionId(1)))]
  }
  const [start, restore] = [
    'vearchctl node start ps --conf FILE  # on 10.0.0.3',
    'vearchctl partitions restore 1 --force=down',
  ]
  expect(found()).toEqual([start, start, restore])
  expect(found((cluster) => cluster.addServer(5, {ip: '10.0.0.3'}))).toEqual([restore, restore])
})

test('a server that does not answer is no part of a majority, also while its lease cannot be read', () => {
  const snapshot = fixture((cluster) => {
    cluster.silenceStore()
    cluster.editSpace({replica_num: 2})
    cluster.editListed(1, {replicas: [2, 3]})
    cluster.editPartition(1, {replicas: [2, 3], leader_name: 2})
    cluster.infos.get(1)?.delete(1)
    cluster.raft(2, 1, {Leader: 0, Term: 3, State: 'StateFollower', Replicas: {}})
    cluster.noAnswer(3, 'unreachable', 'connect ECONNREFUSED')
  })
  const cause = whyPartition(snapshot, partitionId(1))
  expect(tree(cause)).toContain('no leader; replicas on nodes 2, 3; down: 3')
  expect(tree(cause)).toContain('1 of 2 replicas up; electing a leader needs 2')
  expect(commands(cause).at(-1)).toBe('vearchctl node start ps --conf FILE  # on 10.0.0.3')
})

test('while etcd does not answer, what servers answer is not cited as a revision of the records', () => {
  const cited = (...changes: Change[]) => {
    const silenced = fixture(...changes, (cluster) => cluster.silenceStore())
    return whyPartition(silenced, partitionId(1)).evidence.map(({source}) => source.from)
  }
  expect(cited()).toEqual(['metadata', 'metadata', 'node'])
  const moved: Change = (cluster) => {
    for (const node of [1, 2, 4]) cluster.putInfo(node, infoOf(1, node, {leader: 4, members: [1, 2, 4]}))
    cluster.infos.get(3)?.delete(1)
  }
  expect(cited(moved)).toEqual(['node'])
})

test('a state that no check explains keeps its own reason', () => {
  const snapshot = fixture((cluster) => cluster.editPartition(1, {status: {3: ReplicaState.notReady}}))
  expect(diagnose(snapshot).findings.filter(({subject}) => subject.kind === 'partition')).toEqual([])
  expect(tree(whyPartition(snapshot, partitionId(1)))).toMatch(
    /^partition 1 of web\/img is degraded\n {2}node 3 is not ready$/m,
  )
})

test('a partition without a leader whose majority is alive is explained by elections that fail', () => {
  const snapshot = fixture((cluster) => {
    for (const node of [1, 2, 3])
      cluster.raft(node, 1, {Leader: 0, Term: 116_534, State: 'StateCandidate', Replicas: {}})
  })
  expect(tree(whyPartition(snapshot, partitionId(1)))).toContain(
    'a majority is up but has no leader: the replicas cannot reach each other, or an election is running (term 116534)',
  )
})

test('a partition without a leader whose servers are frozen or down lacks a majority', () => {
  const snapshot = fixture((cluster) => {
    cluster.raft(1, 1, {Leader: 0, State: 'StatePreCandidate', Replicas: {}})
    cluster.fail(2)
    cluster.fail(3)
    cluster.stick(3)
  })
  const cause = whyPartition(snapshot, partitionId(1))
  expect(tree(cause)).toContain('1 of 3 replicas up; electing a leader needs 2')
  expect(commands(cause).join()).not.toContain('partitions restore')
})

test('a partition whose replica was not opened, or lost a part of its log, is explained with what repairs it', () => {
  const closed = whyPartition(
    fixture((cluster) => cluster.leaveClosed(3, 1)),
    partitionId(1),
  )
  expect(tree(closed)).toContain(
    'node 3 has its replica on disk but did not open it: the metadata did not list it on node 3',
  )
  expect(commands(closed)).toContain('vearchctl node restart FILE  # on 10.0.0.3')

  const error = 'data_corrupt: the log has lost entry 7. If it has no leader: vearchctl partitions salvage 1'
  const damaged = fixture((cluster) => {
    cluster.editPartition(1, {replicas: [1, 3]})
    cluster.editListed(1, {replicas: [1, 3]})
    cluster.raft(1, 1, {Leader: 0, State: 'StateCandidate', Replicas: {}})
    for (const node of [2, 3]) cluster.infos.get(node)?.delete(1)
    cluster.putInfo(3, {...infoOf(1, 3, {leader: 0, members: []}), error})
  })
  const cause = whyPartition(damaged, partitionId(1))
  expect(tree(cause)).toContain('1 of 2 replicas up; electing a leader needs 2')
  expect(commands(cause)).toContain('vearchctl partitions salvage 1')
  expect(findingsOf(checkOf('VC137'), damaged).map(({next}) => next)).toEqual(['vearchctl partitions salvage 1'])
})

test.each([
  {damaged: [3], next: 'vearchctl repair VC137 1'},
  {damaged: [2, 3], next: 'vearchctl partitions restore 1'},
])('without a leader, damaged logs on nodes $damaged of three lead to $next', ({damaged, next}) => {
  const error = `data_corrupt: ${damagedLog} has lost log entry 7 of partition 1`
  const snapshot = fixture((cluster) => {
    for (const node of [1, 2, 3]) cluster.putInfo(node, infoOf(1, node, {leader: 0, members: []}))
    for (const node of damaged) cluster.changeInfo(node, 1, {error})
  })
  expect(findingsOf(checkOf('VC137'), snapshot).map((finding) => finding.next)).toEqual(damaged.map(() => next))
  expect(commands(whyPartition(snapshot, partitionId(1)))).toContain(next)
})

test('an old copy in quarantine is not offered while a restart would open the only replica', () => {
  const snapshot = fixture((cluster) => {
    cluster.keepOnly(3, 1)
    cluster.leaveClosed(3, 1)
  })
  const kept = {bytes: 1, documents: 20, logWrites: 0, position: null, since: '2025-01-01', reason: 'moved', path: '/q'}
  const copy = {...kept, node: nodeId(1), partition: partitionId(1)}
  const offered = commands(whyPartition(snapshot, partitionId(1), [copy]))
  expect(offered).toEqual(['vearchctl node restart FILE  # on 10.0.0.3'])
  expect(findingsOf(checkOf('VC139'), snapshot).map(({severity}) => severity)).toEqual(['critical'])
})

test.each([
  ["EACCES: permission denied, open '/my data/1'", "ls -ld '/my data/1'  # on 10.0.0.3"],
  ['EIO: i/o error, read', 'vearchctl node logs 3'],
  ['data_corrupt: a checksum is wrong', 'vearchctl partitions restore 1 --empty'],
])('an only replica that is closed with "%s" leads to: %s', (error, next) => {
  const snapshot = fixture((cluster) => {
    cluster.keepOnly(3, 1)
    cluster.putInfo(3, invalidInfo(partitionId(1), nodeId(3), error))
  })
  expect(commands(whyPartition(snapshot, partitionId(1), []))).toEqual([next])
})

test('the only copy of a partition, whose files were deleted, is explained with the command that saves it', () => {
  const snapshot = fixture((cluster) => {
    cluster.keepOnly(3, 1)
    cluster.deleteOpenFiles(3, 1)
  })
  const warning =
    'do not stop or restart node 3: it has the only copy, which can be read until it stops, because its files were deleted'
  const cause = whyPartition(snapshot, partitionId(1))
  expect(tree(cause)).toContain(`\n  ${warning}\n  node 3 has its data: 50 documents`)
  expect(commands(cause)).toEqual(['vearchctl partitions move 1 --from 3'])
  const [finding] = findingsOf(checkOf('VC137'), snapshot)
  expect([finding?.severity, finding?.message && messageText(finding.message), finding?.next]).toEqual([
    ...['critical', warning, 'vearchctl partitions move 1 --from 3'],
  ])
})

test('a server in whose directory another one started is brought back with its directory', () => {
  const place = {ip: '10.0.0.3', rpc_port: 8081, data: ['/data']}
  const snapshot = fixture((cluster) => {
    cluster.fail(3)
    cluster.records.set(keys.startedServer(nodeId(3)), {...place, sinceMs: nowMs - 9_000})
    cluster.records.set(keys.startedServer(nodeId(9)), {...place, sinceMs: nowMs})
  })
  const text = tree(whyPartition(snapshot, partitionId(1)))
  expect(text).toContain('its data directory /data had no server_meta.txt when node 9 started there: if the disk')
  expect(text).not.toContain('it returns with the data on its disk')
})

test('a server whose log was deleted is replaced by one on a new directory, because its own is refused', () => {
  const start = {
    ...{ip: '10.0.0.3', rpc_port: 8081, data: ['/data', '/data2'], sinceMs: nowMs},
    command: "node start ps --conf /etc/ps3.toml --data-dir /data --data-dir '/data 2'",
  }
  const deleted_file = '/data/raft/log_id.txt'
  const again = 'vearchctl node start ps --conf /etc/ps3.toml --data-dir /data.new  # on 10.0.0.3'
  const crashed = fixture((cluster) => {
    cluster.edit(keys.server(nodeId(3)), {deleted_file})
    cluster.fail(3)
    cluster.records.set(keys.startedServer(nodeId(3)), start)
  })
  expect(commands(whyNode(crashed, nodeId(3)))).toEqual([again, 'vearchctl node replace 3'])
  const stopped = fixture((cluster) => {
    cluster.records.set(keys.startedServer(nodeId(9)), {...start, ip: '10.0.0.9', stoppedMs: nowMs, deleted_file})
    cluster.records.set(keys.cordon(nodeId(9)), {reason: 'node drain 9', sinceMs: nowMs})
  })
  expect(commands(whyNode(stopped, nodeId(9)))).toEqual([
    again.replace('10.0.0.3', '10.0.0.9'),
    'vearchctl node forget 9',
  ])
})

test('a server that is down is brought back before its replicas are rebuilt, by what is known of its process', () => {
  const commandsFor = (change: Change) => commands(whyPartition(fixture(change), partitionId(1)))
  const frozen: Change = (cluster) => {
    cluster.fail(3)
    cluster.noAnswer(3, 'late')
  }
  const stuck: Change = (cluster) => {
    cluster.fail(3)
    cluster.stick(3)
    const start = {command: 'node start ps --conf /etc/ps3.toml', pid: 77, sinceMs: nowMs}
    cluster.records.set(keys.startedServer(nodeId(3)), {ip: '10.0.0.3', rpc_port: 8081, data: ['/data'], ...start})
  }
  const ended: Change = (cluster) => {
    cluster.fail(3)
    cluster.noAnswer(3, 'unreachable', 'connect ECONNREFUSED')
  }
  expect(commandsFor(ended)).toEqual(['vearchctl node start ps --conf FILE  # on 10.0.0.3', 'vearchctl node replace 3'])
  expect(commandsFor(frozen)).toEqual(commandsFor(ended))
  expect(commandsFor(stuck)).toEqual([
    "ps -o args= -p 77 | grep -q 'node start' && kill -9 77; vearchctl node start ps --conf /etc/ps3.toml  # on 10.0.0.3",
    'vearchctl node replace 3',
  ])
  const once: Change = (cluster) => {
    stuck(cluster)
    cluster.stick(3, {wasAskedAgain: false})
  }
  expect(commandsFor(once)).toEqual(['vearchctl node ping 3', 'vearchctl node replace 3'])
  const displaced: Change = (cluster) => {
    stuck(cluster)
    cluster.stick(3, {reason: 'unreachable', isTaken: true})
  }
  expect(commandsFor(displaced)).toEqual([
    "ss -ltnp 'sport = :8081'  # on 10.0.0.3",
    'vearchctl node start ps --conf /etc/ps3.toml  # on 10.0.0.3',
    'vearchctl node replace 3',
  ])
  expect(findingsOf(checkOf('VC134'), fixture(displaced))).toMatchObject([
    {severity: 'critical', next: "ss -ltnp 'sport = :8081'  # on 10.0.0.3"},
  ])
  const findings = findingsOf(checkOf('VC103'), fixture(frozen))
  expect(findings.map(({message, next}) => `${messageText(message)}: ${next}`)[0]).toBe(
    '2 of 3 replicas up; node 3 does not respond: down, cut off or frozen: vearchctl node start ps --conf FILE  # on 10.0.0.3',
  )
})

test('while etcd does not answer, a lease in its old records is not called valid', () => {
  const [now, before] = [false, true].map((isSilent) =>
    fixture((cluster) => {
      cluster.noAnswer(3, 'late', 'no response')
      if (isSilent) cluster.silenceStore()
    }),
  )
  const said = (snapshot = fixture()) => messageText(whyNode(snapshot, nodeId(3)).message)
  expect(said(now)).toBe('node 3 has a valid lease but does not respond: no response')
  expect(said(before)).toBe(
    'node 3 does not respond: no response; whether its lease is valid cannot be told, because etcd does not respond either',
  )
})

test('an only copy whose server is down is one finding, and is not to be rebuilt', () => {
  const snapshot = fixture((cluster) => {
    cluster.keepOnly(3, 1)
    cluster.fail(3)
  })
  expect(commands(whyPartition(snapshot, partitionId(1)))).toEqual([
    'vearchctl node start ps --conf FILE  # on 10.0.0.3',
  ])
  const {findings} = diagnose(snapshot, {codes: ['VC101', 'VC103']})
  expect(findings.filter(({subject}) => subject.name === '1').map(({code}) => code)).toEqual(['VC101'])
})

test('a partition without a record is explained, and the locations of its data are listed', () => {
  const cause = whyPartition(
    fixture((cluster) => cluster.records.delete(keys.partition(partitionId(1)))),
    partitionId(1),
  )
  expect(tree(cause)).toBe(
    `
metadata and servers disagree about partition 1 of web/img
  the space lists it, but /vearch/partition/1 does not exist; data is on nodes 1, 2, 3
  node 1 has its data: 50 documents
  node 2 has its data: 50 documents
  node 3 has its data: 50 documents`.trim(),
  )
  expect(cause.next).toBe('vearchctl repair VC105 1')
})

test.each<[string, Change, string]>([
  ['well', () => {}, 'partition 1 of web/img is ok: leader node 1, term 3, replicas on nodes 1, 2, 3'],
  [
    'unknown to all sources',
    (cluster) => {
      cluster.editSpace({partitions: [], partition_num: 0})
      cluster.records.delete(keys.partition(partitionId(1)))
      for (const node of [1, 2, 3]) {
        cluster.infos.get(node)?.delete(1)
        cluster.edit(keys.server(nodeId(node)), {p_ids: [2]})
      }
    },
    'partition 1 does not exist: neither the metadata nor any server has it',
  ],
])('the explanation of a partition that is %s', (_, change, text) => {
  expect(tree(whyPartition(fixture(change), partitionId(1)))).toBe(text)
})

test.each<[string, Change, string]>([
  ['alive', () => {}, 'node 3 is up\n  its lease expires in 5 s\n  it has 2 replicas and leads 0'],
  [
    'frozen',
    (cluster) => cluster.noAnswer(3, 'late', 'no response within 2000 ms'),
    'node 3 has a valid lease but does not respond: no response within 2000 ms\n  its lease expires in 5 s\n  no response from 10.0.0.3:8081 in time; the process may be frozen, and requests to it hang\n  it has 2 replicas and leads 0',
  ],
  [
    'running at another address',
    (cluster) => {
      cluster.fail(3)
      cluster.addServer(3, {ip: '10.0.1.9'})
    },
    'node 3 is up\n  its lease expires in 5 s\n  recorded as failed since 2026-08-01T11:55:00.000Z, but it is up\n  its address changed from 10.0.0.3 to 10.0.1.9\n  it has 2 replicas and leads 0',
  ],
  [
    'missing in the records',
    (cluster) => cluster.fail(3, {recorded: false}),
    'node 3 has replicas but is not registered: its lease has just ended, or ended while no master was running\n  it has 2 replicas and leads 0',
  ],
])('the explanation of a node that is %s', (_, change, text) => {
  expect(tree(whyNode(fixture(change), nodeId(3)))).toBe(text)
})

test('the explanation of a space begins with its worst partitions', () => {
  const snapshot = fixture(leaderless, (cluster) => cluster.raft(2, 2, {Leader: 2, State: 'StateLeader'}))
  const cause = whySpace(snapshot, spaceToExplain(snapshot, 'img'))
  expect(tree(cause).split('\n').slice(0, 2)).toEqual([
    'space web/img: 0 of 2 partitions ok',
    '  partition 1 of web/img has no leader',
  ])
})

test('a space whose record was deleted is explained, and its record can be recovered', () => {
  const key = keys.space(dbId(1), spaceId(1))
  const snapshot = fixture((cluster) => cluster.records.delete(key))
  const found = whyLostSpace(snapshot, 'web/img')
  expect(found === null ? null : [tree(found), ...commands(found)]).toEqual([
    `there is no valid record of space web/img
  the record ${key} of a space is missing: no request reaches partitions 1, 2 with 100 documents`,
    `vearchctl meta recover ${key}`,
  ])
  expect(whyLostSpace(snapshot, 'other/img')).toBeNull()
  expect(whyLostSpace({...snapshot, spaceNames: new Map([[key, 'web/text']])}, 'web/img')).toBeNull()
})

test('a damaged record of a space is named, with the command that puts it back, also for a partition without a record', () => {
  const key = keys.space(dbId(1), spaceId(1))
  const damaged = fixture((cluster) => {
    cluster.records.set(key, '{"id":1,"name":"im')
    cluster.records.delete(keys.partition(partitionId(1)))
  })
  const snapshot = {...damaged, spaceNames: new Map([[key, 'web/img']])}
  const found = whyLostSpace(snapshot, 'img')
  expect(found === null ? null : tree(found)).toBe(`there is no valid record of space img
  the record ${key} of a space is damaged: routers that start now do not find partitions 1, 2 with 100 documents`)
  const {word, writable, reasons} = healthOf(snapshot)
  expect([word, writable]).toEqual(['CRITICAL', {count: 0, of: 2, unknown: 2}])
  expect(reasons.map((reason) => messageText(reason))[0]).toBe(
    `1 space record is damaged, so routers that start now do not find the documents: web/img; to put it back: vearchctl meta recover ${key}`,
  )
  for (const id of [1, 2])
    expect(commands(whyPartition(snapshot, partitionId(id)))).toEqual([`vearchctl meta recover ${key}`])
})

test.each<[string, Change, RegExp]>([
  ['being created', (cluster) => cluster.editSpace({version: 1, enabled: false}), /it is being created/],
  [
    'getting new partitions',
    (cluster) => cluster.beginSplit([3, 4]),
    /partitions 3, 4 are being made for it, to take the place of 1, 2/,
  ],
  ['disabled', (cluster) => cluster.editSpace({enabled: false}), /it was disabled by an administrator/],
  [
    'without its db',
    (cluster) => cluster.records.delete(keys.db(dbId(1))),
    /the database record \S+ is missing, so requests are refused/,
  ],
])('the explanation of a space that is %s', (_, change, text) => {
  const snapshot = fixture(change)
  expect(tree(whySpace(snapshot, spaceToExplain(snapshot, 'img')))).toMatch(text)
})

test('a space name that exists in several databases must be qualified, and an unknown one is refused', () => {
  const snapshot = fixture((cluster) => {
    cluster.addDb(2, 'net')
    cluster.addSpace(2, 'img', [3])
    cluster.editSpace({db_id: 2}, 2)
  })
  expect(() => spaceToExplain(snapshot, 'img')).toThrow(/web\/img, net\/img/)
  expect(spaceToExplain(snapshot, 'net/img').value.id).toBe(2)
  expect(() => spaceToExplain(snapshot, 'gone')).toThrow(/space_not_exist/)
})

test.each<[string, Change, string, RegExp]>([
  [
    'the key of a server',
    () => {},
    keys.server(nodeId(1)),
    /^registration of node 1[\s\S]*the key exists: created at[\s\S]*node 1 is up/,
  ],
  [
    'the key of a partition',
    () => {},
    keys.partition(partitionId(1)),
    /^record of partition 1, written by a master[\s\S]*partition 1 of web\/img is ok/,
  ],
  ['a key that is not there', () => {}, keys.space(dbId(1), spaceId(9)), /the key does not exist at revision 90/],
  [
    'a key whose value cannot be parsed',
    (cluster) => cluster.records.set(keys.alias('x'), '{'),
    keys.alias('x'),
    /an alias of a space\n {2}the value cannot be read/,
  ],
  ['a key of nobody', () => {}, '/vearch/what', /no known release writes this key/],
  ['a setting', () => {}, keys.memoryLimit, /a setting for the whole cluster/],
])('the explanation of %s', (_, change, key, text) => {
  expect(tree(whyKey(fixture(change), key))).toMatch(text)
})

test('the explanation of a placement has the rules, the nodes and the leader', () => {
  expect(tree(explainPlacement(fixture(), partitionId(2)))).toBe(
    `
placement of partition 2 of web/img
  every router serves it: routers read the metadata, send writes to the leader and reads to any replica that is ready
    routers up: 10.0.0.8
  space web/img required 3 replicas for each of 2 partitions in pool default; the master chose nodes 1, 2, 3 (preferred leader first)
    rule: servers of pool default that are not private, those with the fewest replicas first, no two with the same node_id
  node 1 (10.0.0.1:8081) is eligible: pool default, 2 replicas now
  node 2 (10.0.0.2:8081) is eligible: pool default, 2 replicas now
  node 3 (10.0.0.3:8081) is eligible: pool default, 2 replicas now
  node 2 was elected leader in term 3, not the preferred node
  a server that starts gets every partition whose replica list contains its node id; replicas follow the id, not the address`.trim(),
  )
})

test.each<[string, Change, RegExp]>([
  [
    'a server of another resource pool',
    (cluster) => cluster.edit(keys.server(nodeId(2)), {resource_name: 'gpu'}),
    /node 2 would not be chosen today \(pool gpu/,
  ],
  ['a server that is gone', (cluster) => cluster.fail(2), /node 2 is down; the replica stays assigned/],
  [
    'a database with its own servers',
    (cluster) => cluster.edit(keys.db(dbId(1)), {ps: ['10.0.0.1']}),
    /at 10\.0\.0\.1 \(reserved for the database\)/,
  ],
  ['the leader that was meant', () => {}, /node 1 was elected leader in term 3; it is the preferred node/],
])('the explanation of a placement with %s', (_, change, text) => {
  expect(tree(explainPlacement(fixture(change), partitionId(1)))).toMatch(text)
})

const started = {
  ip: '10.0.0.7',
  rpc_port: 8081,
  data: ['/data'],
  command: 'node start ps --conf /etc/ps.toml',
  sinceMs: nowMs,
}

test.each<[what: string, records: Readonly<Record<string, unknown>>, says: string, next: readonly string[]]>([
  ['never existed', {}, 'node 7 does not exist: no server with this id is known', ['vearchctl node list']],
  [
    'was drained and stopped',
    {
      [keys.startedServer(nodeId(7))]: {...started, stoppedMs: nowMs},
      [keys.cordon(nodeId(7))]: {reason: 'node drain 7', sinceMs: nowMs},
    },
    'node 7 was stopped in order at 2026-08-01T12:00:00.000Z, and has no replicas',
    [
      'vearchctl node start ps --conf /etc/ps.toml  # on 10.0.0.7',
      'vearchctl node uncordon 7',
      'vearchctl node forget 7',
    ],
  ],
  [
    'crashed without replicas',
    {[keys.startedServer(nodeId(7))]: {...started, goneMs: nowMs}},
    'node 7 has not run since 2026-08-01T12:00:00.000Z, and has no replicas; it was not stopped in order',
    ['vearchctl node start ps --conf /etc/ps.toml  # on 10.0.0.7', 'vearchctl node forget 7'],
  ],
])('a node that %s is explained without false causes', (_, records, says, next) => {
  const cause = whyNode(
    fixture((cluster) => {
      for (const [key, record] of Object.entries(records)) cluster.records.set(key, record)
    }),
    nodeId(7),
  )
  expect(messageText(cause.message)).toBe(says)
  expect(commands(cause)).toEqual(next)
})

test('a full disk is among the facts about its server, with the way to make room', () => {
  const cause = whyNode(
    fixture((cluster) => cluster.stats.set(2, statsOf(2, 0.95))),
    nodeId(2),
  )
  expect(tree(cause)).toContain('disk 95% full, above the limit of 90% (resource_limit_rate)')
  expect(commands(cause)).toContain('vearchctl partitions transfer-leader --from 2')
})

test('a low resource_limit_rate is named as the reason for refused writes, with the command that raises it', () => {
  const low: Change = (cluster) => {
    cluster.stats.set(1, {...statsOf(1, 0.4), resource_limit_rate: 0.3})
    cluster.editPartition(1, {resourceExhausted: true})
    const start = {command: 'node start ps --conf /etc/ps1.toml', conf: '/etc/ps1.toml', sinceMs: nowMs}
    cluster.records.set(keys.startedServer(nodeId(1)), {ip: '10.0.0.1', rpc_port: 8081, data: ['/data'], ...start})
  }
  const snapshot = fixture(low)
  const raise =
    'vearchctl config set global.resource_limit_rate 0.9 --conf /etc/ps1.toml && vearchctl node restart /etc/ps1.toml  # on 10.0.0.1'
  const cause = whyPartition(snapshot, partitionId(1))
  expect(tree(cause)).toMatch(
    /^partition 1 of web\/img is degraded\n {2}it refuses writes: the disk of its leader, node 1, is 40% full, above the limit of 30% \(resource_limit_rate\)$/m,
  )
  expect(commands(cause)).toEqual([raise])
  expect(findingsOf(checkOf('VC123'), snapshot).map(({next}) => next)).toEqual([raise, raise, raise])
  const only = fixture((cluster) => cluster.keepOnly(1, 1), low)
  expect(commands(whyPartition(only, partitionId(1)))).toEqual([raise.replace('  #', ' --force=quorum  #')])
})

test('a server that returned with an empty disk has a new id, which gets the replicas of the old one', () => {
  const started = {
    ip: '10.0.0.3',
    rpc_port: 8081,
    data: ['/data'],
    command: 'node start ps --conf c.toml',
    sinceMs: nowMs,
  }
  const replaced = (recorded: boolean) =>
    fixture((cluster) => {
      cluster.records.set(keys.startedServer(nodeId(3)), started)
      cluster.fail(3, {recorded})
      cluster.addServer(5, {ip: '10.0.0.3'})
    })
  for (const recorded of [true, false]) {
    const cause = whyNode(replaced(recorded), nodeId(3))
    expect(tree(cause)).toMatch('its address 10.0.0.3 now belongs to node 5, which started there without its data')
    expect(commands(cause)).toEqual(['vearchctl node replace 3 --to 5'])
  }
  const empty = fixture((cluster) => {
    cluster.records.set(keys.startedServer(nodeId(4)), {...started, ip: '10.0.0.4'})
    cluster.fail(4, {recorded: false})
    cluster.addServer(5, {ip: '10.0.0.4'})
  })
  expect(commands(whyNode(empty, nodeId(4)))).toEqual(['vearchctl node forget 4'])
})

test('an election that needs the vote of a full disk is not blamed on the network', () => {
  const snapshot = fixture((cluster) => {
    for (const node of [1, 2, 3]) cluster.raft(node, 1, {Leader: 0, Replicas: {}})
    for (const node of [2, 3]) cluster.stats.set(node, statsOf(node, 1))
  })
  expect(commands(whyPartition(snapshot, partitionId(1)))).toEqual([
    'vearchctl partitions disk --node 2',
    'vearchctl partitions disk --node 3',
  ])
})
