import {expect, test} from 'vitest'
import {checkOf, diagnose, findingsOf} from '../../../src/admin/diagnosis/diagnose.js'
import {healthExit, healthOf} from '../../../src/admin/diagnosis/health/health.js'
import {nagiosExit, nagiosText, prometheusText} from '../../../src/admin/diagnosis/health/monitoring-formats.js'
import {messageText} from '../../../src/admin/messages/message.js'
import {otherSignkey, unanswered} from '../../../src/admin/snapshot/answer.js'
import {statusCard} from '../../../src/admin/topics/status-card.js'
import {dbId, nodeId, partitionId, spaceId} from '../../../src/entity/ids.js'
import {type ClusterFixture, fixture, fromMaster, infoOf, keys, statsOf} from '../cluster-fixture.js'

type Change = (cluster: ClusterFixture) => void
const noRouter = unanswered('unreachable', 'connect ECONNREFUSED', {
  from: 'router',
  router: '10.0.0.8',
  question: 'GET /',
})

test.each<[string, Change, string, writable: string, readable: string]>([
  ['healthy', () => {}, 'OK', '2/2', '2/2'],
  ['an empty server failed', (cluster) => cluster.fail(4), 'DEGRADED', '2/2', '2/2'],
  ['a frozen follower', (cluster) => cluster.noAnswer(3, 'late'), 'DEGRADED', '2/2', '2/2'],
  ['a leader that is late', (cluster) => cluster.noAnswer(1, 'late'), 'UNKNOWN', '1/2', '2/2'],
  ['a leader that does not reach etcd', (cluster) => cluster.loseLease(1, 40), 'UNKNOWN', '1/2', '2/2'],
  [
    'a majority that needs a follower which does not reach etcd',
    (cluster) => {
      cluster.loseLease(3, 40)
      cluster.noAnswer(2, 'unreachable')
    },
    'CRITICAL',
    '1/2',
    '2/2',
  ],
  ['a leader that refuses connections', (cluster) => cluster.noAnswer(1, 'unreachable'), 'CRITICAL', '1/2', '2/2'],
  [
    'all servers are late',
    (cluster) => {
      for (const node of [1, 2, 3, 4]) cluster.noAnswer(node, 'late')
    },
    'UNKNOWN',
    '0/2',
    '0/2',
  ],
  ['a snapshot from a file', (cluster) => cluster.metadataOnly(), 'UNKNOWN', '0/2', '0/2'],
  [
    'a snapshot from a file in which all servers have failed',
    (cluster) => {
      for (const node of [1, 2, 3]) cluster.fail(node)
      cluster.metadataOnly()
    },
    'CRITICAL',
    '0/2',
    '0/2',
  ],
  [
    'a master that does not answer',
    (cluster) => {
      cluster.masters = [unanswered('late', 'no answer', {from: 'master', master: 'http://m1', question: 'GET /'})]
    },
    'DEGRADED',
    '2/2',
    '2/2',
  ],
  ['the loss of all metadata', (cluster) => cluster.loseMetadata(), 'CRITICAL', '0/0', '0/0'],
  [
    'the loss of all metadata, after the servers were started again',
    (cluster) => {
      cluster.loseMetadata()
      for (const infos of cluster.infos.values()) infos.clear()
      cluster.leaveClosed(1, 1)
    },
    'CRITICAL',
    '0/0',
    '0/0',
  ],
  ['no account root', (cluster) => cluster.records.delete(keys.user('root')), 'CRITICAL', '2/2', '2/2'],
  [
    'no account root before a master has started',
    (cluster) => {
      cluster.records.delete(keys.user('root'))
      cluster.records.delete(keys.member('18446744073709551557'))
    },
    'OK',
    '2/2',
    '2/2',
  ],
  ['no record of the database', (cluster) => cluster.records.delete(keys.db(dbId(1))), 'CRITICAL', '2/2', '2/2'],
  [
    'an id sequence that was set back',
    (cluster) => cluster.records.set(keys.sequence('partition'), '1'),
    'DEGRADED',
    '2/2',
    '2/2',
  ],
  ['no router', (cluster) => cluster.records.delete(keys.router('10.0.0.8')), 'CRITICAL', '2/2', '2/2'],
  ['the only router does not answer', (cluster) => cluster.routers.set('10.0.0.8', noRouter), 'CRITICAL', '2/2', '2/2'],
  [
    'the only router is late',
    (cluster) => cluster.routers.set('10.0.0.8', unanswered('late', '', noRouter.source)),
    'UNKNOWN',
    '2/2',
    '2/2',
  ],
  [
    'one of two routers does not answer',
    (cluster) => {
      cluster.records.set(keys.router('10.0.0.9'), '10.0.0.9')
      cluster.routers.set('10.0.0.9', noRouter)
    },
    'DEGRADED',
    '2/2',
    '2/2',
  ],
  [
    'an etcd that has reached its quota',
    (cluster) => cluster.changeStore({errors: ['alarm:NOSPACE ']}),
    'DEGRADED',
    '2/2',
    '2/2',
  ],
  ['an etcd near its quota', (cluster) => cluster.changeStore({quotaBytes: 1_100_000}), 'DEGRADED', '2/2', '2/2'],
  ['a full disk', (cluster) => cluster.stats.set(4, statsOf(4, 0.95)), 'DEGRADED', '2/2', '2/2'],
  ['a clock that is an hour ahead', (cluster) => cluster.clocks.set(2, 3_600_000), 'DEGRADED', '2/2', '2/2'],
  ['a record that cannot be parsed', (cluster) => cluster.records.set(keys.alias('x'), '{'), 'DEGRADED', '2/2', '2/2'],
  [
    'a space that is being created',
    (cluster) => {
      cluster.addSpace(2, 'new', [5], {version: 1, enabled: false})
      cluster.records.delete(keys.partition(partitionId(5)))
    },
    'DEGRADED',
    '2/2',
    '2/2',
  ],
  [
    'new partitions of a space are being created',
    (cluster) => cluster.beginSplit([3, 4, 5], {areNew: true}),
    'DEGRADED',
    '2/2',
    '2/2',
  ],
  [
    'replaced partitions are being deleted',
    (cluster) => {
      cluster.addPartition({id: 7, space_id: 1, db_id: 1, replicas: [1, 2, 3]} as {id: number}, 1)
      cluster.records.set(keys.removal(spaceId(1)), {space_id: 1, pending: [{partition: 7, nodes: [1, 2, 3]}]})
    },
    'OK',
    '2/2',
    '2/2',
  ],
  ['new partitions of a space get their documents', (cluster) => cluster.beginSplit([3, 4, 5]), 'OK', '2/2', '2/2'],
])('the health of a cluster: %s', (_, change, word, writable, readable) => {
  const health = healthOf(fixture(change))
  const share = ({count, of}: {count: number; of: number}) => `${count}/${of}`
  expect([health.word, share(health.writable), share(health.readable)]).toEqual([word, writable, readable])
  expect(health.reasons.length > 0).toBe(word !== 'OK')
  const isCritical = diagnose(fixture(change)).findings.some(({severity}) => severity === 'critical')
  expect(isCritical ? word !== 'OK' : word !== 'CRITICAL').toBe(true)
})

