/** Tests each checker with observations that it must accept and with observations that it must report. */
import {describe, expect, test} from 'vitest'
import {nodeId, partitionId} from '../../../src/entity/ids.js'
import {stringifyJson} from '../../../src/entity/json.js'
import type {ReadScope} from '../../../src/raftstore/group/read-barriers.js'
import {drawnKey, timeline} from '../../check/timeline.js'
import {scoreOf, vectorOf} from '../document.js'
import {noRoomFailure} from '../engine.js'
import type {LivenessStep, Observation, RunRecord} from '../observation.js'
import type {SearchCall} from '../workload.js'
import type {Finding} from './checker.js'
import {Checkers} from './checkers.js'
import {visibleBetween} from './visible.js'

/** The fields that all observations in group 1 have. */
const inGroup = (node: number, atMs = 0) => ({atMs, node: nodeId(node), group: partitionId(1)})
const led = (node: number, term: number, commit = 0): Observation => ({...inGroup(node), kind: 'led', term, commit})
const voted = (node: number, term: number, to: number): Observation => ({
  ...inGroup(node),
  kind: 'voted',
  term,
  to: nodeId(to),
})
const kept = (node: number, term: number, vote: number, commit: number): Observation => {
  return {...inGroup(node), kind: 'hard-state', term, vote, commit}
}
const members = (node: number, index: number, voters: number[], outgoing: number[] = []): Observation => {
  const lists = {voters: voters.map(nodeId), votersOutgoing: outgoing.map(nodeId), learners: []}
  return {...inGroup(node), kind: 'members', index, ...lists}
}
const log = (node: number, from: number, ...terms: number[]): Observation => ({
  ...inGroup(node),
  kind: 'log',
  from,
  terms,
})
const three: readonly Observation[] = [members(1, 0, [1, 2, 3]), log(1, 1, 1, 1), log(2, 1, 1, 1), log(3, 1, 1)]
const applied = (node: number, index: number, value: string | null = null, term = 1): Observation => {
  const writes = value === null ? [] : [{key: drawnKey, value}]
  return {...inGroup(node), kind: 'applied', index, term, digest: value ?? '', writes}
}
const acknowledged = (node: number, index: number): Observation => ({...inGroup(node), kind: 'acknowledged', index})
const began = (node: number, read: number, scope: ReadScope = 'committed'): Observation => {
  return {...inGroup(node), kind: 'read-began', read, scope}
}
const served = (node: number, read: number, applied: number): Observation => {
  return {...inGroup(node), kind: 'read-served', read, applied}
}
const restored = (node: number, index: number): Observation => ({...inGroup(node), kind: 'restored', index})
const state = (node: number, index: number, hash: string): Observation => ({
  ...inGroup(node),
  kind: 'state',
  index,
  hash,
})
const place = (kind: 'started' | 'crashed' | 'wiped', node: number): Observation => {
  return {atMs: 0, kind, place: `ps/${node}`, node: nodeId(node)}
}
const id = (value: number): Observation => ({atMs: 0, kind: 'id', sequence: 'node', id: value})
const fetched: Observation = {atMs: 0, kind: 'checkpoint-fetched', place: 'ps/1', group: partitionId(1)}
const damaged = (node: number): Observation => ({atMs: 0, kind: 'disk-damaged', place: `ps/${node}`})
const failpoint: Observation = {atMs: 0, kind: 'fault', fault: 'failpoint', target: 'ps/2', phase: 'began'}
const meta = (revision: number, key: string, value: object | string | null): Observation => {
  const text = typeof value === 'object' && value !== null ? stringifyJson(value) : value
  return {atMs: 0, kind: 'meta', revision, key: `/c/${key}`, value: text}
}
const live = (step: LivenessStep['step'], atMs = 0): Observation => {
  return {atMs, kind: 'liveness', step, group: partitionId(1), detail: ''}
}
const call = (verb: 'upsert' | 'get', outcome: 'ok' | 'rejected', code: number, atMs: number): Observation => {
  return {atMs, kind: 'call', client: 'a', verb, outcome, code, group: partitionId(1)}
}
const space = (version: number, more: object = {}) => {
  return {id: 1, db_id: 1, name: 's', version, enabled: version > 1, partitions: [{id: 7, replicas: [1, 2]}], ...more}
}
const rewound = (revision: number): Observation => ({atMs: 0, kind: 'meta-rewound', revision})
const removal = (revision: number, name: string) => meta(revision, 'removed/space/1', {name, pending: [{partition: 7}]})
const deleted: Observation = {atMs: 0, kind: 'replica-deleted', node: nodeId(1), group: partitionId(7)}
const ended = (detail: string): Observation => ({atMs: 0, kind: 'failed', place: 'ps/1', node: nodeId(1), detail})
const fullDisk: readonly Observation[] = [
  place('started', 1),
  led(1, 1),
  {atMs: 0, kind: 'disk-room', place: 'ps/1', isFull: true},
]
const finalRead = (value: string | null) => [{key: drawnKey, value}]
const finished: readonly Observation[] = [
  meta(1, 'db/body/1', {id: 1}),
  meta(2, 'space/1/1', space(2)),
  meta(2, 'space_config/1/1', {}),
  meta(3, 'partition/7', {id: 7, leader_name: 1, term: 1}),
]

