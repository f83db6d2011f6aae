/**
 * Takes a snapshot of the session's cluster from every source that the target names. Sources that it does not name are
 * not asked, and the snapshot says so: a snapshot file has no servers, and endpoints without a configuration file have
 * no signkey to ask the servers with. A debug bundle contains a finished snapshot.
 */

import type {TlsConfig} from '../../config/config.js'
import type {NodeId} from '../../entity/ids.js'
import {sentence} from '../../entity/sentence.js'
import type {Env} from '../../env/env.js'
import {addressIn, portState} from '../../env/net/port-state.js'
import {withTimeout} from '../../env/tasks/with-timeout.js'
import {isError} from '../../errors/coded-error.js'
import {etcdQuota} from '../../meta/etcd-quota.js'
import type {MetaReading} from '../../meta/reading.js'
import type {CallOptions} from '../../meta/store.js'
import {readConfig} from '../session/config/read-config.js'
import {MasterCalls} from '../session/master-calls.js'
import {isVearch} from '../session/product/product.js'
import type {Metadata} from '../session/records/metadata.js'
import type {Session} from '../session/session.js'
import {isNotResponding, settled} from './answer.js'
import {lastBackup} from './backup-log.js'
import {bundledSnapshot} from './bundle/bundle.js'
import {type ClusterSnapshot, hasNodeReports} from './cluster-snapshot.js'
import {collect, type RouterAsker} from './collect.js'
import {readDataDirectories} from './disk-reading.js'
import {mayDiverge, withApplying} from './divergence.js'
import type {MasterSource} from './master-answers.js'
import {isForgotten} from './older-metadata.js'
import {RememberingReading, rememberedMetadata} from './remembered-metadata.js'
import {lostSpaces, metadataLoss, spacesWithoutDb, strandedPartitions, unrecordedPartitions} from './replica-facts.js'
import {type CertificateReader, routerReportIn} from './reports.js'
import {partitionHealth} from './states/partition-health.js'
import {storedSpaces} from './stored-spaces.js'

export interface CollectOptions {
  /** Data directories on this machine to read, one list for each server. */
  readonly dataDirectories?: readonly (readonly string[])[]
  /** Selects the servers that are asked; by default all. */
  readonly isAsked?: (node: NodeId) => boolean
  /**
   * While etcd does not answer, asks the servers and routers that were last known. Only for commands that show the
   * state and change nothing.
   */
  readonly canUseRemembered?: boolean
  /** Retries the requests that timed out once. For commands that say what to do about a process that does not answer. */
  readonly isPatient?: boolean
}

/**
 * Reads the current state each time it is called. The session's warnings say what limits all of it. Errors: only if the metadata
 * cannot be read.
 */
export async function collectSnapshot(session: Session, options: CollectOptions = {}): Promise<ClusterSnapshot> {
  let snapshot = await observe(session, options)
  for (let repeats = 0; repeats < repeatsMax && (await isTorn(session, snapshot)); repeats++)
    snapshot = await observe(session, options)
  if (hasTimeToRepeat(session, snapshot) && mayDiverge(snapshot)) {
    await session.env.clock.sleep(applyingMs, session.signal)
    snapshot = withApplying(await observe(session, options), snapshot)
  }
  if (snapshot.isSignkeyRefused === true) {
    const file = session.target.conf ?? sentence`your configuration file`
    session.warn(
      sentence`partition servers refuse to answer you, because global.signkey in ${file} is not theirs: correct it`,
    )
  }
  return snapshot
}

const repeatsMax = 2
/** Longer than a server needs to apply a log entry. */
const applyingMs = 300

/** After a timeout, there is no time for a retry. */
function hasTimeToRepeat({isLive}: Session, {masters, nodes, failedNodes, routers}: ClusterSnapshot): boolean {
  const answers = [...masters, ...nodes.values(), ...failedNodes.values(), ...routers.values()]
  return isLive && !answers.some((one) => !one.answered && one.noAnswer.reason === 'late')
}

/**
 * Whether a partition may look faulty only because the cluster changed between the requests to etcd and to the servers, as
 * when a space is created, changed or deleted.
 */
async function isTorn(session: Session, snapshot: ClusterSnapshot): Promise<boolean> {
  const {metadata, store, partitions} = snapshot
  if (!hasTimeToRepeat(session, snapshot) || !store.answered || !hasNodeReports(snapshot)) return false
  const isOk = [...partitions.values()].every((observed) => partitionHealth(observed, snapshot).state === 'ok')
  if (isOk && storedSpaces(snapshot).length === 0) return false
  const reading = await session.readingAt(null)
  await reading.get(metadata.keys.sequence('partition'))
  return reading.revision !== metadata.revision
}