test('a server whose lease has ended is reported as ghost until its failure is recorded', () => {
  const {nodes, reasons} = healthOf(fixture((cluster) => cluster.fail(3, {recorded: false})))
  expect([nodes.up, nodes.ghost]).toEqual([3, 1])
  expect(reasons.map((reason) => messageText(reason))).toContain('node 3 has replicas but is not registered')
})

test('the reasons for bad health are given with the worst first', () => {
  const {reasons} = healthOf(
    fixture((cluster) => {
      cluster.fail(1)
      cluster.fail(3)
    }),
  )
  expect(reasons.map((reason) => messageText(reason))).toEqual([
    '2 partitions cannot be written: 1, 2',
    '2 partitions have no leader: 1, 2',
    'node 1 is down',
    'node 3 is down',
  ])
})

test('the last copy of a partition whose files were deleted can be read until its server stops, which is critical', () => {
  const onlyCopy = (cluster: ClusterFixture) => {
    cluster.keepOnly(1, 1)
    cluster.deleteOpenFiles(1, 1)
  }
  const {word, writable, readable, reasons} = healthOf(fixture(onlyCopy))
  expect([word, writable.count, readable.count]).toEqual(['CRITICAL', 1, 2])
  expect(reasons.map((reason) => messageText(reason))[0]).toBe(
    'do not stop or restart node 1: the files of 1 partition were deleted, and the last copy can be read only until the server stops: 1',
  )
  expect(healthOf(fixture((cluster) => cluster.deleteOpenFiles(3, 1))).word).toBe('DEGRADED')
})