interface Row {
  readonly name: string
  readonly stream?: readonly Observation[]
  readonly rows?: string
  readonly atEnd?: Partial<RunRecord>
  /** The expected finding, or null if there must be none. */
  readonly found: string | null
}

const table: readonly Row[] = [
  {name: 'a term has one leader', stream: [led(1, 1), led(1, 1), led(2, 2)], found: null},
  {name: 'a term has two leaders', stream: [led(1, 1), led(2, 1)], found: 'P8 a term has two leaders'},
  {name: 'a vote is reported twice', stream: [voted(1, 1, 2), voted(1, 1, 2)], found: null},
  {name: 'a node votes twice', stream: [voted(1, 1, 2), voted(1, 1, 3)], found: 'P8 a node voted twice in one term'},
  {
    name: 'the hard state on a disk advances',
    stream: [kept(1, 1, 0, 0), kept(1, 1, 2, 0), kept(1, 2, 0, 5)],
    found: null,
  },
  {
    name: 'a disk loses a term',
    stream: [kept(1, 2, 0, 0), kept(1, 1, 0, 0)],
    found: 'P8 a disk lost a term, a vote or a commit index',
  },
  {
    name: 'a disk loses a vote',
    stream: [kept(1, 2, 3, 0), kept(1, 2, 0, 0)],
    found: 'P8 a disk lost a term, a vote or a commit index',
  },
  {
    name: 'a disk loses a commit index',
    stream: [kept(1, 2, 0, 9), kept(1, 3, 0, 8)],
    found: 'P8 a disk lost a term, a vote or a commit index',
  },
  {
    name: 'a granted vote is missing after a restart',
    stream: [voted(1, 3, 2), kept(1, 3, 0, 0)],
    found: 'P8 a node granted a vote that is not on its disk',
  },
  {name: 'members change one by one', stream: [members(1, 1, [1, 2, 3]), members(1, 5, [1, 2, 3, 4])], found: null},
  {
    name: 'members change through a joint membership',
    stream: [members(1, 1, [1, 2, 3]), members(1, 5, [4, 5, 6], [1, 2, 3]), members(2, 6, [4, 5, 6])],
    found: null,
  },
  {
    name: 'two members are removed at once',
    stream: [members(1, 1, [1, 2, 3]), members(1, 5, [1])],
    found: 'P8 the majorities of consecutive memberships do not overlap',
  },
  {
    name: 'nodes know different memberships at one index',
    stream: [members(1, 5, [1, 2]), members(2, 5, [1, 3])],
    found: 'P8 nodes know different memberships at one index',
  },
  {
    name: 'a wiped server returns under a new id',
    stream: [place('started', 1), place('wiped', 1), led(2, 5)],
    found: null,
  },
  {
    name: 'a wiped server votes under its old id',
    stream: [place('wiped', 1), voted(1, 4, 2)],
    found: 'P8 a wiped node returned under its old id',
  },

  {
    name: 'a leader has the votes of a majority',
    stream: [members(1, 0, [1, 2, 3]), voted(2, 4, 1), led(1, 4)],
    found: null,
  },
  {
    name: 'a leader has the votes of a minority',
    stream: [members(1, 0, [1, 2, 3]), voted(2, 3, 1), led(1, 4)],
    found: 'P8 a leader was elected without a majority of votes',
  },

  {
    name: 'an applied entry is on the disks of a majority',
    stream: [...three, applied(1, 1), applied(1, 2)],
    found: null,
  },
  {
    name: 'an applied entry is on the disks of a minority',
    stream: [...three, log(2, 2), applied(1, 1), applied(1, 2)],
    found: 'P1 an entry was applied before a majority had it on disk',
  },
  {
    name: 'a majority has another entry at the index',
    stream: [...three, log(2, 2, 3), applied(1, 2)],
    found: 'P1 an entry was applied before a majority had it on disk',
  },
  {
    name: 'an applied entry that the state contains is no longer in the log',
    stream: [...three, log(2, 7), log(3, 7), applied(1, 2)],
    found: null,
  },
  {name: 'an entry that no replica has applied is replaced', stream: [...three, log(1, 2, 4)], found: null},
  {
    name: 'a leader commits an entry of its own term',
    stream: [...three, log(1, 3, 2), log(2, 3, 2), voted(2, 2, 1), led(1, 2), applied(1, 2)],
    found: null,
  },
  {
    name: 'a leader applies an entry that was committed before its election',
    stream: [...three, voted(2, 2, 1), led(1, 2, 2), applied(1, 2)],
    found: null,
  },
  {
    name: 'a leader commits an entry of an older term by counting replicas',
    stream: [members(1, 0, [1, 2, 3]), voted(2, 2, 1), ...three.slice(1), led(1, 2, 1), applied(1, 2)],
    found: 'P1 a leader committed an entry of an older term by counting replicas',
  },
  {
    name: 'a vote informs a leader that an entry was committed before its election',
    stream: [...three, voted(2, 2, 1), led(1, 2, 1), kept(2, 2, 1, 2), applied(1, 2)],
    found: null,
  },
  {
    name: 'the old leader stores its commit with a vote that arrives after the election',
    stream: [...three, voted(2, 1, 3), led(3, 1), voted(2, 2, 1), kept(3, 2, 1, 2), led(1, 2, 1), applied(1, 2)],
    found: null,
  },
  {
    name: 'a leader is informed of a commit only by nodes that have its own entries',
    stream: [...three, voted(2, 2, 1), led(1, 2, 1), log(2, 3, 2), kept(2, 2, 1, 2), applied(1, 2)],
    found: 'P1 a leader committed an entry of an older term by counting replicas',
  },
  {
    name: 'a leader that did not know that a change was committed commits it with the previous members',
    stream: [
      members(2, 0, [2]),
      log(1, 1),
      members(2, 1, [1, 2]),
      log(2, 1, 1, 2),
      voted(1, 2, 2),
      led(2, 2),
      applied(2, 2, null, 2),
    ],
    found: null,
  },
  {
    name: 'a leader that knew that a change was committed needs a majority of the new members',
    stream: [
      members(2, 0, [2]),
      log(1, 1),
      members(2, 1, [1, 2]),
      log(2, 1, 1, 2),
      voted(1, 2, 2),
      led(2, 2, 1),
      applied(2, 2, null, 2),
    ],
    found: 'P1 an entry was applied before a majority had it on disk',
  },
  {
    name: 'a new leader has every applied entry',
    stream: [...three, applied(1, 2), voted(3, 2, 2), led(2, 2)],
    found: null,
  },
  {
    name: 'a new leader lacks an applied entry',
    stream: [...three, applied(1, 2), voted(2, 2, 3), led(3, 2)],
    found: 'P1 a new leader lacks an applied entry',
  },
  {
    name: 'a candidate wins a term that has passed, without the newest entries',
    stream: [...three, applied(1, 2), voted(1, 3, 2), led(2, 3), voted(2, 2, 3), led(3, 2)],
    found: null,
  },
  {
    name: 'an applied entry is removed from a log',
    stream: [...three, applied(2, 2), log(1, 1, 1)],
    found: 'P1 a disk lost an applied entry',
  },
  {
    name: 'a node that has left its group returns with an empty log',
    stream: [...three, applied(2, 2), members(2, 3, [2, 3]), log(1, 1, 1)],
    found: null,
  },
  {
    name: 'replicas apply the same entry',
    stream: [applied(1, 1, 'x'), applied(2, 1, 'x'), state(1, 1, 'h'), state(2, 1, 'h')],
    found: null,
  },
  {
    name: 'replicas apply different entries',
    stream: [applied(1, 1, 'x'), applied(2, 1, 'y')],
    found: 'P3 replicas applied different entries at one index',
  },
  {
    name: 'replicas apply an entry with different terms',
    stream: [applied(1, 1, 'x', 1), applied(2, 1, 'x', 2)],
    found: 'P3 replicas applied different entries at one index',
  },
  {
    name: 'replicas have different states',
    stream: [state(1, 1, 'h'), state(2, 1, 'i')],
    found: 'P3 replicas have different states at one index',
  },
  {
    name: 'a replica continues after its checkpoint when it restarts',
    stream: [restored(1, 0), applied(1, 1), applied(1, 2), restored(1, 1), applied(1, 2)],
    found: null,
  },
  {
    name: 'a replica skips an entry',
    stream: [restored(1, 0), applied(1, 2)],
    found: 'P3 a replica skipped or repeated an entry',
  },
  {
    name: 'a replica applies an entry twice',
    stream: [restored(1, 0), applied(1, 1), applied(1, 1)],
    found: 'P3 a replica skipped or repeated an entry',
  },

  {
    name: 'an acknowledged write is there',
    rows: 'a: [w1 ]',
    stream: [applied(1, 1, '1')],
    atEnd: {finalReads: finalRead('1')},
    found: null,
  },
  {
    name: 'an acknowledged write is lost',
    rows: 'a: [w1 ]',
    stream: [applied(1, 1, '1')],
    atEnd: {finalReads: finalRead(null)},
    found: 'P1 an acknowledged upsert is gone',
  },
  {
    name: 'an acknowledged write was never applied',
    rows: 'a: [w1 ]',
    found: 'P1 no replica applied an acknowledged write',
  },
  {
    name: 'a rejected write was applied',
    rows: 'a: [w1! ]',
    stream: [applied(1, 1, '1')],
    found: 'P1 a rejected write was applied',
  },
  {name: 'a write with an unknown outcome was applied', rows: 'a: [w1? ]', stream: [applied(1, 1, '1')], found: null},

  {
    name: 'a read is stale',
    rows: 'a: [w1 ] [w2 ] [r1 ]',
    stream: [applied(1, 1, '1'), applied(1, 2, '2')],
    found: 'P2 a get missed a write acknowledged before it',
  },
  {
    name: 'a read is stale, but the log positions do not show it',
    rows: 'a: [d ] [w1 ] [d ] [r1 ]',
    stream: [applied(1, 2, '1')],
    found: 'P2',
  },
  {
    name: 'a write is applied before one that was acknowledged earlier',
    rows: 'a: [w1 ] [w2 ]',
    stream: [applied(1, 1, '2'), applied(1, 2, '1')],
    found: 'P5',
  },
  {
    name: 'a write was applied twice',
    rows: 'a: [w1? ]',
    stream: [applied(1, 1, '1'), applied(1, 2, '1')],
    found: 'P5 a write was applied twice',
  },
  {
    name: 'a write was applied by two replicas',
    rows: 'a: [w1 ]',
    stream: [applied(1, 1, '1'), applied(2, 1, '1')],
    found: null,
  },

  {
    name: 'a read sees all entries that were applied before it',
    stream: [applied(1, 1), began(2, 1), applied(1, 2), served(2, 1, 1)],
    found: null,
  },
  {
    name: 'a read misses an entry that was applied before it',
    stream: [applied(1, 1), applied(1, 2), began(2, 1), served(2, 1, 1)],
    found: 'P2 a read was served from an outdated state',
  },
  {
    name: 'a read for what was acknowledged may miss an entry that was only applied',
    stream: [applied(1, 1), acknowledged(1, 1), applied(2, 2), began(1, 1, 'acknowledged'), served(1, 1, 1)],
    found: null,
  },
  {
    name: 'a read for what was acknowledged misses an acknowledged entry',
    stream: [applied(1, 1), acknowledged(1, 1), began(2, 1, 'acknowledged'), served(2, 1, 0)],
    found: 'P2 a read was served from an outdated state',
  },

  {
    name: 'each id is allocated once',
    stream: [id(1), id(2), meta(1, 'id/node', '2'), meta(2, 'id/node', '5')],
    found: null,
  },
  {name: 'an id is allocated twice', stream: [id(1), id(1)], found: 'P6 an id was allocated twice'},
  {
    name: 'a sequence goes back',
    stream: [meta(1, 'id/node', '5'), meta(2, 'id/node', '4')],
    found: 'P6 a sequence went back',
  },
  {
    name: 'a sequence is deleted',
    stream: [meta(1, 'id/node', '5'), meta(2, 'id/node', null)],
    found: 'P6 a sequence went back',
  },
  {
    name: 'a fault puts older metadata back',
    stream: [...finished, meta(4, 'id/node', '5'), rewound(5), meta(5, 'id/node', '4'), meta(5, 'space/1/1', space(1))],
    found: null,
  },
  {
    name: 'a new space gets the ids of a forgotten one',
    stream: [...finished, rewound(4), meta(4, 'space/1/1', null), meta(5, 'space/1/1', space(1, {name: 'new'}))],
    found: 'P6 a partition id was given to a second space',
  },
  {name: 'a replica of a removed space is deleted', stream: [...finished, removal(4, 's'), deleted], found: null},
  {
    name: 'a replica is deleted with another space',
    stream: [...finished, removal(4, 'new'), deleted],
    found: 'P6 a replica was deleted although its space was not',
  },

  {name: 'metadata is complete', stream: finished, atEnd: {finalReads: []}, found: null},
  {
    name: 'the creation of a space was never completed',
    stream: [...finished.slice(0, 1), meta(2, 'space/1/1', space(1))],
    atEnd: {finalReads: []},
    found: 'P7 a space is incomplete',
  },
  {
    name: 'a space was not removed completely',
    stream: [...finished, meta(4, 'space/1/1', null)],
    atEnd: {finalReads: []},
    found: 'P7 a deleted space left a partition',
  },
  {name: 'a revision goes back', stream: [meta(4, 'x', 'a'), meta(3, 'y', 'b')], found: 'P7 a revision went back'},
  {
    name: 'a space changes without a higher version',
    stream: [...finished, meta(4, 'space/1/1', space(2))],
    found: 'P7 a space changed without a higher version',
  },
  {
    name: 'two spaces have one name',
    stream: [...finished, meta(4, 'space/1/2', space(1, {id: 2, partitions: []}))],
    found: 'P7 two spaces have one name',
  },
  {
    name: 'two spaces have one partition',
    stream: [...finished, meta(4, 'space/1/2', space(1, {id: 2, name: 't'}))],
    found: 'P7 two spaces have one partition',
  },
  {
    name: 'an older leader replaces a newer one in the metadata',
    stream: [meta(1, 'partition/7', {leader_name: 1, term: 4}), meta(2, 'partition/7', {leader_name: 2, term: 3})],
    found: 'P7 an older leader',
  },
  {
    name: 'the metadata gets two leaders of one term',
    stream: [meta(1, 'partition/7', {leader_name: 1, term: 4}), meta(2, 'partition/7', {leader_name: 2, term: 4})],
    found: 'P7 a term has two leaders',
  },
  {
    name: 'a created space does not exist',
    stream: finished,
    atEnd: {finalReads: [], admin: [{verb: 'create', name: 't', outcome: 'ok'}]},
    found: 'P7 a created space does not exist',
  },
  {
    name: 'a deleted space still exists',
    stream: finished,
    atEnd: {
      finalReads: [],
      admin: [
        {verb: 'create', name: 's', outcome: 'ok'},
        {verb: 'delete', name: 's', outcome: 'ok'},
      ],
    },
    found: 'P7 a deleted space still exists',
  },
  {
    name: 'the creation of a space has an unknown outcome',
    stream: finished,
    atEnd: {finalReads: [], admin: [{verb: 'create', name: 't', outcome: 'unknown'}]},
    found: null,
  },

  {
    name: 'a damaged document is served',
    stream: [{atMs: 0, kind: 'inconsistent-document', client: 'a', key: drawnKey, detail: ''}],
    found: 'P9 a damaged document was served',
  },
  {
    name: 'a checkpoint is damaged on an intact disk',
    stream: [damaged(2), fetched],
    found: 'P9 a server damaged its own checkpoints',
  },
  {name: 'a checkpoint is damaged on a disk with a fault', stream: [damaged(1), fetched], found: null},
  {name: 'a failpoint prevents a checkpoint from being opened', stream: [failpoint, fetched], found: null},

  {
    name: 'the replicas agree after the faults',
    stream: [live('healed'), live('progress', 5), live('converged', 9)],
    found: null,
  },
  {
    name: 'a group accepts no write after the faults',
    stream: [live('healed'), live('no write', 9)],
    found: 'P10 no write in time',
  },
  {
    name: 'the replicas never agree after the faults',
    stream: [live('healed'), live('progress', 5)],
    found: 'P10 the replicas never agreed',
  },

  {
    name: 'writes to a full disk are refused with code 146',
    stream: [...fullDisk, call('upsert', 'rejected', 146, 20_000), call('get', 'ok', 0, 20_000)],
    found: null,
  },
  {
    name: 'writes to a full disk are refused with another code',
    stream: [...fullDisk, call('upsert', 'rejected', 143, 20_000)],
    found: 'P11 a write to a full disk was not refused with code 146',
  },
  {
    name: 'a server that was restarted on a full disk has not opened the partition that it led',
    stream: [...fullDisk, place('crashed', 1), place('started', 1), call('upsert', 'rejected', 144, 20_000)],
    found: null,
  },
  {
    name: 'reads are refused while a disk is full',
    stream: [...fullDisk, call('get', 'rejected', 146, 20_000)],
    found: 'P11 a read was refused while the disk was full',
  },
  {
    name: 'a full disk ends a server',
    stream: [ended(noRoomFailure)],
    found: 'P11 a process ended because its disk was full',
  },
  {name: 'a server ends by itself for another reason', stream: [ended('its log did not sync')], found: null},
  {
    name: 'a write is refused just after the disk became full',
    stream: [...fullDisk, call('upsert', 'rejected', 143, 900)],
    found: null,
  },
  {
    name: 'another fault is active while the disk is full',
    stream: [
      ...fullDisk,
      {atMs: 1, kind: 'fault', fault: 'isolate', target: 'ps/1', phase: 'began'},
      call('upsert', 'rejected', 143, 20_000),
    ],
    found: null,
  },
]

