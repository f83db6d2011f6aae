/** What it takes for servers of version 0.3 or earlier to convert their data when this version starts on it. Pure. */
import {conversionBytes} from '../../../conversion/old-engine.js'
import type {NodeId} from '../../../entity/ids.js'
import type {Space} from '../../../entity/space.js'
import {hasOldEngine} from '../../../entity/stored-formats.js'
import {reservedShare} from '../../../ps/server/resources.js'
import {type Finding, ofCluster, ofNode, type Severity, type Subject} from '../../diagnosis/finding.js'
import {elapsedText, type Message, texts} from '../../messages/message.js'
import {type ClusterSnapshot, nodeReport} from '../../snapshot/cluster-snapshot.js'
import type {ServerProcess} from './format-changes.js'

const say = texts({
  'upgrade.converts':
    'converts {partitions} {partitions|replica|replicas} with {documents} {documents|document|documents} to the new engine, in about {time}; a replica serves again when it is converted. That needs {needed} MB of free disk[, and {free} MB are free]',
  'upgrade.convertsNoRoom':
    'needs {needed} MB of free disk to convert its largest replica to the new engine, and only {free} MB are free; the replica would stay closed',
  'upgrade.noZvec':
    'this installation lacks the optional package {name}, without which servers cannot convert their data; it is needed on every machine with a partition server',
})

export interface ServerConversion {
  readonly node: NodeId
  readonly partitions: number
  readonly documents: number
  /** For the largest replica, because a server converts one after the other if its disk is short of room. */
  readonly neededBytes: number
  /** Null if the server did not tell. */
  readonly freeBytes: number | null
  /** For all replicas, one after the other. */
  readonly estimatedMs: number
}

/** Measured with `npm run bench -- engine:conversion` on two busy cores; the second for each partition is a guess. */
const costMs = {partition: 1_000, document: 0.3, dimension: 0.000_6}

/** Leaves out servers without documents. */
export function serverConversions(snapshot: ClusterSnapshot, processes: readonly ServerProcess[]): ServerConversion[] {
  const nodes = processes.flatMap(({nodes, formats}) => (hasOldEngine(formats) ? nodes : []))
  return nodes.flatMap((node) => {
    const {partitions = [], stats = null} = nodeReport(snapshot, node) ?? {}
    const replicas = partitions.filter(({doc_num: documents}) => documents > 0)
    if (replicas.length === 0) return []
    let [documents, largestBytes, ms] = [0, 0, 0]
    for (const {pid, doc_num: count, size = 0} of replicas) {
      const dimensions = dimensionsOf(snapshot.partitions.get(pid)?.listing?.space.value)
      documents += count
      largestBytes = Math.max(largestBytes, size)
      ms += costMs.partition + count * (costMs.document + dimensions * costMs.dimension)
    }
    return {
      node,
      partitions: replicas.length,
      documents,
      neededBytes: conversionBytes(largestBytes) + Math.ceil((stats?.fs.total_in_bytes ?? 0) * reservedShare),
      freeBytes: stats?.fs.free_in_bytes ?? null,
      estimatedMs: Math.ceil(ms),
    }
  })
}

function dimensionsOf(space: Space | undefined): number {
  return Object.values(space?.space_properties ?? {}).reduce((sum, {dimension = 0}) => sum + dimension, 0)
}

/** `missingPackage` is what this installation lacks for a conversion; null if it has everything. */
export function conversionFindings(conversions: readonly ServerConversion[], missingPackage: string | null): Finding[] {
  if (conversions.length === 0) return []
  const ofServers = conversions.map(({node, partitions, documents, neededBytes, freeBytes, estimatedMs}) => {
    const [needed, free] = [Math.ceil(neededBytes / 1e6), freeBytes === null ? null : Math.floor(freeBytes / 1e6)]
    const disk = 'vearchctl partitions disk'
    if (freeBytes !== null && freeBytes < neededBytes)
      return found('critical', ofNode(node), say('upgrade.convertsNoRoom', {needed, free}), disk)
    const time = elapsedText(estimatedMs)
    return found('note', ofNode(node), say('upgrade.converts', {partitions, documents, time, needed, free}), disk)
  })
  if (missingPackage === null) return ofServers
  const install = 'npm install -g --include=optional FILE.tgz'
  return [found('critical', ofCluster, say('upgrade.noZvec', {name: missingPackage}), install), ...ofServers]
}

function found(severity: Severity, subject: Subject, message: Message, next: string): Finding {
  return {code: 'conversion', severity, subject, message, evidence: [], next}
}
