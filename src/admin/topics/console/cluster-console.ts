/**
 * What a router's web page gets from its process: the files of the page, and the overview of the cluster.
 *
 * All visitors of a router share one overview. It is taken only while somebody looks, in small steps, and the more work it
 * is, the more seldom: it never takes more than a tenth of the processor's time.
 */

import {createHash} from 'node:crypto'
import {join} from 'node:path'
import {chinese} from '../../../chinese/catalogue.js'
import type {Config} from '../../../config/config.js'
import type {LoadedConfig} from '../../../config/loaded.js'
import type {Account, Scope} from '../../../entity/account.js'
import {basicAuth} from '../../../entity/basic-auth.js'
import {isObject, stringifyJson} from '../../../entity/json.js'
import {nextTurn} from '../../../env/clock.js'
import type {Env} from '../../../env/env.js'
import type {NodeRequest} from '../../../env/net/node-request.js'
import {CodedError} from '../../../errors/coded-error.js'
import {errorNameOf} from '../../../errors/codes.js'
import type {Console, ConsoleFile} from '../../../http/routes/console.js'
import type {Keys} from '../../../meta/keys.js'
import type {MetaStore} from '../../../meta/store.js'
import {authorityOf} from '../../../node/etcd-spec.js'
import {httpSend} from '../../../router/http-send.js'
import type {PsCaller} from '../../../rpc/ps-api.js'
import {jsonOrNull} from '../../session/loose-json.js'
import {answered} from '../../snapshot/answer.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {collect} from '../../snapshot/collect.js'
import {metadataSource} from '../../snapshot/metadata-source.js'
import {routerReportIn} from '../../snapshot/reports.js'
import {confinedSteps, overviewSteps} from './cluster-overview.js'

export interface ConsoleParts {
  readonly config: Config
  readonly env: Env
  readonly store: MetaStore
  readonly keys: Keys
  readonly rpc: PsCaller
  /** As the nodes of the cluster call each other. */
  readonly request: NodeRequest
}

const nodeTimeoutMs = 3_000
const metadataTimeoutMs = 2_000
/** An overview is shown at least this long. */
const freshMsMin = 1_000
const restFactor = 9
/** An overview that is not older is shown at once, while the next one is taken. */
const usableMs = 10_000

const contentTypes: Readonly<Record<string, string>> = {
  html: 'text/html; charset=utf-8',
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
  svg: 'image/svg+xml',
}

interface Taken {
  readonly snapshot: ClusterSnapshot
  readonly freshUntilMs: number
  readonly usableUntilMs: number
  /** By language and, for confined roles, their places. */
  readonly texts: Map<string, string>
}

type Language = 'en' | 'zh'

export class ClusterConsole implements Console {
  readonly #files = new Map<string, ConsoleFile>()
  #taken: Taken | null = null
  #taking: Promise<Taken> | null = null

  constructor(
    private readonly parts: ConsoleParts,
    /** The folder with the built page. */
    private readonly directory: string,
    /** The configuration file of this process; null without one. */
    private readonly loaded: LoadedConfig | null,
  ) {}

  async file(name: string): Promise<ConsoleFile | null> {
    const known = this.#files.get(name)
    const contentType = contentTypes[/^[\w-]+\.(\w+)$/.exec(name)?.[1] ?? '']
    if (known !== undefined || contentType === undefined) return known ?? null
    const bytes = await this.parts.env.disk.readFile(join(this.directory, name))
    if (bytes === null) return null
    const tag = `"${createHash('sha256').update(bytes).digest('base64url').slice(0, 16)}"`
    const file = {contentType, bytes, tag}
    this.#files.set(name, file)
    return file
  }

