/**
 * What a router's web page gets from its process: the files of the page, and the overview of the cluster.
 *
 * All visitors of a router share one overview. It is taken only while somebody looks, in small steps, and the more work it
 * is, the more seldom: it never takes more than a tenth of the processor's time.
 */

import {createHash} from 'node:crypto'
import {join} from 'node:path'
import {chinese} from '../../../chinese/catalogue.js'
import type {LoadedConfig} from '../../../config/loaded.js'
import type {Account, Scope} from '../../../entity/account.js'
import {stringifyJson} from '../../../entity/json.js'
import {nextTurn} from '../../../env/clock.js'
import type {Console, ConsoleFile} from '../../../http/routes/console.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {type NodeSources, snapshotInNode} from '../../snapshot/node-snapshot.js'
import {confinedSteps, overviewSteps} from './cluster-overview.js'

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
    private readonly parts: NodeSources,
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
    // After a failure the old overview is no longer shown, so whoever asks next gets the error.
    this.#taking.catch(() => {
      this.#taken = null
    })
    return Promise.resolve(taken)
  }

  async #take(language: Language): Promise<Taken> {
    const snapshot = await snapshotInNode(this.parts, this.loaded)
    const {text, workMs} = await this.#draw(snapshot, language)
    const freshUntilMs = this.parts.env.clock.nowMs() + Math.max(freshMsMin, workMs * restFactor)
    this.#taken = {snapshot, freshUntilMs, usableUntilMs: freshUntilMs + usableMs, texts: new Map([[language, text]])}
    return this.#taken
  }

  /** Lets other work go on between the steps. */
  async #draw(snapshot: ClusterSnapshot, language: Language, scope?: Scope | null) {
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
}
