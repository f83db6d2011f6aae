/** What stands in the way of an upgrade, told from a snapshot of a small cluster. */
import {describe, expect, it} from 'vitest'
import {messageText} from '../../../src/admin/messages/message.js'
import type {ServerProcess} from '../../../src/admin/topics/upgrade/format-changes.js'
import {changedKeys, type UpgradeFacts, upgradeCheck} from '../../../src/admin/topics/upgrade/upgrade-check.js'
import {chinese} from '../../../src/chinese/catalogue.js'
import {nodeId} from '../../../src/entity/ids.js'
import {storedFormats} from '../../../src/ps/server/stored-formats.js'
import {testConfig} from '../../ps/fixtures.js'
import {ClusterFixture, routerAnswer, statsOf} from '../cluster-fixture.js'

function processOf(node: number, changes: Partial<ServerProcess> = {}): ServerProcess {
  return {nodes: [nodeId(node)], host: `10.0.0.${node}`, roles: ['ps'], formats: storedFormats, ...changes}
}

const processes = [1, 2, 3, 4].map((node) => processOf(node))

function check(fixture: ClusterFixture, changes: Partial<UpgradeFacts> = {}) {
  const facts = {snapshot: fixture.snapshot(), processes, directories: [], version: '9.0.0', formats: storedFormats}
  const result = upgradeCheck({...facts, missingPackage: null, ...changes})
  const texts = result.findings.map(({severity, message}) => `${severity}: ${messageText(message)}`)
  return {...result, texts}
}

