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
import type {KnownSpaces} from '../../entity/report.js'
import type {Server} from '../../entity/server.js'
import {fieldsVersionOf} from '../../entity/space.js'
import type {Clock} from '../../env/clock.js'
import type {PortState} from '../../env/net/port-state.js'
import type {CallOptions, KeyValue, LeaseId, MetaStatus, MetaStore} from '../../meta/store.js'
import {authorityOf} from '../../node/etcd-spec.js'
import type {PsCaller} from '../../rpc/ps-api.js'
import {isVearchBuild} from '../session/product/product.js'
import type {Metadata} from '../session/records/metadata.js'
import {MetadataReader} from '../session/records/metadata-reader.js'
import {
  type Answer,
  answered,
  isNotResponding,
  isThere,
  type NoAnswer,
  otherSignkey,
  type Source,
  settled,
  unanswered,
  withTlsMismatch,
} from './answer.js'
import {type AskOptions, each, within} from './asking.js'
import {type ClusterSnapshot, clusterSnapshot, hasNodeReports, knownRouters} from './cluster-snapshot.js'
import {type MasterSource, masterReport, serversOfMaster} from './master-answers.js'
import {withAnswers} from './overtaken-records.js'
import type {CertificateReader, DiskReport, NodeReport, PresentedCertificate, RouterReport} from './reports.js'
import {type ClusterSettings, clusterSettingsDefault, type SnapshotFacts} from './snapshot-facts.js'

/** Reads everything under `prefix` at one revision, which is known after the first read. */
export interface MetadataSource extends Pick<Metadata, 'keys' | 'place' | 'revision' | 'rememberedAtMs'> {
  scan(prefix: string): AsyncIterable<KeyValue>
}

/** Asks the router at `host:port`. */
export type RouterAsker = (address: string, signal: AbortSignal) => Promise<RouterReport>

