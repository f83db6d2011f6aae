/**
 * What a running cluster will go through when this version takes the place of the running one. Pure: the health, the
 * quorums, the configuration and the versions are judged by the same functions as in `health`, `node stop`, and
 * `doctor`.
 *
 * Reading order: this file, format-changes, conversion-needs, upgrade-steps, check-upgrade (which asks the servers).
 */
import {shellCommand} from '../../../entity/shell-word.js'
import type {StoredFormats} from '../../../entity/stored-formats.js'
import type {exitCode} from '../../../errors/codes.js'
import {findingsOf} from '../../diagnosis/diagnose.js'
import {vc128} from '../../diagnosis/faults/vc128-versions.js'
import {vc129} from '../../diagnosis/faults/vc129-dead-config-key.js'
import {
  bySeverity,
  type Finding,
  ofCluster,
  ofMaster,
  ofNode,
  ofRouter,
  type Subject,
  subjectText,
} from '../../diagnosis/finding.js'
import {type Health, healthOf} from '../../diagnosis/health/health.js'
import {partitionsLostWithout} from '../../diagnosis/remedies/stop-objections.js'
import {firstExamples, type Message, texts} from '../../messages/message.js'
import {type Answer, masterUrlOf} from '../../snapshot/answer.js'
import {type ClusterSnapshot, spaceName} from '../../snapshot/cluster-snapshot.js'
import {intendedReplicas} from '../../snapshot/observed-partition.js'
import {conversionFindings, type ServerConversion, serverConversions} from './conversion-needs.js'
import {
  type DirectoryFormats,
  type FormatChange,
  formatChanges,
  formatFindings,
  type ServerProcess,
} from './format-changes.js'
import {type UpgradeStep, upgradeSteps} from './upgrade-steps.js'

const say = texts({
  'upgrade.newer': 'runs {version}, which is newer than this program ({own}): an older version refuses newer data',
  'upgrade.foreign':
    'is not a server of this program, which cannot open its data; copy it with vearchctl migrate instead',
  'upgrade.quorum':
    '{count} {count|partition|partitions} cannot be written while {nodes|this server restarts|these servers restart}: {examples}[ and {more} more]',
  'upgrade.key.monitor': 'nodes open this port for metrics and probes: {port}. The running version ignores it',
  'upgrade.key.ui': 'routers serve a web page for operators at /ui; false turns it off',
  'upgrade.key.tracer': 'traces are sent to {host}. The running version ignores this section',
})

export interface UpgradeFacts {
  readonly snapshot: ClusterSnapshot
  readonly processes: readonly ServerProcess[]
  readonly directories: readonly DirectoryFormats[]
  /** The version of this program. */
  readonly version: string
  /** What this version writes. */
  readonly formats: StoredFormats
  /** The package that this installation lacks for converting old data; null if it has it. */
  readonly missingPackage: string | null
}

/** `POSSIBLE`: something is worth a look first, for example a pause in writing. */
export type UpgradeWord = 'READY' | 'POSSIBLE' | 'BLOCKED' | 'UNKNOWN'

export interface RunningVersion {
  readonly version: string
  /** Whether these are servers of a build before this one that has the same version. */
  readonly isEarlierBuild: boolean
  readonly nodes: readonly string[]
}

export interface UpgradeCheck {
  readonly word: UpgradeWord
  readonly version: string
  /** By version, which is empty for nodes that did not tell it. */
  readonly running: readonly RunningVersion[]
  readonly formats: readonly FormatChange[]
  /** Whether the running version can be started again afterwards; null if no server told what it reads. */
  readonly canReturn: boolean | null
  /** The servers that convert their data when they start with this version. */
  readonly conversions: readonly ServerConversion[]
  readonly findings: readonly Finding[]
  readonly steps: readonly UpgradeStep[]
}

export const upgradeExit: Readonly<Record<UpgradeWord, keyof typeof exitCode>> = {
  READY: 'ok',
  POSSIBLE: 'degraded',
  BLOCKED: 'critical',
  UNKNOWN: 'unreachable',
}

export function upgradeCheck(facts: UpgradeFacts): UpgradeCheck {
  const {snapshot, processes, version, formats, directories} = facts
  const health = healthOf(snapshot)
  const nodes = runningNodes(facts)
  const changes = formatChanges(processes, formats)
  const conversions = serverConversions(snapshot, processes)
  const findings = [
    ...versionFindings(snapshot, nodes, version),
    ...formatFindings(changes, directories, formats),
    ...conversionFindings(conversions, facts.missingPackage),
    ...healthFindings(health),
    ...processes.flatMap((process) => quorumFindings(snapshot, process)),
    ...findingsOf(vc129, snapshot),
    ...changedKeys(snapshot, processes),
  ].sort(bySeverity)
  // A master or router of 0.3 or earlier may still run when every server has converted its data.
  const hasZvecVersion = nodes.some((node) => isNewer('0.4.0', node.version))
  return {
    word: wordOf(health, findings),
    version,
    running: byVersion(nodes),
    formats: changes,
    canReturn: changes.length === 0 ? null : !hasZvecVersion && changes.every(({effect}) => effect !== 'migrated'),
    conversions,
    findings,
    steps: findings.some(({code}) => code === 'foreign') ? [] : upgradeSteps(snapshot, version, conversions),
  }
}

function wordOf({word}: Health, findings: readonly Finding[]): UpgradeWord {
  if (findings.some(({severity}) => severity === 'critical')) return 'BLOCKED'
  if (word === 'UNKNOWN') return 'UNKNOWN'
  return findings.some(({severity}) => severity === 'warning') ? 'POSSIBLE' : 'READY'
}

