/** The results of a diagnosis: order of findings, mutes, exit codes, and output formats for other programs. */
import {describe, expect, test} from 'vitest'
import {diagnose, diagnosisExit} from '../../../src/admin/diagnosis/diagnose.js'
import {junitOf} from '../../../src/admin/diagnosis/doctor/junit.js'
import {sarifOf} from '../../../src/admin/diagnosis/doctor/sarif.js'
import {subjectText} from '../../../src/admin/diagnosis/finding.js'
import {healthOf} from '../../../src/admin/diagnosis/health/health.js'
import {muteKey, muteRecord, mutesIn} from '../../../src/admin/diagnosis/mutes.js'
import {messageText} from '../../../src/admin/messages/message.js'
import {unanswered} from '../../../src/admin/snapshot/answer.js'
import {gapLines} from '../../../src/cli/views/finding-view.js'
import {nodeId, partitionId} from '../../../src/entity/ids.js'
import {type ClusterFixture, fixture, fromMaster, infoOf, keys, nowMs} from '../cluster-fixture.js'

type Change = (cluster: ClusterFixture) => void

const faulty: Change = (cluster) => {
  cluster.fail(3)
  cluster.records.delete(keys.partition(partitionId(1)))
}

test('a server that does not answer leaves many checks incomplete, of which a short report names three', () => {
  const diagnosis = diagnose(fixture((cluster) => cluster.stick(2)))
  const lineWith = (isComplete: boolean) =>
    gapLines(diagnosis, {isComplete})
      .map(String)
      .find((line) => line.includes('node 2'))
  const all = lineWith(true)?.match(/VC\d+/g) ?? []
  expect(lineWith(false)).toContain(`incomplete ${all.slice(0, 3).join(', ')} and ${all.length - 3} more (node 2: `)
})

test('a replica on a server that does not answer is not counted as up', () => {
  const snapshot = fixture((cluster) => {
    cluster.fail(3)
    cluster.stick(2)
  })
  const {findings} = diagnose(snapshot, {codes: ['VC103']})
  expect(findings.map(({message}) => messageText(message))).toContain(
    '1 of 3 replicas up; node 3 is down; no answer from node 2',
  )
})

test('what servers wait for when they start comes first: etcd and the masters', () => {
  const away = 'connect ECONNREFUSED'
  const {findings} = diagnose(
    fixture((cluster) => {
      cluster.silenceStore()
      cluster.masters = [unanswered('unreachable', away, {from: 'master', master: 'http://m1:8817', question: 'GET /'})]
      for (const node of [1, 2, 3, 4]) cluster.noAnswer(node, 'unreachable', away)
      const router = '10.0.0.8'
      cluster.routers.set(router, unanswered('unreachable', away, {from: 'router', router, question: 'GET /'}))
    }),
  )
  const order = new Set(findings.map(({subject: {kind}}) => kind))
  expect([...order]).toEqual(['cluster', 'master', 'partition', 'node', 'router'])
})

test('findings are sorted by severity, then by code', () => {
  const {findings} = diagnose(fixture(faulty))
  expect(findings.map(({code, severity}) => `${severity} ${code}`)).toEqual([
    'critical VC105',
    'critical VC109',
    'critical VC109',
    'warning VC103',
    'warning VC103',
  ])
})

test.each<[string, Change, number]>([
  ['no findings', () => {}, 0],
  ['a note', (cluster) => cluster.edit(keys.server(nodeId(2)), {version: {build_version: '3.4.0'}}), 0],
  ['warnings', (cluster) => cluster.fail(3), 10],
  ['a critical finding', faulty, 11],
  [
    'servers that could not be asked',
    (cluster) => {
      for (const node of [1, 2, 3, 4]) cluster.noAnswer(node, 'notAsked')
    },
    8,
  ],
  ['a snapshot from a file without any fault', (cluster) => cluster.metadataOnly(), 0],
])('the exit code for %s is as documented', (_, change, exit) => {
  expect(diagnosisExit(diagnose(fixture(change)))).toBe(exit)
})

test('the exit code is not 0 if the only selected check could not run', () => {
  expect(
    diagnosisExit(
      diagnose(
        fixture((cluster) => cluster.metadataOnly()),
        {codes: ['vc119']},
      ),
    ),
  ).toBe(4)
})

