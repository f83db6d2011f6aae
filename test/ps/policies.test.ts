import {createServer} from 'node:net'
import {describe, expect, it} from 'vitest'
import {dbId, nodeId, partitionId, spaceId} from '../../src/entity/ids.js'
import {type Partition, ReplicaState} from '../../src/entity/partition.js'
import {systemNetwork} from '../../src/env/net/network.js'
import {isCheckpointDue, isWorthFreeing} from '../../src/ps/checkpoint/checkpoint-policy.js'
import {type LogFigures, releaseIndex} from '../../src/ps/checkpoint/log-release.js'
import {replicaStates} from '../../src/ps/replica/replica-report.js'
import {mustAnnounce} from '../../src/ps/server/leader-announcer.js'
import {isSameServer} from '../../src/ps/server/own-record.js'
import {assertPortsFree} from '../../src/ps/server/ports.js'
import {isExhausted, isOutOfResources} from '../../src/ps/server/resources.js'
import {MachineStats, ticks, traffic} from '../../src/ps/server/server-stats.js'
import {decodeCommand, encodeCommand} from '../../src/ps/state/command.js'
import {membershipOf} from '../../src/raft/membership.js'
import type {RaftReport} from '../../src/raft/status.js'
import {remove, testEnv, testSpace, upsert, whole} from './fixtures.js'

const mib = 1024 * 1024

describe('whether a checkpoint is due', () => {
  const quiet = {changedBytes: 0, changedEntries: 0, changedDocuments: 0, sinceLastMs: 0, intervalMs: 600_000}
  const rows: readonly [string, Partial<typeof quiet>, boolean][] = [
    ['no: nothing has changed, however long ago the last one was', {sinceLastMs: 10 ** 9}, false],
    [
      'no: little has changed, and the interval has not passed',
      {changedEntries: 5, changedBytes: mib, sinceLastMs: 1000},
      false,
    ],
    [
      'yes: little has changed, but the interval has passed',
      {changedEntries: 1, changedBytes: 10, sinceLastMs: 600_000},
      true,
    ],
    ['no: the log has grown by 64 MiB', {changedEntries: 9, changedBytes: 64 * mib}, false],
    ['yes: the log has grown by more than 64 MiB', {changedEntries: 9, changedBytes: 64 * mib + 1}, true],
    ['yes: many small documents were written', {changedEntries: 9, changedDocuments: 100_001}, true],
  ]
  it.each(rows)('%s', (_, figures, isDue) => {
    expect(isCheckpointDue({...quiet, ...figures})).toBe(isDue)
  })
})

it.each([
  [1_000, 2_000, false],
  [mib, 10 * mib, true],
  [mib, 100 * mib, false],
])(
  '%i bytes that only a checkpoint keeps, beside an engine of %i, are worth freeing: %s',
  (bytes, engineBytes, expected) => {
    expect(isWorthFreeing([{path: '1.segment', bytes, crc: 0}], engineBytes)).toBe(expected)
  },
)

describe('whether a leader announces itself', () => {
  const ours: Partition = {
    id: partitionId(1),
    name: '',
    space_id: spaceId(1),
    db_id: dbId(1),
    partition_slot: 0,
    leader_name: nodeId(2),
    term: 5,
    resourceExhausted: false,
  }
  const {term: _, ...withoutTerm} = ours
  const rows: readonly [string, Partition | null, boolean][] = [
    ['yes: the metadata has no record', null, true],
    ['no: the record agrees', ours, false],
    ['yes: the record is of an older term', {...ours, term: 4}, true],
    ['no: the record is of a newer term', {...ours, term: 6, leader_name: nodeId(3)}, false],
    ['yes: the record names another leader of this term', {...ours, leader_name: nodeId(3)}, true],
    ["yes: the record is Vearch's, without a term", withoutTerm, true],
    ['yes: the resources have run out', {...ours, resourceExhausted: true}, true],
    [
      'yes: the record lists states of replicas that the leader no longer reports',
      {...ours, status: {1: ReplicaState.ok}},
      false,
    ],
  ]
  it.each(rows)('%s', (_, stored, must) => {
    expect(mustAnnounce(ours, stored)).toBe(must)
  })

  it('yes: a replica has fallen behind, or is up to date again', () => {
    const status = {1: ReplicaState.ok, 2: ReplicaState.ok}
    const marked = {...ours, status}
    expect(mustAnnounce(marked, marked)).toBe(false)
    expect(mustAnnounce(marked, ours)).toBe(true)
    expect(mustAnnounce(marked, {...ours, status: {...status, 1: ReplicaState.notReady}})).toBe(true)
  })
})