interface RunningNode {
  readonly subject: Subject
  /** Empty if the node did not tell it. */
  readonly version: string
  readonly isEarlierBuild: boolean
}

function runningNodes({snapshot, processes, version: own}: UpgradeFacts): RunningNode[] {
  const {metadata, masters, routers} = snapshot
  const silent = new Set(processes.flatMap(({nodes, formats}) => (formats === null ? nodes : [])))
  const told = (subject: Subject, answer: Answer<{readonly version: string}>): RunningNode => {
    return {subject, version: answer.answered ? answer.value.version : '', isEarlierBuild: false}
  }
  return [
    ...masters.map((answer) => told(ofMaster(masterUrlOf(answer)), answer)),
    ...[...metadata.servers].map(([id, {value}]): RunningNode => {
      const version = value.version?.build_version ?? ''
      return {subject: ofNode(id), version, isEarlierBuild: version === own && silent.has(id)}
    }),
    ...[...routers].map(([address, answer]) => told(ofRouter(address), answer)),
  ]
}

function byVersion(nodes: readonly RunningNode[]): RunningVersion[] {
  const found = new Map<string, {version: string; isEarlierBuild: boolean; nodes: string[]}>()
  for (const {version, isEarlierBuild, subject} of nodes) {
    const key = `${version} ${isEarlierBuild}`
    found.getOrInsertComputed(key, () => ({version, isEarlierBuild, nodes: []})).nodes.push(subjectText(subject))
  }
  return [...found.values()].sort((one, other) => (one.version < other.version ? -1 : 1))
}

function versionFindings(snapshot: ClusterSnapshot, nodes: readonly RunningNode[], own: string): Finding[] {
  const foreign = [...snapshot.nodes].filter(([, answer]) => answer.answered && answer.value.identity === null)
  // A cluster of Vearch has versions of its own.
  const newer = foreign.length > 0 ? [] : nodes.filter(({version}) => isNewer(version, own))
  return [
    ...newer.map(({version, subject}) =>
      critical('newer', subject, say('upgrade.newer', {version, own}), 'vearchctl node list --columns id,role,version'),
    ),
    ...foreign.map(([node]) => critical('foreign', ofNode(node), say('upgrade.foreign'), 'vearchctl migrate --help')),
    ...findingsOf(vc128, snapshot),
  ]
}

function critical(code: string, subject: Subject, message: Message, next: string): Finding {
  return {code, severity: 'critical', subject, message, evidence: [], next}
}

/** Compares the numbers of two versions; without numbers, neither is newer. */
function isNewer(version: string, than: string): boolean {
  const [ours, theirs] = [than, version].map((text) => (/^v?(\d+)\.(\d+)\.(\d+)/.exec(text) ?? []).slice(1).map(Number))
  const at = theirs?.findIndex((number, place) => number !== ours?.[place]) ?? -1
  return ours?.length === theirs?.length && at >= 0 && (theirs?.[at] ?? 0) > (ours?.[at] ?? 0)
}

/** A restart is one more fault, which an unhealthy cluster may not survive. */
function healthFindings({word, reasons}: Health): Finding[] {
  if (word === 'OK') return []
  const severity = word === 'CRITICAL' ? 'critical' : 'warning'
  const next = 'vearchctl doctor'
  return reasons.map((message) => ({code: 'health', severity, subject: ofCluster, message, evidence: [], next}))
}

const examplesMax = 5
const replicasWanted = 3

function quorumFindings(snapshot: ClusterSnapshot, {nodes}: ServerProcess): Finding[] {
  const lost = partitionsLostWithout(snapshot, nodes)
  const [first] = lost
  if (first === undefined) return []
  const few = lost.find((observed) => intendedReplicas(observed).length < replicasWanted)?.listing
  const canHaveMore = snapshot.metadata.servers.size >= replicasWanted
  const next =
    few !== undefined && few !== null && canHaveMore
      ? shellCommand`vearchctl space replicas set ${spaceName(snapshot, few.space.value)} ${replicasWanted}`
      : `vearchctl why partition ${first.id}`
  const ids = lost.map(({id}) => id)
  const message = say('upgrade.quorum', {count: lost.length, nodes: [...nodes], ...firstExamples(ids, examplesMax)})
  return [{code: 'quorum', severity: 'warning', subject: ofNode(nodes[0] ?? 0), evidence: [], next, message}]
}

/** Settings that the running version accepted without effect, and that have one from the restart on. */
export function changedKeys({config}: ClusterSnapshot, processes: readonly ServerProcess[]): Finding[] {
  const isFirstVersion = processes.some(({formats}) => formats === null)
  if (!isFirstVersion || !config.answered || config.value.config === null) return []
  const {ps, router, tracer} = config.value.config
  return [
    ...(ps.monitor_port > 0 ? [note('ps.monitor_port', say('upgrade.key.monitor', {port: ps.monitor_port}))] : []),
    ...(router.ui ? [note('router.ui', say('upgrade.key.ui'))] : []),
    ...(tracer?.host ? [note('tracer.host', say('upgrade.key.tracer', {host: tracer.host}))] : []),
  ]
}

function note(key: string, message: Message): Finding {
  const next = `vearchctl config show ${key}`
  return {code: 'config', severity: 'note', subject: {kind: 'config', name: key}, message, evidence: [], next}
}
