import type {NodeId} from '../../../entity/ids.js'
import type {LogLine} from '../../../env/process/log-lines.js'
import type {LeaseId, MetaStatus} from '../../../meta/store.js'
import type {Answer, NoAnswer, Source} from '../answer.js'
import type {ClusterSnapshot} from '../cluster-snapshot.js'
import type {MasterReport, NodeReport, RouterReport} from '../reports.js'
import type {SnapshotFacts} from '../snapshot-facts.js'

/** The form in which debug bundles and captures store an answer. The field names are part of the file format. */
export type StoredAnswer<T> =
  | {readonly told: true; readonly value: T; readonly source: Source}
  | {readonly told: false; readonly silence: NoAnswer; readonly source: Source}

export function storedAnswer<T>(answer: Answer<T>): StoredAnswer<T> {
  const {source} = answer
  return answer.answered ? {told: true, value: answer.value, source} : {told: false, silence: answer.noAnswer, source}
}

export function answerOf<T>(stored: StoredAnswer<T>): Answer<T> {
  const {source} = stored
  return stored.told
    ? {answered: true, value: stored.value, source}
    : {answered: false, noAnswer: stored.silence, source}
}

export type BundledLogs = readonly (readonly [NodeId, StoredAnswer<readonly LogLine[]>])[]

/** The fields that a bundle's first line has in addition to those of a backup. Maps are stored as their entries. */
export interface Bundled extends Pick<SnapshotFacts, 'takenAtMs' | 'settings' | 'certificates'> {
  readonly store: StoredAnswer<MetaStatus>
  readonly masters: readonly StoredAnswer<MasterReport>[]
  readonly nodes: readonly (readonly [NodeId, StoredAnswer<NodeReport>])[]
  readonly leases: StoredAnswer<readonly (readonly [LeaseId, number | null])[]>
  /** This and the next field are absent in bundles of earlier versions. */
  readonly failedNodes?: readonly (readonly [NodeId, StoredAnswer<NodeReport>])[]
  readonly routers?: readonly (readonly [string, StoredAnswer<RouterReport>])[]
  /** Present only if logs were requested. */
  readonly logs?: BundledLogs
}

/** Extracts what comes from other sources than the metadata. */
export function bundled(snapshot: ClusterSnapshot): Bundled {
  const {takenAtMs, store, masters, settings, nodes, failedNodes, routers, leases, certificates} = snapshot
  return {
    takenAtMs,
    store: storedAnswer(store),
    masters: masters.map(storedAnswer),
    settings,
    leases: storedAnswer(leases.answered ? {...leases, value: [...leases.value]} : leases),
    nodes: [...nodes].map(([node, answer]) => [node, storedAnswer(answer)]),
    failedNodes: [...failedNodes].map(([node, answer]) => [node, storedAnswer(answer)]),
    routers: [...routers].map(([ip, answer]) => [ip, storedAnswer(answer)]),
    ...(certificates === undefined ? {} : {certificates}),
  }
}