describe('a replica is up to date', () => {
  const {ok, notReady} = ReplicaState
  const statesOf = (commit: number, ...matches: number[]) => {
    const nodes = matches.map((_, at) => nodeId(at + 1))
    const members = matches.map((match, at) => ({node: nodeId(at + 1), match}))
    const report = {id: nodeId(1), commit, membership: membershipOf(nodes), members} as unknown as RaftReport
    return replicaStates(report, 100).status
  }
  it('while it lacks fewer entries than the limit, and the leader always is', () => {
    expect(statesOf(1_000, 0, 900, 901)).toEqual({1: ok, 2: notReady, 3: ok})
  })
})

describe('room for documents', () => {
  const rows: readonly [string, {total: number; free: number}[], boolean][] = [
    ['is left at 89 % use', [{total: 100, free: 11}], false],
    ['has run out at 90 % use', [{total: 100, free: 10}], true],
    [
      'has run out when one of two disks is full',
      [
        {total: 100, free: 90},
        {total: 100, free: 1},
      ],
      true,
    ],
    ['is assumed when the size of the disk is unknown', [{total: 0, free: 0}], false],
  ]
  it.each(rows)('%s', (_, rooms, exhausted) => {
    expect(isExhausted(rooms, 0.9)).toBe(exhausted)
  })
})

describe("a server record under the node's own id", () => {
  const value = (record: unknown) => ({value: new TextEncoder().encode(JSON.stringify(record))})
  const us = {ip: '10.0.0.1', rpc_port: 8081}
  it("belongs to the node if it has the node's address", () =>
    expect(isSameServer(value({...us, name: 3}), us)).toBe(true))
  it('belongs to another server if it has another address', () =>
    expect(isSameServer(value({...us, ip: '10.0.0.2'}), us)).toBe(false))
  it('belongs to another server if it has another port', () =>
    expect(isSameServer(value({...us, rpc_port: 8082}), us)).toBe(false))
  it('belongs to the node if it cannot be read', () => expect(isSameServer({value: Uint8Array.of(255)}, us)).toBe(true))
})

describe('an encoded command', () => {
  const space = testSpace()
  const commands = [
    {kind: 'noop'},
    upsert(whole('a', 1), whole('中', 2)),
    remove('a', '中', ''),
    {kind: 'updateSpace', space},
    {kind: 'changeIndexes', space, add: [{name: 'i', type: 'BITMAP', field_name: 's'}], remove: ['n']},
  ] as const
  it.each(commands)('is decoded to the same command: $kind', (command) => {
    expect(decodeCommand(encodeCommand(command))).toEqual(command)
  })

  it('keeps its format', () => {
    expect(Buffer.from(encodeCommand(remove('a'))).toString('hex')).toBe(
      `01020000${Buffer.from('["a"]').toString('hex')}`,
    )
  })

  it('of an unknown kind is refused', () => {
    expect(() => decodeCommand(Uint8Array.of(1, 99, 0, 0))).toThrow('unknown type 99')
  })
})

describe('how far a partition truncates its log', () => {
  const figures: LogFigures = {
    firstIndex: 1,
    lastIndex: 1_000,
    checkpointedIndex: 900,
    isAlone: false,
    isSending: false,
    isPinning: false,
    retained: 300,
    countMin: 500,
  }
  const table: readonly [string, Partial<LogFigures>, number | null][] = [
    ['entries for members that are a little behind are kept', {}, 700],
    ['entries for a restart are kept', {retained: 1}, 900],
    ['without other members, only the entries for a restart are kept', {isAlone: true}, 900],
    ['a few entries are not worth a truncation', {firstIndex: 202}, null],
    ['the least number that is worth a truncation is removed', {firstIndex: 201}, 700],
    ['ports in use', {isAlone: true, countMin: 901}, null],
    ['nothing is removed while a member receives a checkpoint', {isSending: true}, null],
    [
      'a log that is the oldest on the disk is truncated even if members need it',
      {isPinning: true, isSending: true, countMin: 5_000},
      900,
    ],
    ['a log that is the oldest on the disk keeps the entries for a restart', {isPinning: true, firstIndex: 901}, null],
    ['nothing is left to remove', {firstIndex: 901, isAlone: true}, null],
  ]
  it.each(table)('%s', (_, changed, expected) => {
    expect(releaseIndex({...figures, ...changed})).toBe(expected)
  })
})