async function observe(
  session: Session,
  {dataDirectories = [], isAsked = () => true, canUseRemembered = false, isPatient = false}: CollectOptions,
): Promise<ClusterSnapshot> {
  const {env, target, signal, options, connections} = session
  const bundled = target.snapshot === null ? null : await bundledSnapshot(session, target.snapshot)
  if (bundled !== null) return bundled
  const {isLive} = session
  const [metadata, store, masters, nodes, config, backup] = await Promise.all([
    session.readAnew(),
    isLive ? session.observed() : null,
    isLive ? masterSources(session) : [],
    isLive && namesServers(session) ? connections.nodes() : null,
    target.conf === null
      ? null
      : settled(readConfig(env, target.conf), {from: 'config', path: target.conf, line: null}),
    isLive ? lastBackup(session) : null,
  ])
  const disks = dataDirectories.map((directories) => () => readDataDirectories(env.disk, directories))
  const tls = isLive && config?.answered ? (config.value.config?.tls ?? null) : null
  const isProtected = tls !== null || (config?.answered === true && config.value.config?.global.skip_auth === false)
  const sources = {
    ...{metadata, store, masters, nodes, disks, isAsked, clock: env.clock},
    router: isLive && namesMasters(session) ? await routerAsker(session) : null,
    portState: (address: string) => portState(addressIn(address), portTimeoutMs),
    speaksTls: async (address: string) => {
      const {presentedExpiry} = await import('../../env/net/certificate.js')
      const shake = async (until: AbortSignal) => (await presentedExpiry(addressIn(address), {}, until)) !== null
      return withTimeout({clock: env.clock}, portTimeoutMs, shake)
    },
    ...(isPatient ? {patienceMs: () => retryTimeoutMs(session)} : {}),
    storeEndpoints: isLive ? await connections.etcdEndpoints() : [],
    // Versions before 3.6 report the quota only among their metrics.
    quotaBytes: async (endpoint: string, until: AbortSignal) =>
      etcdQuota(endpoint, env.clock, {signal: until, ...(await connections.etcdTls())}),
    ...(isLive && isProtected
      ? {protection: async (call: CallOptions) => (await connections.reader()).protection(call)}
      : {}),
    ...(tls === null ? {} : {certificates: await certificateReader(env, tls)}),
    ...(config === null ? {} : {config}),
    ...(backup === null ? {} : {lastBackup: backup}),
  }
  const limits = {signal, nodeTimeoutMs: options.nodeTimeoutMs}
  if (!isLive) return collect(sources, limits)
  const reading = new RememberingReading(metadata)
  const timeout = canUseRemembered ? {metadataTimeoutMs} : {}
  try {
    const formerServers = async (records: Metadata) =>
      isVearch(records) ? (await import('./former-records.js')).formerServers(session, metadata, records) : undefined
    const collected = await collect({...sources, metadata: reading, formerServers, ...timeout}, limits)
    const snapshot = mayLackRecords(collected, session) ? await withHistory(collected, session, metadata) : collected
    if (snapshot.metadata.bytes === 0 && canUseRemembered && metadataLoss(snapshot) === null) {
      const {absentCluster} = await import('../session/absent-cluster.js')
      throw await absentCluster(metadata)
    }
    await reading.save(session, {isWhole: isWhole(snapshot, session)})
    if (lostSpaces(snapshot).length === 0) return snapshot
    const {formerSpaceNames} = await import('./former-records.js')
    return {...snapshot, spaceNames: await formerSpaceNames(session, metadata)}
  } catch (thrown) {
    if (!canUseRemembered || !isError(thrown, 'META_UNREACHABLE', 'TIMEOUT')) throw thrown
    const remembered = await rememberedMetadata(session, metadata)
    if (remembered === null) throw thrown
    session.warn(remembered.warning(env.clock.wallMs()))
    return collect({...sources, metadata: remembered}, limits)
  }
}

/** Adds what this machine knows of records that existed before, and of its own changes that deleted some. */
async function withHistory(snapshot: ClusterSnapshot, session: Session, meta: MetaReading): Promise<ClusterSnapshot> {
  const {formerRecords} = await import('./former-records.js')
  const former = await formerRecords(session, meta)
  const [{deletionsIn}, journal] = await Promise.all([import('../session/changes/deletions.js'), session.journal()])
  return {...snapshot, former, deletions: deletionsIn(await journal.changes().catch(() => []))}
}

/** The operating system answers, however busy the process is. */
const portTimeoutMs = 500

/** The time that is left to the command after the retry. */
const reserveMs = 1_500

function retryTimeoutMs({options, leftMs}: Session): number {
  return Math.min(options.nodeTimeoutMs, (leftMs ?? Number.POSITIVE_INFINITY) - reserveMs)
}

