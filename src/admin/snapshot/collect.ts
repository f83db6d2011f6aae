/**
 * Collects a cluster snapshot.
 *
 * Only unreadable metadata is an error; any other source that does not answer in time is recorded as such. All servers
 * are asked in parallel, a bounded number at a time, and each has its own timeout, so a dead or frozen node does not
 * delay the others. If a server with another id or of another cluster answers at a node's address, it is recorded as
 * `impostor`, and its report of partitions is ignored.
 *
 * Servers are asked directly if they speak this program's protocol. If none of them answers that way, as in a real
 * Vearch, a master is asked for their reports: `/servers`, `/cluster/stats` and, for raft,
 * `/cluster/health?detail=true`.
 */
import {setMaxListeners} from 'node:events'
import type {LoadedConfig} from '../../config/loaded.js'
import type {NodeId} from '../../entity/ids.js'
import type {Clock} from '../../env/clock.js'
import type {PortState} from '../../env/net/port-state.js'
import type {Keys} from '../../meta/keys.js'
import type {KeyValue, LeaseId, MetaStatus, MetaStore} from '../../meta/store.js'
import {authorityOf} from '../../node/etcd-spec.js'
import type {PsCaller} from '../../rpc/ps-api.js'
import type {Metadata} from '../session/records/metadata.js'
import {MetadataReader} from '../session/records/metadata-reader.js'
import type {StoredRecord} from '../session/records/record.js'
import {type Answer, answered, isNotResponding, isThere, type NoAnswer, otherSignkey, unanswered} from './answer.js'
import {type AskOptions, answer, each, within} from './asking.js'
import type {CertificateReader, PresentedCertificate} from './certificates.js'
import {type ClusterSnapshot, clusterSnapshot, hasNodeReports} from './cluster-snapshot.js'
import {knownRouters} from './known-routers.js'
import {type MasterSource, masterReport, serversOfMaster} from './master-answers.js'
import {withAnswers} from './overtaken-records.js'
import type {DiskReport, NodeReport, RouterReport} from './reports.js'
import {isPortTaken, type ServerAddress, withStart} from './server-ports.js'
import {type ClusterSettings, clusterSettingsDefault, type SnapshotFacts} from './snapshot-facts.js'
import type {Source} from './source.js'

/** Reads everything under `prefix` at one revision, which is known after the first read. */
export interface MetadataSource {
  readonly keys: Keys
  readonly place: string
  readonly revision: number
  /** Set if the records are those of an earlier time, because etcd does not answer. */
  readonly rememberedAtMs?: number
  scan(prefix: string): AsyncIterable<KeyValue>
}

export interface SnapshotSources {
  readonly metadata: MetadataSource
  /** The live store; null for a snapshot file or an old revision. */
  readonly store: Pick<MetaStore, 'status' | 'leaseTimeToLive'> | null
  readonly masters: readonly MasterSource[]
  /** For servers of this program; null if there can be none. */
  readonly nodes: PsCaller | null
  /** Asks the router at `host:port`; null if routers cannot be asked. */
  readonly router?: ((address: string, signal: AbortSignal) => Promise<RouterReport>) | null
  /** Probes whether a process listens at a `host:port` or URL from which no answer came; absent if that cannot be tried. */
  readonly portState?: (address: string) => Promise<PortState>
  /**
   * The timeout of the retry at a process that accepts connections and has not answered in time; 0 for none. A busy machine
   * must not make a healthy process look frozen.
   */
  readonly patienceMs?: () => number
  /** Absent if the cluster uses no TLS. */
  readonly certificates?: CertificateReader
  /** Where etcd answers clients. */
  readonly storeEndpoints?: readonly string[]
  /** Asks etcd for its quota if its status lacks it; null if it does not tell. */
  readonly quotaBytes?: (endpoint: string, signal: AbortSignal) => Promise<number | null>
  /** Selects the servers that are asked; by default all. */
  readonly isAsked?: (node: NodeId) => boolean
  /** Data directories that this machine can read. */
  readonly disks?: readonly (() => Promise<Answer<DiskReport>>)[]
  readonly config?: Answer<LoadedConfig>
  readonly lastBackup?: Answer<number | null>
  readonly clock: Pick<Clock, 'wallMs' | 'after'>
  /** The timeout for the first record of the metadata; absent for none but the store's own. */
  readonly metadataTimeoutMs?: number
}

/** The timeout is multiplied for a master that asks every server in turn, because it waits for the dead ones. */
const masterTimeoutFactor = 4