test('a master that does not respond has its name, or only its address if it never registered', () => {
  const said = (master: string) => {
    const source = {from: 'master', master, question: 'GET /'} as const
    const cluster = (given: ClusterFixture) => {
      given.masters = [unanswered('unreachable', 'connect ECONNREFUSED', source)]
    }
    return healthOf(fixture(cluster)).reasons.map((reason) => messageText(reason))
  }
  expect(said('http://10.0.0.9:8817')).toEqual(['master m1 at 10.0.0.9:8817 is not responding: connect ECONNREFUSED'])
  expect(said('http://m2:8817')).toEqual(['master m2:8817 is not responding: connect ECONNREFUSED'])
})

test('a full server refuses writes only to partitions that it leads, and says so', () => {
  const said = (...changes: Change[]) => {
    const {word, writable, reasons} = healthOf(fixture((cluster) => cluster.stats.set(1, statsOf(1, 0.95)), ...changes))
    return [word, writable.count, ...reasons.map((reason) => messageText(reason)).filter((text) => /full/.test(text))]
  }
  const full = ['the disk of node 1 is 95% full', 'the memory of node 1 is 95% full']
  expect(said()).toEqual(['DEGRADED', 2, ...full])
  expect(said((cluster) => cluster.editPartition(1, {resourceExhausted: true}))).toEqual([
    ...['CRITICAL', 1],
    ...full.map((text) => `${text}: partitions on it refuse writes`),
  ])
})

test('without the record of a space, no request reaches its documents, unless it is being deleted', () => {
  const key = keys.space(dbId(1), spaceId(1))
  const lost: Change = (cluster) => cluster.records.delete(key)
  const {word, reasons} = healthOf(fixture(lost))
  expect([word, messageText(reasons[0] ?? {id: '', parameters: {}})]).toEqual([
    'CRITICAL',
    `1 space record is missing, so no request reaches the documents: ${key}; to put it back: vearchctl meta recover ${key}`,
  ])
  const removed: Change = (cluster) => cluster.records.set(keys.removal(spaceId(1)), {space_id: 1, pending: []})
  expect(healthOf(fixture(lost, removed)).word).toBe('DEGRADED')
})