describe('the check of an upgrade', () => {
  it('advises one command, which needs another for processes that cannot restart themselves', () => {
    const {word, canReturn, steps} = check(new ClusterFixture())
    expect([word, canReturn]).toEqual(['READY', true])
    expect(steps.map(({command}) => command)).toEqual([
      'vearchctl meta backup before-upgrade.jsonl',
      'npm install -g ./vearchctl-9.0.0.tgz',
      "vearchctl node restart --all --upgrade --exec 'ssh {host} sudo systemctl restart vearch@{role}'",
    ])
  })

  it('names the partitions that lose their majority, and accepts the pause in the command', () => {
    const fixture = new ClusterFixture()
    fixture.fail(1)
    const {word, texts, steps} = check(fixture)
    expect(word).not.toBe('READY')
    expect(texts).toContain('warning: 2 partitions cannot be written while this server restarts: 1, 2')
    expect(steps.at(-1)?.command).toContain('--upgrade --force=quorum')
  })

  it('refuses to replace a newer version', () => {
    const {word, texts} = check(new ClusterFixture(), {version: '0.0.1'})
    expect(word).toBe('BLOCKED')
    expect(texts.join('\n')).toContain('which is newer than this program (0.0.1)')
  })

  it('says that there is no way back while a router of 0.3 runs beside servers that have converted their data', () => {
    const snapshot = new ClusterFixture().snapshot()
    const old = new Map([['10.0.0.9:9001', routerAnswer('10.0.0.9:9001', {version: '0.3.0'})]])
    expect(check(new ClusterFixture(), {snapshot: {...snapshot, routers: old}}).canReturn).toBe(false)
  })

  it('says that a directory without data was not checked', () => {
    const directories = [{directory: '/var/log', found: {log: null, files: null}}]
    expect(check(new ClusterFixture(), {directories}).texts).toEqual([
      'note: /var/log has no data of a partition server, so nothing was checked there',
    ])
  })

  it('tells when there is no way back, and when it closes later', () => {
    const first = [processOf(1, {formats: {...storedFormats, entries: 1}}), processOf(2)]
    const later = check(new ClusterFixture(), {processes: first})
    expect([later.word, later.canReturn]).toEqual(['READY', true])
    expect(later.texts.join('\n')).toContain('the way back closes when somebody stores null')
    const closed = check(new ClusterFixture(), {formats: {...storedFormats, log: 7}})
    expect([closed.word, closed.canReturn]).toEqual(['POSSIBLE', false])
    expect(closed.texts).toContain(
      'warning: raft log: this version writes format 7, the running one reads formats up to 1, so there is no way back to it',
    )
    const newer = check(new ClusterFixture(), {formats: {...storedFormats, files: 0}})
    expect(newer.word).toBe('BLOCKED')
  })

  describe('from zvec', () => {
    const ofZvec = {...storedFormats, files: 1}
    const mixed = [
      processOf(1),
      processOf(2, {formats: ofZvec}),
      processOf(3, {formats: null}),
      processOf(4, {formats: ofZvec}),
    ]

    it('names the servers that convert, what that takes, and that there is no way back', () => {
      const {word, canReturn, conversions, texts} = check(new ClusterFixture(), {processes: mixed})
      expect([word, canReturn]).toEqual(['POSSIBLE', false])
      expect(conversions).toMatchObject([2, 3].map((node) => ({node, partitions: 2, documents: 100})))
      expect(texts.join('\n')).toMatch(
        /no way back(.|\n)*converts 2 replicas with 100 documents .* in about \d+ s;.* \d+ MB are free/,
      )
    })

    it('waits longer for a server that has much to convert', () => {
      const fixture = new ClusterFixture()
      const infos = fixture.infos.get(2)
      for (const [id, info] of infos ?? []) infos?.set(id, {...info, doc_num: 50_000_000})
      expect(check(fixture, {processes: mixed}).steps.at(-1)?.command).toMatch(/ --timeout \d{3,}m /)
    })

    it('is blocked by a disk that is too small', () => {
      const fixture = new ClusterFixture()
      const infos = fixture.infos.get(2)
      const size = statsOf(2, 0.4).fs.free_in_bytes * 0.6
      for (const [id, info] of infos ?? []) infos?.set(id, {...info, size})
      const {word, findings} = check(fixture, {processes: mixed})
      expect([word, findings[0]?.subject.name, findings[0]?.message.id]).toEqual([
        'BLOCKED',
        '2',
        'upgrade.convertsNoRoom',
      ])
    })

    it('is blocked without zvec, unless no server converts', () => {
      const missingPackage = '@zvec/zvec@0.7.0'
      const {word, texts} = check(new ClusterFixture(), {processes: mixed, missingPackage})
      expect([word, texts[0]]).toEqual(['BLOCKED', expect.stringContaining(missingPackage)])
      expect(check(new ClusterFixture(), {missingPackage}).word).toBe('READY')
    })
  })

  it('tells builds of one version apart', () => {
    const {running} = check(new ClusterFixture(), {version: '3.5.2', processes: [processOf(1, {formats: null})]})
    const earlier = running.filter(({isEarlierBuild}) => isEarlierBuild)
    expect(earlier).toEqual([{version: '3.5.2', isEarlierBuild: true, nodes: ['node 1']}])
  })

  it('reads formats from a disk', () => {
    const found = (from: number, to: number) => ({directory: '/data', found: {log: {from, to}, files: null}})
    expect(check(new ClusterFixture(), {directories: [found(1, 2)]}).word).toBe('BLOCKED')
    const {word, texts} = check(new ClusterFixture(), {directories: [found(0, 1)]})
    expect(word).toBe('READY')
    expect(texts.join('\n')).toContain('format 0 was found')
  })

  it('knows nothing if no server answered', () => {
    const fixture = new ClusterFixture()
    for (const node of [1, 2, 3, 4]) fixture.noAnswer(node, 'late')
    const {word, canReturn} = check(fixture, {processes: []})
    expect([word, canReturn]).toEqual(['UNKNOWN', null])
  })

  it('speaks Chinese', () => {
    const {findings} = check(new ClusterFixture(), {formats: {...storedFormats, log: 7}})
    expect(findings.map(({message}) => messageText(message, chinese)).join('\n')).toContain('无法退回')
  })

  it.each([
    ['', []],
    ['10.0.0.9', ['tracer.host']],
  ])('announces traces only with a collector: %j', (host, announced) => {
    const config = {...testConfig(['/data']), tracer: {host, sample_type: 'const', sample_param: 1} as const}
    const snapshot = {config: {answered: true, value: {config}}} as unknown as Parameters<typeof changedKeys>[0]
    const found = changedKeys(snapshot, [processOf(1, {formats: null})]).map(({subject}) => subject.name)
    expect(found.filter((name) => name.startsWith('tracer'))).toEqual(announced)
  })
})