export async function collect(sources: SnapshotSources, {signal, nodeTimeoutMs}: AskOptions): Promise<ClusterSnapshot> {
  const options = {signal: AbortSignal.any([signal]), nodeTimeoutMs}
  // Every request in flight listens to this signal.
  setMaxListeners(0, options.signal)
  const {clock} = sources
  const takenAtMs = clock.wallMs()
  const metadata = await readMetadata(sources, options.signal)
  const [store, leases, masters, {nodes, isSignkeyRefused}, failedNodes, routers, certificates, disks] =
    await Promise.all([
      askStore(sources, options),
      askLeases(sources, metadata, options),
      each(sources.masters, (master) => {
        const ask = (limits: AskOptions) => masterReport(master, clock, (get) => within(get, sources, limits))
        return askProcess(ask, master.url, isHttpTaken, sources, options)
      }),
      askNodes(sources, metadata, options),
      // The answer tells whether a server without a lease has ended, does not respond, or runs without reaching etcd.
      askEachNode(sources, metadata.keys.cluster, [...lastAddresses(metadata)], options),
      askRouters(sources, metadata, options),
      askCertificates(sources, metadata, options),
      Promise.all((sources.disks ?? []).map((read) => read())),
    ])
  options.signal.throwIfAborted()
  const config = sources.config ?? unanswered('notAsked', 'needs --conf', noConfig)
  const facts: SnapshotFacts = {
    takenAtMs,
    metadata,
    store,
    leases,
    masters,
    nodes,
    ...(isSignkeyRefused ? {isSignkeyRefused} : {}),
    failedNodes,
    routers,
    ...(certificates === null ? {} : {certificates}),
    disks,
    config,
    lastBackup:
      sources.lastBackup ?? unanswered('notAsked', 'the backup history of this machine is unavailable', noJournal),
    settings: settingsOf(config),
  }
  return clusterSnapshot(metadata.rememberedAtMs === undefined ? facts : withAnswers(facts))
}

/** Asks a master, router or server, and retries once if its port is open but it does not answer. */
async function askProcess<T>(
  ask: (options: AskOptions) => Promise<Answer<T>>,
  address: string,
  isTaken: IsTaken,
  sources: SnapshotSources,
  options: AskOptions,
): Promise<Answer<T>> {
  const isSilent = (given: Answer<T>) => !given.answered && isThere(given.noAnswer)
  const first = await withPorts(await ask(options), [address], sources, isTaken)
  const nodeTimeoutMs = isSilent(first) ? (sources.patienceMs?.() ?? 0) : 0
  if (nodeTimeoutMs <= 0) return first
  const second = await withPorts(await ask({...options, nodeTimeoutMs}), [address], sources, isTaken)
  if (second.answered || !isSilent(second)) return second
  return {...second, noAnswer: {...second.noAnswer, wasAskedAgain: true}}
}

/**
 * Adds what tells a busy or frozen process from a machine that is down. `isTaken` is asked whether something else listens
 * there.
 */
async function withPorts<T>(
  given: Answer<T>,
  addresses: readonly string[],
  {portState}: Pick<SnapshotSources, 'portState'>,
  isTaken: IsTaken = async () => false,
): Promise<Answer<T>> {
  if (given.answered || !isNotResponding(given.noAnswer) || portState === undefined) return given
  const tried = await Promise.all(addresses.map(async (address) => [address, await portState(address)] as const))
  const noAnswer = {...given.noAnswer, ports: Object.fromEntries(tried)}
  const isOther = isThere(noAnswer) && (await isTaken(noAnswer, portState))
  return {...given, noAnswer: isOther ? {...noAnswer, reason: 'unreachable', isTaken: true} : noAnswer}
}

type IsTaken = (noAnswer: NoAnswer, portOf: (address: string) => Promise<PortState>) => Promise<boolean>

/** A frozen master or router accepts a request and is silent. What hangs up or answers something else is another program. */
const isHttpTaken: IsTaken = async ({reason}) => reason === 'unreachable'

const noConfig: Source = {from: 'config', path: '--conf', line: null}
const noJournal: Source = {from: 'journal', path: 'meta backup'}

/** The settings of the configuration file, or Vearch's defaults without one. */
function settingsOf(config: Answer<LoadedConfig>): ClusterSettings {
  if (!config.answered || config.value.config === null) return clusterSettingsDefault
  const {ps, global} = config.value.config
  return {
    raftDiffCount: ps.raft_diff_count,
    antiAffinity: ps.replica_anti_affinity_strategy,
    resourceLimitRate: global.resource_limit_rate,
  }
}

async function readMetadata(sources: SnapshotSources, signal: AbortSignal): Promise<Metadata> {
  const {metadata: source, metadataTimeoutMs: timeoutMs} = sources
  const {keys, place, rememberedAtMs} = source
  const at = {keys, place, revision: 0, ...(rememberedAtMs === undefined ? {} : {rememberedAtMs})}
  const reader = new MetadataReader(at)
  const records = source.scan(keys.all)[Symbol.asyncIterator]()
  const first = () => records.next()
  let next = timeoutMs === undefined ? await first() : await within(first, sources, {signal, nodeTimeoutMs: timeoutMs})
  for (; next.done !== true; next = await records.next()) {
    signal.throwIfAborted()
    reader.add(next.value)
  }
  reader.revision = source.revision
  return reader.metadata
}