test('while etcd does not answer, older records prove nothing, and what servers answer counts', () => {
  const healthWhile = (change: Change, ageMs?: number) => {
    const {word, writable, readable, reasons} = healthOf(
      fixture((cluster) => {
        change(cluster)
        cluster.silenceStore(ageMs)
      }),
    )
    return [word, writable.count, readable.count, reasons.map((reason) => messageText(reason)).join('; ')]
  }
  const asOf =
    'cannot read the status of etcd: connect ECONNREFUSED; its records are 5 min old, from 2026-08-01T11:55:00.000Z'
  const moved = (cluster: ClusterFixture) => {
    cluster.editPartition(1, {leader_name: 3, resourceExhausted: true})
    for (const node of [1, 2, 4]) cluster.putInfo(node, infoOf(1, node, {leader: 4, members: [1, 2, 4]}))
    cluster.infos.get(3)?.delete(1)
  }
  expect(healthWhile(() => {})).toEqual(['DEGRADED', 2, 2, asOf])
  expect(healthWhile(moved)).toEqual(['DEGRADED', 2, 2, asOf])
  const removed = (cluster: ClusterFixture) => {
    for (const node of [1, 2, 3]) cluster.infos.get(node)?.delete(1)
  }
  const gone = 'none of their servers has 1 partition of these records, as after the deletion of a space: 1'
  expect(healthWhile(removed)).toEqual(['UNKNOWN', 1, 1, `${asOf}; ${gone}`])
  const dead = (cluster: ClusterFixture) => {
    for (const node of [1, 2, 3]) cluster.noAnswer(node, 'unreachable')
  }
  expect(healthWhile(dead).slice(0, 3)).toEqual(['CRITICAL', 0, 0])
  // In two days, the space may have been deleted and its servers stopped, and another router started.
  const days = 2 * 86_400_000
  expect(healthWhile(dead, days)).toEqual(['UNKNOWN', 0, 0, expect.stringContaining('its records are 2 d old')])
  const withoutRouter = (cluster: ClusterFixture) => {
    cluster.routers.set('10.0.0.8', noRouter)
  }
  expect(healthWhile(withoutRouter)[0]).toBe('CRITICAL')
  expect(healthWhile(withoutRouter, days).slice(0, 3)).toEqual(['DEGRADED', 2, 2])
})

test('a server that accepts connections is never down, whether it has its lease or lost it', () => {
  const alone = (change: (cluster: ClusterFixture) => void) =>
    fixture((cluster) => {
      for (const partition of [1, 2]) cluster.keepOnly(3, partition)
      change(cluster)
    })
  const stuck = alone((cluster) => cluster.stick(3))
  const withoutLease = alone((cluster) => {
    cluster.fail(3)
    cluster.stick(3)
  })
  for (const snapshot of [stuck, withoutLease]) {
    const {word, writable, readable, reasons} = healthOf(snapshot)
    expect([word, writable, readable]).toEqual([
      'UNKNOWN',
      {count: 0, of: 2, unknown: 2},
      {count: 0, of: 2, unknown: 2},
    ])
    const texts = reasons.map((reason) => messageText(reason))
    expect(texts).toContain('node 3 accepts connections but does not respond: it is busy or frozen')
    expect(texts.filter((text) => / down/.test(text))).toEqual([])
    expect(findingsOf(checkOf('VC134'), snapshot)).toMatchObject([{severity: 'warning', subject: {name: '3'}}])
    for (const code of ['VC101', 'VC103']) expect(findingsOf(checkOf(code), snapshot)).toEqual([])
    expect(statusCard(snapshot).servers).toEqual({alive: 3, failed: 1, stuck: 1})
  }
})

test('with another signkey than the cluster’s, its state is unknown', () => {
  const {word, reasons} = healthOf(
    fixture((cluster) => {
      for (const node of [1, 2, 3, 4]) cluster.noAnswer(node, 'notAsked', otherSignkey)
    }),
  )
  expect([word, reasons.map((reason) => messageText(reason))]).toEqual([
    'UNKNOWN',
    [expect.stringMatching(/^your signkey is not the cluster’s/)],
  ])
})

test('a list that is cut says how many it leaves out', () => {
  const {reasons} = healthOf(
    fixture((cluster) => {
      cluster.addSpace(2, 'more', [3, 4, 5, 6, 7, 8])
      cluster.noAnswer(3, 'late')
    }),
  )
  expect(reasons.map((reason) => messageText(reason))[0]).toBe('8 partitions degraded: 1, 2, 3, 4, 5 and 3 more')
})

test('exit codes distinguish an unhealthy cluster from an unknown state', () => {
  expect(healthExit).toEqual({OK: 0, DEGRADED: 10, CRITICAL: 11, UNKNOWN: 4})
  expect(nagiosExit).toEqual({OK: 0, DEGRADED: 1, CRITICAL: 2, UNKNOWN: 3})
})

