/** An operator who runs `health` and `doctor` again and again, with the real code, and reports what they say to `checkers/diagnosis.ts`. */
import {diagnose} from '../../src/admin/diagnosis/diagnose.js'
import {findingText} from '../../src/admin/diagnosis/finding.js'
import {healthOf} from '../../src/admin/diagnosis/health/health.js'
import {messageText} from '../../src/admin/messages/message.js'
import type {ClusterSnapshot} from '../../src/admin/snapshot/cluster-snapshot.js'
import {collect, type SnapshotSources} from '../../src/admin/snapshot/collect.js'
import {metadataSource} from '../../src/admin/snapshot/metadata-source.js'
import {routerReportIn} from '../../src/admin/snapshot/reports.js'
import type {Config} from '../../src/config/config.js'
import {parseJson} from '../../src/entity/json.js'
import type {Clock} from '../../src/env/clock.js'
import type {Network} from '../../src/env/net/network.js'
import type {Random} from '../../src/env/random.js'
import {CodedError} from '../../src/errors/coded-error.js'
import {Keys} from '../../src/meta/keys.js'
import type {MetaStore} from '../../src/meta/store.js'
import {RpcClient} from '../../src/rpc/client.js'
import type {PsCaller} from '../../src/rpc/ps-api.js'
import type {Cluster} from './cluster.js'
import type {HttpClient} from './http-client.js'
import type {Diagnosed, Observation} from './observation.js'
import type {Prng} from './prng.js'

export interface OperatorParts {
  readonly clock: Clock
  readonly network: Network
  readonly http: HttpClient
  readonly config: Config
  readonly store: MetaStore
}

type Verdict = Pick<Diagnosed, 'word' | 'findings' | 'text'>

const everyMs = 5_000
const nodeTimeoutMs = 2_000
/** A failed server is known after its lease has ended, and failed calls are reported for a while. */
const cleanMs = 60_000
/** They stay after a fault, and are true: the history of faults, where replicas and leaders have ended up, and clocks that jumped. */
const lasting = ['VC122', 'VC127', 'VC157']

export class Operator {
  readonly #parts: OperatorParts
  readonly #snapshot: () => Promise<ClusterSnapshot>
  #isStopped = false

  constructor(
    private readonly cluster: Cluster,
    random: Prng,
    private readonly report: (observation: Observation) => void,
  ) {
    this.#parts = cluster.operatorParts()
    this.#snapshot = snapshotTaker(this.#parts, random)
  }

  /** Resolves after `stop`. */
  async watch(): Promise<void> {
    while (!this.#isStopped) {
      await this.#parts.clock.sleep(everyMs)
      if (!this.#isStopped) this.#report(await this.#diagnose(), false)
    }
  }

  stop(): void {
    this.#isStopped = true
  }

  /** After all faults have ended, asks until nothing is reported any more. */
  async awaitClean(): Promise<void> {
    const {clock} = this.#parts
    const endsAtMs = clock.nowMs() + cleanMs
    let verdict = await this.#diagnose()
    while ((verdict.word !== 'OK' || verdict.findings.length > 0) && clock.nowMs() < endsAtMs) {
      await clock.sleep(1_000)
      verdict = await this.#diagnose()
    }
    this.#report(verdict, true)
  }

  async #diagnose(): Promise<Verdict> {
    try {
      const snapshot = await this.#snapshot()
      const {word, reasons} = healthOf(snapshot)
      const found = diagnose(snapshot, {severity: 'warning'}).findings.filter(({code}) => !lasting.includes(code))
      const lines = found.map((finding) => `${findingText(finding)}: ${messageText(finding.message)}`)
      return {word, findings: found.map(findingText), text: [...reasons.map((one) => messageText(one)), ...lines]}
    } catch (thrown) {
      if (!(thrown instanceof CodedError)) throw thrown
      return {word: null, findings: [], text: [thrown.message]}
    }
  }

  #report(verdict: Verdict, isHealed: boolean): void {
    const {cluster} = this
    const replicas = cluster.groups.flatMap((group) => {
      const members = cluster.members(group)
      return cluster.replicas(group).map(({node}) => {
        return {group, node, applied: members.find((member) => member.node === node)?.partition.appliedIndex ?? null}
      })
    })
    this.report({atMs: this.#parts.clock.nowMs(), kind: 'diagnosis', ...verdict, replicas, isHealed})
  }
}

export function snapshotTaker(
  {clock, network, http, config, store}: OperatorParts,
  random: Random,
): (signal?: AbortSignal) => Promise<ClusterSnapshot> {
  const {name, signkey} = config.global
  const get = async (url: string, signal: AbortSignal) => {
    const {body} = await http.request(url, {method: 'GET', body: '', signal})
    return {data: Object(parseJson(body)).data}
  }
  const sources: Omit<SnapshotSources, 'metadata'> = {
    ...{clock, store, metadataTimeoutMs: nodeTimeoutMs},
    nodes: withoutClocks(new RpcClient({clock, network, random}, {cluster: name, authKey: signkey})),
    masters: config.masters
      .map(({address, api_port}) => `http://${address}:${api_port}`)
      .map((url) => ({url, get: (path, signal) => get(`${url}${path}`, signal)})),
    router: async (address, signal) => routerReportIn((await get(`http://${address}/?ping=true`, signal)).data),
  }
  return (signal = new AbortController().signal) =>
    collect({...sources, metadata: metadataSource(store, new Keys(name))}, {signal, nodeTimeoutMs})
}

/** A wall clock that has jumped stays wrong, and its finding would hide that others are missing. */
function withoutClocks(rpc: PsCaller): PsCaller {
  return {
    call: async (place, method, request, options) => {
      const answer = await rpc.call(place, method, request, options)
      return method === 'ping' ? {...answer, clockMs: undefined} : answer
    },
  }
}