async function askStore(sources: SnapshotSources, options: AskOptions): Promise<Answer<MetaStatus>> {
  const source: Source = {from: 'store', question: 'status'}
  const {store} = sources
  if (store === null) return unanswered('notAsked', sources.metadata.place, source)
  const {quotaBytes: askQuota = async () => null} = sources
  const ask = async (signal: AbortSignal): Promise<MetaStatus> => {
    const status = await store.status({signal, timeoutMs: options.nodeTimeoutMs})
    if (status.backend !== 'etcd' || status.quotaBytes !== undefined) return status
    const quotaBytes = await askQuota(status.endpoint, signal).catch(() => null)
    return quotaBytes === null ? status : {...status, quotaBytes}
  }
  return withPorts(await answer(source, ask, sources, options), sources.storeEndpoints ?? [], sources)
}

async function askLeases(
  sources: SnapshotSources,
  {servers, routers, locks}: Metadata,
  options: AskOptions,
): Promise<Answer<ReadonlyMap<LeaseId, number | null>>> {
  const source: Source = {from: 'store', question: 'leases'}
  const {store} = sources
  if (store === null) return unanswered('notAsked', sources.metadata.place, source)
  const records: readonly StoredRecord<unknown>[] = [...servers.values(), ...routers.values(), ...locks]
  const leases = [...new Set(records.flatMap(({lease}) => (lease === null ? [] : [lease])))]
  const asked = await each(leases, async (lease) => {
    const ask = (signal: AbortSignal) => store.leaseTimeToLive(lease, {signal, timeoutMs: options.nodeTimeoutMs})
    return [lease, await answer(source, ask, sources, options)] as const
  })
  const left = new Map<LeaseId, number | null>()
  for (const [lease, given] of asked) {
    if (!given.answered) return given
    left.set(lease, given.value)
  }
  return answered(left, source)
}

async function askNodes(
  sources: SnapshotSources,
  {keys, servers}: Metadata,
  options: AskOptions,
): Promise<{readonly nodes: ReadonlyMap<NodeId, Answer<NodeReport>>; readonly isSignkeyRefused: boolean}> {
  const addresses = [...servers].map(([node, {value}]) => [node, value] as const)
  const nodes = await askEachNode(sources, keys.cluster, addresses, options)
  if (nodes.size === 0 || hasNodeReports({nodes})) return {nodes, isSignkeyRefused: false}
  const isSignkeyRefused = [...nodes.values()].some(refusesSignkey)
  const patient = {...options, nodeTimeoutMs: options.nodeTimeoutMs * masterTimeoutFactor}
  for (const master of sources.masters) {
    const reports = await serversOfMaster(master, keys.cluster, (ask) => within(ask, sources, patient))
    if (reports === null) continue
    for (const [id, report] of reports) if (nodes.has(id) && !isIdentityMismatch(nodes.get(id))) nodes.set(id, report)
    return {nodes, isSignkeyRefused}
  }
  return {nodes: withoutKeyFaults(nodes), isSignkeyRefused}
}

function refusesSignkey(given: Answer<NodeReport>): boolean {
  return !given.answered && given.noAnswer.reason === 'refused' && given.noAnswer.detail.includes('different signkey')
}

/**
 * A single server that refuses the signkey has a wrong one. If all that respond refuse it, and the masters too, this
 * client has the wrong one, which says nothing about the servers.
 */
function withoutKeyFaults(nodes: ReadonlyMap<NodeId, Answer<NodeReport>>): ReadonlyMap<NodeId, Answer<NodeReport>> {
  return new Map(
    [...nodes].map(([id, given]) => [
      id,
      refusesSignkey(given) ? unanswered('notAsked', otherSignkey, given.source) : given,
    ]),
  )
}

async function askEachNode(
  sources: SnapshotSources,
  cluster: string,
  addresses: readonly (readonly [NodeId, ServerAddress])[],
  options: AskOptions,
): Promise<Map<NodeId, Answer<NodeReport>>> {
  const asked = await each(addresses, async ([node, address]) => {
    return [node, await askNode(sources, cluster, node, address, options)] as const
  })
  return new Map(asked)
}

