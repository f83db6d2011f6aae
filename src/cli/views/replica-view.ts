import type {DiskUsageLine} from '../../admin/topics/partitions/disk-usage.js'
import type {ReplicaLine, ReplicaVerdict} from '../../admin/topics/partitions/replica-line.js'
import type {Verification} from '../../admin/topics/partitions/verification.js'
import type {VerifiedFile} from '../../admin/topics/partitions/verify-disk.js'
import {fieldColumns, type Tone, type View} from '../output/view.js'

const tones: Readonly<Record<ReplicaVerdict, Tone>> = {
  ok: 'good',
  down: 'bad',
  missing: 'bad',
  doomed: 'bad',
  closed: 'bad',
  damaged: 'bad',
  stalled: 'bad',
  extra: 'uncertain',
  unrecorded: 'uncertain',
  unknown: 'uncertain',
}

/** Each replica with its entry in each source: space record, partition record, raft group and server. */
export const sourcesView: View<ReplicaLine> = {
  name: ({partition, node}) => `${partition}@${node}`,
  columns: {
    id: {get: ({partition}) => partition},
    node: {get: ({node}) => node},
    'space-rec': {get: ({spaceRecord}) => yesNo(spaceRecord)},
    'part-rec': {get: ({partitionRecord}) => yesNo(partitionRecord)},
    raft: {get: ({raft}) => raft},
    disk: {get: ({bytes}) => bytes},
    docs: {get: ({docs}) => docs},
    verdict: {get: ({verdict}) => verdict, tone: ({verdict}) => tones[verdict]},
    path: {get: ({path}) => path, wide: true},
  },
}

export const replicaView: View<ReplicaLine> = {
  name: ({node}) => String(node),
  columns: {
    node: {get: ({node}) => node},
    role: {get: ({raft}) => raft},
    'raft-state': {get: ({raftState}) => raftState, narrow: 'hide'},
    ...fieldColumns('match', 'applied', 'lag', 'docs'),
    'max-docid': {get: ({maxDocid}) => maxDocid},
    'last-active': {get: ({lastActive}) => lastActive, wide: true},
    index: {get: ({index}) => Object.entries(index).map(([name, state]) => `${name} ${state}`)},
    verdict: {get: ({verdict}) => verdict, tone: ({verdict}) => tones[verdict]},
    error: {get: ({error}) => error, wide: true, narrow: 'below'},
    path: {get: ({path}) => path, wide: true, narrow: 'below'},
  },
}

export const verificationView: View<Verification> = {
  name: ({partition}) => String(partition),
  columns: {
    id: {get: ({partition}) => partition},
    verdict: {
      get: ({verdict}) => verdict,
      tone: ({verdict}) => (verdict === 'equal' ? 'good' : verdict === 'different' ? 'bad' : 'uncertain'),
    },
    replicas: {get: ({replicas}) => replicas.map(({node, docs, applied}) => `${node}: ${docs} docs at ${applied}`)},
    missing: {get: ({missing}) => missing},
    differing: {get: ({deep}) => deep?.differing.map((docid) => `docid ${docid}`) ?? null, tone: () => 'bad'},
  },
}

export const diskView: View<DiskUsageLine> = {
  name: ({partition, node, path}) => (partition === null ? `${path}@${node}` : `${partition}@${node}`),
  columns: {
    node: {get: ({node}) => node},
    id: {get: ({partition}) => partition},
    data: {get: ({dataBytes}) => dataBytes},
    checkpoints: {get: ({checkpointBytes}) => checkpointBytes},
    raft: {get: ({raftBytes}) => raftBytes},
    quarantine: {get: ({quarantinedBytes}) => quarantinedBytes},
    verdict: {get: ({verdict}) => verdict, tone: ({verdict}) => (verdict === 'ok' ? 'good' : 'bad')},
    path: {get: ({path}) => path, narrow: 'below'},
  },
}

const stateTones: Readonly<Record<VerifiedFile['state'], Tone>> = {
  sound: 'good',
  torn: 'uncertain',
  unchecked: 'uncertain',
  damaged: 'bad',
}

export const verifiedFileView: View<VerifiedFile> = {
  name: ({path}) => path,
  columns: {
    id: {get: ({partition}) => partition},
    what: {get: ({what}) => what},
    state: {get: ({state}) => state, tone: ({state}) => stateTones[state]},
    bytes: {get: ({bytes}) => bytes},
    fault: {get: ({fault}) => fault, narrow: 'below'},
    path: {get: ({path}) => path, narrow: 'below'},
  },
}

function yesNo(is: boolean | null): string | null {
  return is === null ? null : is ? 'yes' : 'no'
}