describe('ports', () => {
  it('are reported by the name of their setting', async () => {
    const holder = createServer()
    await new Promise<void>((resolve) => holder.listen(0, '127.0.0.1', resolve))
    const {port} = holder.address() as {port: number}
    const checked = assertPortsFree(systemNetwork, '127.0.0.1', [
      {name: 'ps.rpc_port', port: 0},
      {name: 'ps.raft_heartbeat_port', port},
    ])
    await expect(checked).rejects.toMatchObject({
      errorName: 'PORT_TAKEN',
      detail: `ps.raft_heartbeat_port 127.0.0.1:${port} is in use`,
    })
    await new Promise((resolve) => holder.close(resolve))
    await assertPortsFree(systemNetwork, '127.0.0.1', [{name: 'ps.rpc_port', port}])
  })
})

describe('statistics of the machine', () => {
  it('count processor time by kind', () => {
    expect(ticks('cpu  10 5 20 100 7 1 2 0 0 0\ncpu0 1 1 1 1\n')).toEqual({user: 15, system: 23, ioWait: 7, idle: 100})
    expect(ticks('')).toEqual({user: 0, system: 0, ioWait: 0, idle: 0})
  })

  it('count the traffic of all interfaces but the loopback', () => {
    const dev = [
      'Inter-|   Receive                                                |  Transmit',
      ' face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets',
      '    lo: 999 1 0 0 0 0 0 0 999 1 0 0 0 0 0 0',
      '  eth0: 100 1 0 0 0 0 0 0 30 1 0 0 0 0 0 0',
      'wlan0:7 1 0 0 0 0 0 0 5 1 0 0 0 0 0 0',
    ].join('\n')
    expect(traffic(dev)).toEqual({inBytes: 107, outBytes: 35})
  })

  it('count a disk once although it is written to between the readings of two directories', async () => {
    let freeBytes = 50
    const space = async (path: string) => ({totalBytes: 100, freeBytes: freeBytes--, device: path === '/c' ? 2 : 1})
    const stats = new MachineStats({...testEnv, disk: {...testEnv.disk, space}}, ['/a', '/b', '/c'])
    expect((await stats.read('10.0.0.1')).fs.total_in_bytes).toBe(200)
  })

  it('show the memory by which writes are refused', async () => {
    const memory = {...testEnv.memory, room: async () => ({total: 1_000, free: 250})}
    const disk = {...testEnv.disk, space: async () => ({totalBytes: 100, freeBytes: 100})}
    const env = {...testEnv, memory, disk}
    expect((await new MachineStats(env, ['/']).read('')).mem).toMatchObject({total_in_bytes: 1_000, used_percent: 75})
    const isRefused = (rate: number) => isOutOfResources({env, config: {global: {resource_limit_rate: rate}}}, '/')
    expect([await isRefused(0.75), await isRefused(0.76)]).toEqual([true, false])
  })

  it('include its memory and its disks', async () => {
    const stats = await new MachineStats(testEnv, ['/', '/']).read('10.0.0.1')
    expect(stats).toMatchObject({status: 200, ip: '10.0.0.1', fs: {paths: ['/', '/']}})
    for (const {total_in_bytes, free_in_bytes, used_in_bytes, used_percent} of [stats.mem, stats.fs]) {
      expect(total_in_bytes).toBeGreaterThan(0)
      expect(free_in_bytes + used_in_bytes).toBe(total_in_bytes)
      expect(used_percent).toBeCloseTo((used_in_bytes / total_in_bytes) * 100, 1)
    }
    const {total} = {total: (await testEnv.disk.space('/')).totalBytes}
    expect(stats.fs.total_in_bytes).toBe(total)
  })
})