/** Of the servers that should hold replicas and have no lease. Until a master notices, only the record of their start tells. */
function lastAddresses(metadata: Metadata): ReadonlyMap<NodeId, ServerAddress> {
  const {servers, failServers, startedServers, partitions} = metadata
  const failed = [...failServers].map(([node, {value}]): [NodeId, ServerAddress] => [node, value.server])
  const isMissing = (node: NodeId) => !servers.has(node) && !failServers.has(node) && startedServers.has(node)
  const missing = [...partitions.values()].flatMap(({value}) => (value.replicas ?? []).filter(isMissing))
  const started = [...new Set(missing)].flatMap((node): [NodeId, ServerAddress][] => {
    const record = startedServers.get(node)?.value
    return record === undefined ? [] : [[node, record]]
  })
  return new Map([...failed, ...started].filter(([node, {ip}]) => !servers.has(node) && ip !== ''))
}

async function askRouters(
  sources: SnapshotSources,
  metadata: Metadata,
  options: AskOptions,
): Promise<ReadonlyMap<string, Answer<RouterReport>>> {
  const {router = null} = sources
  const asked = await each([...knownRouters(metadata)], async ([name, address]) => {
    const source: Source = {from: 'router', router: address, question: 'GET /'}
    if (router === null) return [name, unanswered('notAsked', 'not available in this mode', source)] as const
    const ask = (limits: AskOptions) => answer(source, (signal) => router(address, signal), sources, limits)
    const given = await askProcess(ask, address, isHttpTaken, sources, options)
    const isOther = given.answered && !['', metadata.keys.cluster].includes(given.value.cluster)
    return [name, isOther ? unanswered('impostor', `router of cluster ${given.value.cluster}`, source) : given] as const
  })
  return new Map(asked)
}

async function askCertificates(
  sources: SnapshotSources,
  metadata: Metadata,
  options: AskOptions,
): Promise<PresentedCertificate[] | null> {
  const {certificates: reader, masters, isAsked = () => true} = sources
  if (reader === undefined) return null
  const question = 'TLS handshake'
  const servers = [
    ...[...metadata.servers].map(([node, {value}]) => [node, value] as const),
    ...lastAddresses(metadata),
  ]
  const listeners: [string, PresentedCertificate['source']][] = servers
    .filter(([node]) => isAsked(node))
    .map(([node, {ip, rpc_port}]) => [authorityOf(ip, rpc_port), {from: 'node', node, question}])
  if (reader.hasHttps) {
    for (const {url} of masters) listeners.push([url, {from: 'master', master: url, question}])
    for (const router of knownRouters(metadata).values()) listeners.push([router, {from: 'router', router, question}])
  }
  const asked = await each(listeners, async ([address, source]) => {
    const given = await answer(source, (signal) => reader.read(address, signal), sources, options)
    return given.answered && given.value !== null ? [{...given.value, source}] : []
  })
  return asked.flat()
}

function isIdentityMismatch(given: Answer<NodeReport> | undefined): boolean {
  return given?.answered === false && given.noAnswer.reason === 'impostor'
}

async function askNode(
  sources: SnapshotSources,
  cluster: string,
  node: NodeId,
  server: ServerAddress,
  options: AskOptions,
): Promise<Answer<NodeReport>> {
  const {ip: host, rpc_port: port} = server
  const {nodes, isAsked = () => true} = sources
  if (nodes === null || !isAsked(node))
    return unanswered('notAsked', 'not available in this mode', {from: 'node', node, question: 'partitionInfo'})
  const source: Source = {from: 'node', node, question: `partitionInfo at ${host}:${port}`}
  const ask = async (signal: AbortSignal, timeoutMs: number): Promise<NodeReport> => {
    const [place, call] = [
      {node, host, port},
      {timeoutMs, signal},
    ]
    const [identity, {partitions, unopened = [], symptoms}, stats] = await Promise.all([
      nodes.call(place, 'ping', {}, call).then((pong) => ({...pong, aheadMs: aheadOf(pong, sources.clock)})),
      nodes.call(place, 'partitionInfo', {partitionIds: [], detail: true, withSymptoms: true}, call),
      nodes.call(place, 'stats', {}, call).catch(() => null),
    ])
    const {nodeId, cluster: name, aheadMs} = identity
    return {identity: {node: nodeId, cluster: name}, partitions, stats, aheadMs, unopened, ...(symptoms && {symptoms})}
  }
  const asked = await askProcess(
    (limits) => answer(source, (signal) => ask(signal, limits.nodeTimeoutMs), sources, limits),
    authorityOf(host, port),
    (_, portOf) => isPortTaken(server, portOf),
    sources,
    options,
  )
  const {identity} = asked.answered ? asked.value : {identity: null}
  if (identity === null) return withStart(asked, server, sources.portState)
  if (identity.node === node && identity.cluster === cluster) return asked
  return unanswered('impostor', `node ${identity.node} of cluster ${identity.cluster}`, source)
}

function aheadOf({clockMs}: {readonly clockMs?: number}, clock: Pick<Clock, 'wallMs'>): number | null {
  return clockMs === undefined ? null : clockMs - clock.wallMs()
}