test.each(table)('$name', ({stream = [], rows = '', atEnd = {}, found}) => {
  const checkers = new Checkers('c')
  const findings = stream.flatMap((observation) => checkers.observe(observation))
  const record = {history: timeline(rows), searches: [], admin: [], finalReads: null, ...atEnd}
  const [first] = [...findings, ...checkers.finish(record)].map(text)
  if (found === null) expect(first).toBeUndefined()
  else expect(first).toContain(found)
})

describe('the checker of searches', () => {
  const query = [0, 1, 2, 3]
  const hit = (value: string) => ({id: 'd', value, score: scoreOf(value, query)})
  const search = (more: Partial<SearchCall>): SearchCall => {
    const asked = {client: 's', spaceId: drawnKey.spaceId, vector: query, topK: 2, below: null, isThroughLeader: true}
    return {...asked, invokedAt: 30, returnedAt: 40, hits: [], ...more}
  }
  const check = (rows: string, call: SearchCall) => {
    return new Checkers('c')
      .finish({history: timeline(rows), searches: [call], admin: [], finalReads: null})
      .filter(({promise}) => promise === 'P4')
      .map(text)[0]
  }

  test.each([
    ['accepts a document that was acknowledged before', 'a: [w1 ]', {hits: [hit('1')]}, null],
    ['accepts that an empty space has no hits', '', {}, null],
    [
      'accepts the old version of a document that is written meanwhile',
      'a: [w1 ]                       [w2 ]',
      {hits: [hit('1')]},
      null,
    ],
    [
      'accepts the new version of a document that is written meanwhile',
      'a: [w1 ]                       [w2 ]',
      {hits: [hit('2')]},
      null,
    ],
    ['accepts that a document is missing that is deleted meanwhile', 'a: [w1 ]                      [d ]', {}, null],
    ['accepts an older state from a follower', 'a: [w1 ] [w2 ]', {hits: [hit('1')], isThroughLeader: false}, null],
    ['accepts missing documents from a follower', 'a: [w1 ]', {isThroughLeader: false}, null],
    ['reports a missing document', 'a: [w1 ]', {}, 'a search missed a document'],
    [
      'reports a deleted document',
      'a: [w1 ] [d ]',
      {hits: [hit('1')]},
      'a search returned a version that the document cannot have',
    ],
    [
      'reports a version that was replaced',
      'a: [w1 ] [w2 ]',
      {hits: [hit('1')]},
      'a search returned a version that the document cannot have',
    ],
    [
      'reports a version that was rejected',
      'a: [w1! ]',
      {hits: [hit('1')]},
      'a search returned a version that the document cannot have',
    ],
    [
      'reports a version that is written later',
      `a: ${' '.repeat(50)}[w1 ]`,
      {hits: [hit('1')], isThroughLeader: false},
      'cannot have',
    ],
    ['reports a wrong score', 'a: [w1 ]', {hits: [{...hit('1'), score: -1}]}, 'a score is wrong'],
    [
      'reports a document that was returned twice',
      'a: [w1 ]',
      {hits: [hit('1'), hit('1')]},
      'a search returned a document twice',
    ],
    ['reports a document that the filter excludes', 'a: [w1 ]', {hits: [hit('1')], below: 0}, 'does not match'],
  ] as const)('%s', (_, rows, more, found) => {
    const first = check(rows, search(more))
    if (found === null) expect(first).toBeUndefined()
    else expect(first).toContain(found)
  })

  test('reports hits in a wrong order, and a missing better hit', () => {
    const values = ['1', '2', '3', '4', '5'].sort((a, b) => scoreOf(a, query) - scoreOf(b, query))
    const [best = '', worst = ''] = [values[0], values.at(-1)]
    expect(scoreOf(best, query)).toBeLessThan(scoreOf(worst, query))
    const history = timeline(`a: [w${best} ]\nb: [w${worst} ]`).map((write, at) => ({
      ...write,
      key: {...write.key, id: `d${at}`},
    }))
    const [first, last] = [
      {...hit(best), id: 'd0'},
      {...hit(worst), id: 'd1'},
    ]
    const checkHits = (hits: SearchCall['hits'], topK: number) =>
      new Checkers('c')
        .finish({history, searches: [search({hits, topK})], admin: [], finalReads: null})
        .map(text)
        .filter((line) => line.startsWith('P4'))
    expect(checkHits([first, last], 2)).toEqual([])
    expect(checkHits([first], 1)).toEqual([])
    expect(checkHits([last, first], 2)[0]).toContain('out of order')
    expect(checkHits([last], 1)[0]).toContain('a search missed a document')
  })
})

test.each([
  ['a: [w1 ]', [null, '1'], 0],
  ['a: [w1 ]', ['1'], 20],
  ['a: [w1 ] [w2? ]', ['1', '2'], 30],
  ['a: [w1 ] [d ]', [null], 30],
  ['a: [w1? ] [w2 ]', ['1', '2'], 30],
  ['a: [w1@1.9 ] [w2@1.3 ]', ['1'], 30],
] as const)('after the history %s, a reader may find %j from the time %i on', (rows, values, from) => {
  expect([...visibleBetween(timeline(rows), from, from + 10)].sort()).toEqual([...values].sort())
})

test('the fields of a document depend on its value', () => {
  expect(vectorOf('v1')).toHaveLength(4)
  expect(new Set(Array.from({length: 50}, (_, at) => vectorOf(`v${at}`).join())).size).toBeGreaterThan(20)
})

function text({promise, rule, detail}: Finding): string {
  return `${promise} ${rule}: ${detail}`
}