function mayLackRecords(snapshot: ClusterSnapshot, session: Session): boolean {
  const {spaces, partitions} = snapshot.metadata
  if (spaces.size + partitions.size === 0 || isServerAway(snapshot, session)) return true
  return unrecordedPartitions(snapshot).length > 0 || [...snapshot.partitions.values()].some(isForgotten)
}

/**
 * Whether a server may hold replicas that the snapshot does not show. Only its own answer names the closed ones; a master's does not.
 * That answer is not required of Vearch or of a session that cannot call servers, or the saved copy of the metadata would never be
 * replaced after a space was deleted.
 */
function isServerAway({metadata, nodes, failedNodes}: ClusterSnapshot, session: Session): boolean {
  const answers = [...nodes.values()]
  if (failedNodes.size > 0 || answers.some((one) => !one.answered && isNotResponding(one.noAnswer))) return true
  return namesServers(session) && !isVearch(metadata) && answers.some((one) => !one.answered || !one.value.identity)
}

/** Whether every record can be read, and none is missing of a server, of a database, of a space, or of a partition that a server may hold. */
function isWhole(snapshot: ClusterSnapshot, session: Session): boolean {
  if (snapshot.metadata.formerServers !== undefined) return false
  const isAway = isServerAway(snapshot, session)
  const former = (snapshot.former?.partitions ?? []).map((id) => snapshot.partitions.get(id))
  if (former.some((observed) => (observed === undefined ? isAway : isForgotten(observed)))) return false
  const isMissingNone = strandedPartitions(snapshot).length === 0 && metadataLoss(snapshot) === null
  return snapshot.metadata.broken.size === 0 && isMissingNone && spacesWithoutDb(snapshot).length === 0
}

/** The time that etcd has for the first page of the metadata, so that there is time left to ask the servers. */
const metadataTimeoutMs = 2_000

/** Prompts for the passwords that the first snapshot needs, before any server is asked. */
export async function askForPasswords(session: Session): Promise<void> {
  await session.observed()
  if (namesMasters(session)) await session.connections.credentials()
}

/** A target that names only etcd endpoints has neither the masters and their passwords nor the servers' signkey. */
export function namesServers({target}: Session): boolean {
  return target.conf !== null || target.etcd === null
}

export function namesMasters(session: Session): boolean {
  return namesServers(session) || session.target.masters !== null
}

async function masterSources(session: Session): Promise<MasterSource[]> {
  if (!namesMasters(session)) return []
  const [urls, access] = await Promise.all([session.connections.masterUrls(), session.connections.httpAccess()])
  return urls.map((url) => ({
    url,
    get: (path, signal) => new MasterCalls({masters: [url], ...access, signal}).get(path),
  }))
}

async function routerAsker({connections}: Session): Promise<RouterAsker> {
  const access = await connections.httpAccess()
  return async (address, signal) => {
    const masters = await connections.routerUrls([address])
    const calls = new MasterCalls({masters, ...access, signal, kind: 'router'})
    return routerReportIn((await calls.get('/?ping=true')).data)
  }
}

async function certificateReader({disk}: Pick<Env, 'disk'>, config: TlsConfig): Promise<CertificateReader> {
  const [{presentedExpiry}, {callerTls}] = await Promise.all([
    import('../../env/net/certificate.js'),
    import('../../node/node-tls.js'),
  ])
  const tls = await callerTls(disk, config)
  return {hasHttps: config.http, read: (address, signal) => presentedExpiry(addressIn(address), tls, signal)}
}

const triesMax = 20
const everyMs = 500

/**
 * Takes snapshots until the condition holds, because a change takes a moment to appear in every source, and one late
 * answer does not mean that a server is down. Returns the last snapshot, whether the condition holds or not.
 */
export async function collectUntil(
  session: Session,
  holds: (snapshot: ClusterSnapshot) => boolean,
): Promise<ClusterSnapshot> {
  for (let tries = 1; ; tries++) {
    const snapshot = await collectSnapshot(session)
    if (tries === triesMax || holds(snapshot)) return snapshot
    await session.env.clock.sleep(everyMs, session.signal)
  }
}

/**
 * Takes snapshots until `look` returns a result, or the session ends; then it returns null. An outage of the metadata does not end
 * the wait, because it may be what the command waits out.
 */
export async function pollSnapshots<Found>(
  session: Session,
  look: (snapshot: ClusterSnapshot) => Found | null | Promise<Found | null>,
  onOutage = () => {},
): Promise<Found | null> {
  const {env, signal} = session
  while (!signal.aborted) {
    try {
      const found = await look(await collectSnapshot(session))
      if (found !== null) return found
    } catch (thrown) {
      if (isError(thrown, 'META_UNREACHABLE')) onOutage()
      else if (!signal.aborted) throw thrown
    }
    await env.clock.sleep(everyMs, signal).catch(() => {})
  }
  return null
}