test('the Nagios output is one line, and text from servers cannot add performance data to it', () => {
  const frozen = fixture((cluster) => cluster.noAnswer(3, 'late', 'a | b'))
  expect(nagiosText(healthOf(fixture()))).toBe(
    'VEARCH OK - writable 2/2, readable 2/2 | writable=2;;;0;2 readable=2;;;0;2 nodes_up=4 nodes_failed=0 nodes_silent=0',
  )
  expect(nagiosText(healthOf(frozen)).split('|')).toHaveLength(2)
})

test('in the Prometheus output every line is a sample, and every state has one', () => {
  const text = prometheusText(healthOf(fixture()), 'a "name"')
  const samples = text.split('\n').filter((line) => line !== '' && !line.startsWith('#'))
  for (const sample of samples) expect(sample).toMatch(/^[a-z_]+\{cluster="a \\"name\\"",[a-z]+="[A-Za-z]+"\} \d+$/)
  expect(samples).toContain('vearch_health{cluster="a \\"name\\"",state="OK"} 1')
  expect(samples).toContain('vearch_partitions{cluster="a \\"name\\"",state="lost"} 0')
})

test('the status card of a healthy cluster has all figures', () => {
  expect(statusCard(fixture())).toMatchObject({
    cluster: 'vearch',
    revision: 90,
    masters: {answering: 1, asked: 1, announced: 1},
    servers: {alive: 4, failed: 0},
    routers: 1,
    spaces: 1,
    partitions: 2,
    docs: 100,
  })
})

test('the status card of a snapshot from a file has no figures that only servers know', () => {
  expect(statusCard(fixture((cluster) => cluster.metadataOnly()))).toMatchObject({docs: null, store: null})
  const silent = fixture((cluster) => cluster.noAnswer(2, 'unreachable'))
  expect(statusCard(silent).servers).toEqual({alive: 3, failed: 1, stuck: 0})
})

test('the loss of all metadata is known while no server runs, from what there was before', () => {
  const former = {partitions: [partitionId(1), partitionId(2)], seenAtMs: 0, restore: 'vearchctl meta restore b.jsonl'}
  const emptied = (change: Change) => {
    const without = fixture((cluster) => {
      cluster.loseMetadata()
      for (const node of [1, 2, 3, 4]) cluster.records.delete(keys.server(nodeId(node)))
      change(cluster)
    })
    return healthOf({...without, former})
  }
  const lost = emptied(() => {})
  expect(lost.word).toBe('CRITICAL')
  expect(lost.reasons.map((reason) => messageText(reason)).join()).toContain('vearchctl meta restore b.jsonl')
  // The deletion of the last space leaves the sequences.
  expect(emptied((cluster) => cluster.records.set(keys.sequence('space'), '1')).word).not.toBe('CRITICAL')
})

test('a master that does not reach a leader degrades the cluster', () => {
  const unreached = [{node_id: nodeId(1), error: 'no connection', late: false}]
  const {word, reasons} = healthOf(
    fixture((cluster) => {
      cluster.masters = [fromMaster('http://m1:8817', {unreached})]
    }),
  )
  expect(word).toBe('DEGRADED')
  expect(reasons.map((reason) => messageText(reason))).toEqual(['master m1:8817 does not reach node 1: no connection'])
})

test.each([
  ['a leader', 1, false, 'CRITICAL'],
  ['a leader in time', 1, true, 'DEGRADED'],
  ['a follower', 3, false, 'DEGRADED'],
])('the only router does not reach %s', (_, node, late, word) => {
  expect(healthOf(fixture((cluster) => cluster.cutOffRouter(node, {late}))).word).toBe(word)
})

test('an index that only one partition has dropped degrades the cluster, and the advice completes the drop', () => {
  const snapshot = fixture((cluster) => {
    cluster.editSpace({indexes: [{name: 'gamma', type: 'FLAT', field_name: 'v'}]})
    cluster.changeInfo(1, 1, {index_build_state: {}})
  })
  expect(healthOf(snapshot)).toMatchObject({word: 'DEGRADED', reasons: [{id: 'health.indexLost'}]})
  const {findings} = diagnose(snapshot, {codes: ['VC124']})
  expect(findings).toMatchObject([{next: expect.stringMatching(/^vearchctl space index drop \S+ gamma$/)}])
})