export interface SnapshotSources {
  readonly metadata: MetadataSource
  /** The live store; null for a snapshot file or an old revision. */
  readonly store: Pick<MetaStore, 'status' | 'leaseTimeToLive'> | null
  readonly masters: readonly MasterSource[]
  /** For servers of this program; null if there can be none. */
  readonly nodes: PsCaller | null
  /** Null if routers cannot be asked. */
  readonly router?: RouterAsker | null
  /** Probes whether a process listens at a `host:port` or URL from which no answer came; absent if that cannot be tried. */
  readonly portState?: (address: string) => Promise<PortState>
  /** Probes whether the listener at an address completes a TLS handshake, whatever its certificate. */
  readonly speaksTls?: (address: string) => Promise<boolean>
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
  readonly protection?: (call: CallOptions) => Promise<Pick<MetaStatus, 'hasLogin' | 'hasTls'>>
  /** Finds `Metadata.formerServers`. */
  readonly formerServers?: (metadata: Metadata) => Promise<Metadata['formerServers']>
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
/** A server of Vearch never answers this program's protocol, so a call only tells whether it accepts the connection. */
const vearchTimeoutMs = 200

/** The sources, with the abort signal and the timeout of each request to them. */
type Asking = SnapshotSources & AskOptions & {readonly knownSpaces?: KnownSpaces | undefined}

/** The ports for raft are unknown if only the record of its start names the server. */
type ServerAddress = Pick<Server, 'ip' | 'rpc_port'> & Partial<Server>

type NodeAnswers = Map<NodeId, Answer<NodeReport>>

export async function collect(sources: SnapshotSources, {signal, nodeTimeoutMs}: AskOptions): Promise<ClusterSnapshot> {
  const asking = {...sources, signal: AbortSignal.any([signal]), nodeTimeoutMs}
  // Every request in flight listens to this signal.
  setMaxListeners(0, asking.signal)
  const takenAtMs = sources.clock.wallMs()
  const records = await readMetadata(asking)
  const formerServers = await sources.formerServers?.(records)
  const metadata = formerServers === undefined ? records : {...records, formerServers}
  const isStoreUp = metadata.rememberedAtMs === undefined
  const knownSpaces = isStoreUp
    ? [...metadata.spaces].map(([id, {value}]) => [id, fieldsVersionOf(value)] as const)
    : undefined
  const [store, leases, masters, {nodes, isSignkeyRefused}, failedNodes, routers, certificates, disks] =
    await Promise.all([
      askStore(asking),
      askLeases(asking, metadata),
      each(sources.masters, (master) =>
        askProcess(asking, master.url, (attempt) =>
          masterReport(master.url, timedGet(attempt, master), sources.clock, isStoreUp),
        ),
      ),
      askNodes({...asking, knownSpaces}, metadata),
      // The answer tells whether a server without a lease has ended, does not respond, or runs without reaching etcd.
      askEachNode(asking, lastAddresses(metadata)),
      askRouters(asking, metadata),
      askCertificates(asking, metadata),
      Promise.all((sources.disks ?? []).map((read) => read())),
    ])
  asking.signal.throwIfAborted()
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
  return clusterSnapshot(isStoreUp ? facts : withAnswers(facts))
}

/** Returns the answer, or the reason why there is none. Only an interrupt is thrown. */
async function answer<T>(asking: Asking, source: Source, ask: (signal: AbortSignal) => Promise<T>): Promise<Answer<T>> {
  const given = await settled(within(ask, asking, asking), source)
  if (!given.answered) asking.signal.throwIfAborted()
  return given
}

function timedGet(asking: Asking, master: MasterSource) {
  return (path: string) => within((signal) => master.get(path, signal), asking, asking)
}

/**
 * Asks a master, router or server, and retries once if its port is open but it does not answer. `isTaken` tells whether
 * another program has that port. The default suits HTTP: a frozen master or router accepts a request and is silent, so
 * what hangs up or answers something else is another program.
 */
async function askProcess<T>(
  asking: Asking,
  address: string,
  ask: (attempt: Asking) => Promise<Answer<T>>,
  isTaken = async ({reason}: NoAnswer) => reason === 'unreachable',
): Promise<Answer<T>> {
  const askOnce = async (attempt: Asking): Promise<Answer<T>> => {
    const given = await withPorts(asking, await ask(attempt), [address])
    if (given.answered || !isThere(given.noAnswer) || !(await isTaken(given.noAnswer))) return given
    return {...given, noAnswer: {...given.noAnswer, reason: 'unreachable', isTaken: true}}
  }
  const first = await askOnce(asking)
  if (first.answered) return first
  const {noAnswer, source} = first
  // A healthy process with other TLS settings hangs up, as another program would.
  const isRefused = noAnswer.isTaken || (isThere(noAnswer) && noAnswer.detail.includes('certificate'))
  if (isRefused && (await asking.speaksTls?.(address))) return withTlsMismatch(noAnswer, source)
  const retryMs = isThere(noAnswer) ? (asking.patienceMs?.() ?? 0) : 0
  if (retryMs <= 0) return first
  // A partition server with TLS waits in silence for a handshake, as a frozen one would.
  const isPlain = source.from === 'node' && asking.certificates === undefined
  const [second, lacksTls] = await Promise.all([
    askOnce({...asking, nodeTimeoutMs: retryMs}),
    isPlain && asking.speaksTls?.(address),
  ])
  if (second.answered || !isThere(second.noAnswer)) return second
  if (lacksTls) return withTlsMismatch(noAnswer, source)
  return {...second, noAnswer: {...second.noAnswer, wasAskedAgain: true}}
}

/** Adds the states of the ports, which tell a busy or frozen process from a machine that is down. */
async function withPorts<T>({portState}: Asking, given: Answer<T>, addresses: readonly string[]): Promise<Answer<T>> {
  if (given.answered || !isNotResponding(given.noAnswer) || portState === undefined) return given
  const probed = await Promise.all(addresses.map(async (address) => [address, await portState(address)] as const))
  return {...given, noAnswer: {...given.noAnswer, ports: Object.fromEntries(probed)}}
}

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

async function readMetadata(asking: Asking): Promise<Metadata> {
  const {metadata: source, metadataTimeoutMs: timeoutMs, signal} = asking
  const {keys, place, rememberedAtMs} = source
  const at = {keys, place, revision: 0, ...(rememberedAtMs === undefined ? {} : {rememberedAtMs})}
  const reader = new MetadataReader(at)
  const records = source.scan(keys.all)[Symbol.asyncIterator]()
  const first = () => records.next()
  let next = timeoutMs === undefined ? await first() : await within(first, asking, {signal, nodeTimeoutMs: timeoutMs})
  for (; next.done !== true; next = await records.next()) {
    signal.throwIfAborted()
    reader.add(next.value)
  }
  return {...reader.metadata, revision: source.revision}
}

async function askStore(asking: Asking): Promise<Answer<MetaStatus>> {
  const source: Source = {from: 'store', question: 'status'}
  const {store, storeEndpoints = [], nodeTimeoutMs: timeoutMs} = asking
  if (store === null) return unanswered('notAsked', asking.metadata.place, source)
  const given = await answer(asking, source, async (signal): Promise<MetaStatus> => {
    const call = {signal, timeoutMs}
    const asked = asking.metadata.rememberedAtMs === undefined ? asking.protection : undefined
    const [told, protection] = await Promise.all([store.status(call), asked?.(call).catch(() => ({}))])
    const status = {...told, ...protection}
    if (status.backend !== 'etcd' || status.quotaBytes !== undefined) return status
    const quotaBytes = await asking.quotaBytes?.(status.endpoint, signal).catch(() => null)
    return quotaBytes == null ? status : {...status, quotaBytes}
  })
  return withPorts(asking, given, storeEndpoints)
}

async function askLeases(asking: Asking, {servers, routers, locks}: Metadata): Promise<SnapshotFacts['leases']> {
  const source: Source = {from: 'store', question: 'leases'}
  const {store, nodeTimeoutMs: timeoutMs} = asking
  if (store === null) return unanswered('notAsked', asking.metadata.place, source)
  const leases = new Set([...servers.values(), ...routers.values(), ...locks].flatMap(({lease}) => lease ?? []))
  const asked = await each([...leases], async (lease) => {
    return [lease, await answer(asking, source, (signal) => store.leaseTimeToLive(lease, {signal, timeoutMs}))] as const
  })
  const left = new Map<LeaseId, number | null>()
  for (const [lease, given] of asked) {
    if (!given.answered) return given
    left.set(lease, given.value)
  }
  return answered(left, source)
}

async function askNodes(asking: Asking, metadata: Metadata): Promise<{nodes: NodeAnswers; isSignkeyRefused: boolean}> {
  const nodes = await askEachNode(asking, liveAddresses(metadata))
  // Vearch's servers never answer this protocol, so their silence does not mean that they are frozen.
  for (const [id, given] of nodes) {
    if (!given.answered && isThere(given.noAnswer) && isVearchBuild(metadata.servers.get(id)?.value.version))
      nodes.set(id, unanswered('notAsked', 'no master reports on them, perhaps because one is frozen', given.source))
  }
  if (nodes.size === 0 || hasNodeReports({nodes})) return {nodes, isSignkeyRefused: false}
  const isSignkeyRefused = [...nodes.values()].some(refusesSignkey)
  const slow = {...asking, nodeTimeoutMs: asking.nodeTimeoutMs * masterTimeoutFactor}
  for (const master of asking.masters) {
    const reports = await serversOfMaster(master.url, timedGet(slow, master), metadata.keys.cluster)
    if (reports === null) continue
    for (const [id, report] of reports) if (nodes.has(id) && !isImpostor(nodes.get(id))) nodes.set(id, report)
    return {nodes, isSignkeyRefused}
  }
  // A single server that refuses the signkey has a wrong one. If all that respond refuse it, and the masters too, this
  // client has the wrong one, which says nothing about the servers.
  for (const [id, given] of nodes) {
    if (refusesSignkey(given)) nodes.set(id, unanswered('notAsked', otherSignkey, given.source))
  }
  return {nodes, isSignkeyRefused}
}

function refusesSignkey(given: Answer<NodeReport>): boolean {
  return !given.answered && given.noAnswer.reason === 'refused' && given.noAnswer.detail.includes('different signkey')
}

async function askEachNode(asking: Asking, addresses: readonly [NodeId, ServerAddress][]): Promise<NodeAnswers> {
  return new Map(await each(addresses, async ([node, server]) => [node, await askNode(asking, node, server)] as const))
}

function liveAddresses({servers}: Metadata): [NodeId, ServerAddress][] {
  return [...servers].map(([node, {value}]) => [node, value])
}

/** Of the servers that should hold replicas and have no lease. Until a master notices, only the record of their start tells. */
function lastAddresses(metadata: Metadata): [NodeId, ServerAddress][] {
  const {servers, failServers, startedServers, formerServers = [], partitions} = metadata
  const recorded = [...failServers].map(([node, {value}]): [NodeId, ServerAddress] => [node, value.server])
  const listed = new Set([...partitions.values()].flatMap(({value}) => value.replicas ?? []))
  const started = [...listed].flatMap((node): [NodeId, ServerAddress][] => {
    const record = startedServers.get(node)?.value
    return record === undefined || failServers.has(node) ? [] : [[node, record]]
  })
  return [...recorded, ...started, ...formerServers].filter(([node, {ip}]) => !servers.has(node) && ip !== '')
}

async function askRouters(asking: Asking, metadata: Metadata): Promise<SnapshotFacts['routers']> {
  const {router = null} = asking
  const asked = await each([...knownRouters(metadata)], async ([name, address]) => {
    const source: Source = {from: 'router', router: address, question: 'GET /'}
    if (router === null) return [name, unanswered('notAsked', 'not available in this mode', source)] as const
    const ask = (attempt: Asking) => answer(attempt, source, (signal) => router(address, signal))
    const given = await askProcess(asking, address, ask)
    const isOther = given.answered && !['', metadata.keys.cluster].includes(given.value.cluster)
    return [name, isOther ? unanswered('impostor', `router of cluster ${given.value.cluster}`, source) : given] as const
  })
  return new Map(asked)
}

async function askCertificates(asking: Asking, metadata: Metadata): Promise<PresentedCertificate[] | null> {
  const {certificates: reader, masters, isAsked = () => true} = asking
  if (reader === undefined) return null
  const question = 'TLS handshake'
  const servers = [...liveAddresses(metadata), ...lastAddresses(metadata)]
  const listeners: [string, PresentedCertificate['source']][] = servers
    .filter(([node]) => isAsked(node))
    .map(([node, {ip, rpc_port}]) => [authorityOf(ip, rpc_port), {from: 'node', node, question}])
  if (reader.hasHttps) {
    for (const {url} of masters) listeners.push([url, {from: 'master', master: url, question}])
    for (const router of knownRouters(metadata).values()) listeners.push([router, {from: 'router', router, question}])
  }
  const asked = await each(listeners, async ([address, source]) => {
    const given = await answer(asking, source, (signal) => reader.read(address, signal))
    return given.answered && given.value !== null ? [{...given.value, source}] : []
  })
  return asked.flat()
}

function isImpostor(given: Answer<NodeReport> | undefined): boolean {
  return given?.answered === false && given.noAnswer.reason === 'impostor'
}

async function askNode(asking: Asking, node: NodeId, server: ServerAddress): Promise<Answer<NodeReport>> {
  const {ip: host, rpc_port: port} = server
  const {nodes, knownSpaces, isAsked = () => true} = asking
  if (nodes === null || !isAsked(node))
    return unanswered('notAsked', 'not available in this mode', {from: 'node', node, question: 'partitionInfo'})
  const source: Source = {from: 'node', node, question: `partitionInfo at ${host}:${port}`}
  const place = {node, host, port}
  const report = async (call: {timeoutMs: number; signal: AbortSignal}): Promise<NodeReport> => {
    const [{nodeId, cluster, aheadMs}, {unopened = [], ...replicas}, stats] = await Promise.all([
      nodes.call(place, 'ping', {}, call).then((pong) => ({...pong, aheadMs: aheadOf(pong, asking.clock)})),
      nodes.call(
        place,
        'partitionInfo',
        {partitionIds: [], detail: true, withSymptoms: true, ...(knownSpaces && {knownSpaces})},
        call,
      ),
      nodes.call(place, 'stats', {}, call).catch(() => null),
    ])
    return {identity: {node: nodeId, cluster}, ...replicas, stats, aheadMs, unopened}
  }
  const ask = (attempt: Asking) =>
    answer(attempt, source, (signal) => report({timeoutMs: attempt.nodeTimeoutMs, signal}))
  // A server that runs listens at its ports for raft too, where the operating system accepts connections however frozen it is.
  const isTaken = async () => (await raftPorts(asking, server)).includes('closed')
  const briefly = {
    ...asking,
    nodeTimeoutMs: vearchTimeoutMs,
    patienceMs: () => Math.min(vearchTimeoutMs, asking.patienceMs?.() ?? 0),
  }
  const address = authorityOf(host, port)
  const given = await askProcess(isVearchBuild(server.version) ? briefly : asking, address, ask, isTaken)
  if (!given.answered) {
    const {noAnswer} = given
    return (await isStarting(asking, server, noAnswer)) ? {...given, noAnswer: {...noAnswer, isStarting: true}} : given
  }
  const {identity} = given.value
  if (identity === null || (identity.node === node && identity.cluster === asking.metadata.keys.cluster)) return given
  return unanswered('impostor', `node ${identity.node} of cluster ${identity.cluster}`, source)
}

/** While a server opens its partitions, it listens at its ports for raft, and not yet at the one for RPC. */
async function isStarting(asking: Asking, server: ServerAddress, {ports = {}}: NoAnswer): Promise<boolean> {
  if (!Object.values(ports).includes('closed')) return false
  const states = await raftPorts(asking, server)
  return states.length > 0 && states.every((state) => state === 'open')
}

async function raftPorts({portState}: Asking, server: ServerAddress): Promise<PortState[]> {
  const {ip, raft_heartbeat_port: heartbeat = 0, raft_replicate_port: replicate = 0} = server
  const ports = [heartbeat, replicate].filter((port) => port !== 0)
  return portState === undefined ? [] : Promise.all(ports.map((port) => portState(authorityOf(ip, port))))
}

function aheadOf({clockMs}: {readonly clockMs?: number}, clock: Pick<Clock, 'wallMs'>): number | null {
  return clockMs === undefined ? null : clockMs - clock.wallMs()
}