test.each<[string, Parameters<typeof diagnose>[1], string[]]>([
  ['by code', {codes: ['VC103']}, ['VC103', 'VC103']],
  ['by group', {group: 'metadata'}, ['VC109', 'VC109']],
  ['by severity', {severity: 'critical'}, ['VC105', 'VC109', 'VC109']],
])('findings can be selected %s', (_, options, codes) => {
  expect(diagnose(fixture(faulty), options).findings.map(({code}) => code)).toEqual(codes)
})

test('a check code that does not exist is refused', () => {
  expect(() => diagnose(fixture(), {codes: ['VC999']})).toThrow(/VC999/)
})

test('while etcd does not answer, only what servers answer is judged, and no change of the metadata is suggested', () => {
  const older: Change = (cluster) => {
    cluster.editPartition(1, {replicas: [1, 2, 4], leader_name: 4, resourceExhausted: true})
    cluster.records.set(keys.sequence('partition'), '1')
    cluster.silenceStore()
  }
  const {findings, results} = diagnose(fixture(older))
  expect(findings.map(({code, severity}) => `${severity} ${code}`)).toEqual(['warning VC140'])
  expect(results.find(({check}) => check.code === 'VC104')).toMatchObject({
    verdict: 'notChecked',
    gaps: [{source: 'metadata', why: 'etcd does not respond; records as of 2026-08-01T11:55:00.000Z'}],
  })
  const damaged = fixture(older, (cluster) => cluster.changeInfo(3, 2, {error: 'data_corrupt'}))
  expect(diagnose(damaged, {codes: ['VC137']}).findings).toMatchObject([{next: 'vearchctl master etcd status'}])
})

test('a replica that is being moved is a note and no fault', () => {
  const {findings} = diagnose(fixture((cluster) => cluster.beginMove(1, {from: 3, to: 4})))
  expect(findings.map(({severity, message}) => `${severity}: ${messageText(message)}`)).toEqual([
    'note: is moving from node 3 to node 4',
  ])
})

test('data that the metadata does not list is deleted by an original Vearch server, and quarantined by one of this program', () => {
  const stray: Change = (cluster) => cluster.putInfo(4, infoOf(1, 4, {leader: 1, members: []}))
  const original: Change = (cluster) => {
    cluster.hasOriginalServers = true
  }
  const said = (...changes: Change[]) =>
    diagnose(fixture(stray, ...changes), {codes: ['VC110']}).findings.map(
      ({severity, message}) => `${severity}: ${messageText(message)}`,
    )
  expect(said()).toEqual([expect.stringMatching(/^warning: .* moves that data to quarantine/)])
  expect(said(original)).toEqual([expect.stringMatching(/^critical: .* deletes that data/)])
})

test.each<[string, boolean, string[]]>([
  ['with its master', true, ['warning VC140 master http://10.0.0.9:8817']],
  ['while its master answers', false, ['warning VC125 master m1']],
])('a member of etcd that does not answer %s is one warning, and health agrees', (_, hasMasterEnded, said) => {
  const endpoint = 'http://10.0.0.9:2370'
  const member = {id: '18446744073709551557', errors: ['connect ECONNREFUSED'], endpoint, isSilent: true}
  const ended = {from: 'master', master: 'http://10.0.0.9:8817', question: 'GET /'} as const
  const snapshot = fixture((cluster) => {
    cluster.masters = [
      fromMaster('http://10.0.0.7:8817', {memberErrors: [member]}),
      ...(hasMasterEnded ? [unanswered('unreachable', 'connect ECONNREFUSED', ended)] : []),
    ]
  })
  const {findings} = diagnose(snapshot, {codes: ['VC125', 'VC140']})
  expect(findings.map(({severity, code, subject}) => `${severity} ${code} ${subjectText(subject)}`)).toEqual(said)
  const {word, reasons} = healthOf(snapshot)
  expect([word, reasons.length]).toEqual(['DEGRADED', 1])
})

test('a check is reported as partly checked if one node does not answer', () => {
  const {results} = diagnose(
    fixture((cluster) => cluster.noAnswer(4, 'late')),
    {codes: ['VC119']},
  )
  expect(results).toMatchObject([
    {verdict: 'partlyChecked', gaps: [{source: 'nodes', subject: {kind: 'node', name: '4'}}]},
  ])
})