  async overview(language: Language, account?: Account | null): Promise<string> {
    const {snapshot, texts} = await this.#fresh(language)
    const key = account?.scope ? JSON.stringify([language, account.role.confined_to]) : language
    const text = texts.get(key) ?? (await this.#draw(snapshot, language, account?.scope)).text
    texts.set(key, text)
    return text
  }

  #fresh(language: Language): Promise<Taken> {
    const nowMs = this.parts.env.clock.nowMs()
    const taken = this.#taken
    if (taken !== null && nowMs < taken.freshUntilMs) return Promise.resolve(taken)
    this.#taking ??= this.#take(language).finally(() => {
      this.#taking = null
    })
    if (taken === null || nowMs >= taken.usableUntilMs) return this.#taking
    // Whoever asks when the old overview is no longer usable gets the error.
    this.#taking.catch(() => {})
    return Promise.resolve(taken)
  }

  async #take(language: Language): Promise<Taken> {
    const snapshot = await this.#collect()
    const {text, workMs} = await this.#draw(snapshot, language)
    const freshUntilMs = this.parts.env.clock.nowMs() + Math.max(freshMsMin, workMs * restFactor)
    this.#taken = {snapshot, freshUntilMs, usableUntilMs: freshUntilMs + usableMs, texts: new Map([[language, text]])}
    return this.#taken
  }

  /** Lets other work go on between the steps. */
  async #draw(
    snapshot: ClusterSnapshot,
    language: Language,
    scope?: Scope | null,
  ): Promise<{text: string; workMs: number}> {
    const {clock} = this.parts.env
    const catalogue = language === 'zh' ? chinese : {}
    const steps = scope ? confinedSteps(snapshot, catalogue, scope) : overviewSteps(snapshot, catalogue)
    let workMs = 0
    for (;;) {
      const beganAtMs = clock.nowMs()
      const step = steps.next()
      const text = step.done === true ? stringifyJson(step.value) : null
      workMs += clock.nowMs() - beganAtMs
      if (text !== null) return {text, workMs}
      await nextTurn(clock)
    }
  }

  async #collect(): Promise<ClusterSnapshot> {
    const {config, env, store, keys, rpc, request} = this.parts
    const send = httpSend(request)
    // Like the calls between nodes, these have the cluster's own key.
    const authorization = basicAuth('root', config.global.signkey)
    const get = async (url: string, signal: AbortSignal) => {
      const call = {method: 'GET', headers: {authorization}, body: null, timeoutMs: nodeTimeoutMs, signal} as const
      const answer = await send(url, call).catch((thrown: Error) => {
        // With any other code it would count as a process that works and refuses the question.
        throw new CodedError('SERVICE_UNAVAILABLE', thrown.message || thrown.name, {cause: thrown})
      })
      return dataOf(answer)
    }
    const scheme = config.tls?.http === true ? 'https' : 'http'
    return collect(
      {
        metadata: metadataSource(store, keys, 'etcd'),
        metadataTimeoutMs,
        store,
        masters: config.masters.map(({address, api_port}) => {
          const url = `${scheme}://${authorityOf(address, api_port)}`
          return {url, get: async (path, signal) => ({data: await get(`${url}${path}`, signal)})}
        }),
        nodes: rpc,
        router: async (address, signal) => routerReportIn(await get(`${scheme}://${address}/`, signal)),
        ...(this.loaded === null
          ? {}
          : {config: answered(this.loaded, {from: 'config', path: this.loaded.path, line: null})}),
        clock: env.clock,
      },
      {signal: new AbortController().signal, nodeTimeoutMs},
    )
  }
}

function dataOf({body, status}: {readonly body: Uint8Array; readonly status: number}): unknown {
  const envelope = jsonOrNull(body)
  if (!isObject(envelope) || typeof envelope.code !== 'number')
    throw new CodedError('SERVICE_UNAVAILABLE', `status ${status}, from another program`)
  if (envelope.code === 0) return envelope.data
  throw new CodedError(errorNameOf(envelope.code), typeof envelope.msg === 'string' ? envelope.msg : `status ${status}`)
}
