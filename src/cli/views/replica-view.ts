import type {DiskUsageLine} from '../../admin/topics/partitions/disk-usage.js'
import type {ReplicaLine, ReplicaVerdict} from '../../admin/topics/partitions/replica-line.js'
import type {Verification} from '../../admin/topics/partitions/verification.js'
import type {VerifiedFile} from '../../admin/topics/partitions/verify-disk.js'
import {fieldColumns, type Tone, tonedColumn, viewOf, wideColumns} from '../output/view.js'

const tones: Readonly<Record<ReplicaVerdict, Tone>> = {
  ok: 'good',
  down: 'bad',
  missing: 'bad',
  doomed: 'bad',
  closed: 'bad',
  damaged: 'bad',
  stalled: 'bad',
  behind: 'bad',
  extra: 'uncertain',
  unrecorded: 'uncertain',
  unknown: 'uncertain',
}

/** Each replica with its entry in each source: space record, partition record, raft group and server. */
export const sourcesView = viewOf<ReplicaLine>(({partition, node}) => `${partition}@${node}`, {
  id: {get: ({partition}) => partition},
  ...fieldColumns('node'),
  'space-rec': {get: ({spaceRecord}) => yesNo(spaceRecord)},
  'part-rec': {get: ({partitionRecord}) => yesNo(partitionRecord)},
  ...fieldColumns('raft'),
  disk: {get: ({bytes}) => bytes},
  ...fieldColumns('docs'),
  verdict: tonedColumn('verdict', tones),
  ...wideColumns('path'),
})

export const replicaView = viewOf<ReplicaLine>('node', {
  ...fieldColumns('node'),
  role: {get: ({raft}) => raft},
  'raft-state': {get: ({raftState}) => raftState, narrow: 'hide'},
  ...fieldColumns('match', 'applied', 'lag', 'docs'),
  'max-docid': {get: ({maxDocid}) => maxDocid},
  'last-active': {get: ({lastActive}) => lastActive, wide: true},
  index: {get: ({index}) => Object.entries(index).map(([name, state]) => `${name} ${state}`)},
  verdict: tonedColumn('verdict', tones),
  error: {get: ({error}) => error, wide: true, narrow: 'below'},
  path: {get: ({path}) => path, wide: true, narrow: 'below'},
})

export const verificationView = viewOf<Verification>('partition', {
  id: {get: ({partition}) => partition},
  verdict: tonedColumn('verdict', {equal: 'good', different: 'bad'}, 'uncertain'),
  replicas: {get: ({replicas}) => replicas.map(({node, docs, applied}) => `${node}: ${docs} docs at ${applied}`)},
  ...fieldColumns('missing'),
  differing: {get: ({deep}) => deep && differences(deep), tone: () => 'bad'},
})

function differences({differing, versions}: NonNullable<Verification['deep']>): string[] {
  return differing.map((docid) => {
    const held = versions.filter((one) => one.docid === docid).map(({node, id}) => ` ${node}:${JSON.stringify(id)}`)
    return `docid ${docid}${held.join('')}`
  })
}

export const diskView = viewOf<DiskUsageLine>(
  ({partition, node, path}) => (partition === null ? `${path}@${node}` : `${partition}@${node}`),
  {
    ...fieldColumns('node'),
    id: {get: ({partition}) => partition},
    data: {get: ({dataBytes}) => dataBytes},
    checkpoints: {get: ({checkpointBytes}) => checkpointBytes},
    raft: {get: ({raftBytes}) => raftBytes},
    quarantine: {get: ({quarantinedBytes}) => quarantinedBytes},
    verdict: tonedColumn('verdict', {ok: 'good'}, 'bad'),
    path: {get: ({path}) => path, narrow: 'below'},
  },
)

export const verifiedFileView = viewOf<VerifiedFile>('path', {
  id: {get: ({partition}) => partition},
  ...fieldColumns('what'),
  state: tonedColumn('state', {sound: 'good', torn: 'uncertain', unchecked: 'uncertain', damaged: 'bad'}),
  ...fieldColumns('bytes'),
  fault: {get: ({fault}) => fault, narrow: 'below'},
  path: {get: ({path}) => path, narrow: 'below'},
})

function yesNo(is: boolean | null): string | null {
  if (is === null) return null
  return is ? 'yes' : 'no'
}