describe('a mute', () => {
  const mute = (request: {code: string; subject: string | null; ttlMs?: number}): Change => {
    return (cluster) => {
      const {key, value} = muteRecord(keys, {reason: 'known', ttlMs: 3_600_000, ...request}, nowMs)
      cluster.records.set(key, value)
    }
  }

  test.each<[string, {code: string; subject: string | null}, number]>([
    ['of a code hides all its findings', {code: 'VC103', subject: null}, 0],
    ['of one subject hides only its finding', {code: 'VC103', subject: 'partition 1'}, 1],
    ['of another code hides nothing', {code: 'VC101', subject: null}, 2],
  ])('%s', (_, request, left) => {
    const {findings, muted} = diagnose(
      fixture((cluster) => cluster.fail(3), mute(request)),
      {codes: ['VC103']},
    )
    expect([findings.length, muted.length]).toEqual([left, 2 - left])
  })

  test('has no effect after its end', () => {
    const snapshot = fixture((cluster) => cluster.fail(3), mute({code: 'VC103', subject: null}))
    const later = {...snapshot, takenAtMs: nowMs + 3_600_001}
    expect(diagnose(later, {codes: ['VC103']}).findings).toHaveLength(2)
    expect([mutesIn(snapshot).length, mutesIn(later).length]).toEqual([1, 0])
  })

  test('needs a reason and an end within 30 days', () => {
    const request = {code: 'VC103', subject: null, reason: 'x', ttlMs: 1}
    expect(() => muteRecord(keys, {...request, reason: ' '}, nowMs)).toThrow(/reason/)
    expect(() => muteRecord(keys, {...request, ttlMs: 1e12}, nowMs)).toThrow(/30 days/)
  })

  test('has its own key for each subject, and the key can be parsed', () => {
    const key = muteKey(keys, 'VC103', 'space web/img')
    expect(keys.parse(key)).toEqual({kind: 'mute', name: 'VC103%3Aspace%20web%2Fimg'})
    expect(key).not.toBe(muteKey(keys, 'VC103', null))
  })
})

test('the SARIF output has rules, results with their evidence, and the sources that did not answer', () => {
  const diagnosis = diagnose(fixture(faulty, (cluster) => cluster.noAnswer(4, 'late')))
  const sarif = JSON.parse(JSON.stringify(sarifOf(diagnosis)))
  const [run] = sarif.runs
  const ids = new Set(run.tool.driver.rules.map(({id}: {id: string}) => id))
  expect(run.results.length).toBe(diagnosis.findings.length)
  for (const result of run.results) {
    expect(ids.has(result.ruleId)).toBe(true)
    expect(result.locations[0].logicalLocations[0].fullyQualifiedName).not.toBe('')
  }
  expect(run.invocations[0].toolExecutionNotifications.length).toBeGreaterThan(0)
})

test('the JUnit output is well-formed, with a failure for each finding and a skipped test for each check that did not run', () => {
  const snapshot = fixture(
    faulty,
    (cluster) => cluster.records.set(keys.alias('<&">\u0001'), '{'),
    (cluster) => cluster.metadataOnly(),
  )
  const diagnosis = diagnose(snapshot)
  const xml = junitOf(diagnosis)
  expect(xml.match(/<failure /g)).toHaveLength(diagnosis.findings.length)
  const skipped = diagnosis.results.filter(({verdict}) => verdict === 'notChecked').length
  expect(xml.match(/<skipped /g)).toHaveLength(skipped)
  expect(xml).toContain('&lt;&amp;&quot;&gt;\ufffd')
  const open = xml.match(/<(testcase|testsuite|failure)\b[^>]*[^/]>/g)?.length
  expect(xml.match(/<\/(testcase|testsuite|failure)>/g)?.length).toBe(open)
})

test('subjects are printed as users type them', () => {
  expect(diagnose(fixture(faulty)).findings.map(({subject}) => subjectText(subject))).toContain('partition 1')
})

test('a move to a server that is down is a warning, which says how to cancel it', () => {
  const move: Change = (cluster) => cluster.beginMove(1, {from: 3, to: 4})
  const finding = (...changes: Change[]) => diagnose(fixture(...changes)).findings.find(({code}) => code === 'VC141')
  expect(finding(move)).toMatchObject({severity: 'note'})
  expect(finding(move, (cluster) => cluster.fail(4))).toMatchObject({
    severity: 'warning',
    next: 'vearchctl tasks cancel move:1',
  })
})
