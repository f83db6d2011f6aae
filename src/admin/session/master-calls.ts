/**
 * Requests to the masters' API, of this program or of a real Vearch. Masters are tried in the order of the target until
 * one answers.
 *
 * A request that changes something goes to the next master only if it certainly reached none before. A frozen master still
 * accepts connections, so a request is preceded by a probe if there are other masters.
 */

import {basicAuth} from '../../entity/basic-auth.js'
import {stringifyJson} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import {CodedError, configError, networkReason} from '../../errors/coded-error.js'
import {errorCodes, errorNameOf, etcdUnreachable} from '../../errors/codes.js'
import {neverSent} from '../../errors/never-sent.js'
import {isPassing} from '../../errors/passing-errors.js'
import type {Credentials} from '../../http/auth.js'
import {etcdRefusal, isStoreFull} from '../../meta/etcd-refusal.js'
import {type HttpCall, type HttpReply, type HttpTls, httpCall} from './http-call.js'
import {objectOrNull} from './loose-json.js'

export interface MasterReply {
  /** The URL of the master that answered. */
  readonly master: string
  readonly data: unknown
  /** The master's clock when it answered, in milliseconds; null if it does not tell. */
  readonly clockMs: number | null
}

export interface MasterCallsOptions extends Credentials {
  /** URLs without a path. */
  readonly masters: readonly string[]
  readonly tls: HttpTls | null
  readonly signal: AbortSignal
  /** The kind of server at these URLs. Routers use the same envelope as masters. */
  readonly kind?: 'master' | 'router'
  /**
   * The time that the command has left, which the master may use. By default, or if this is null, the master gives up after
   * its own timeout, which is 10 s.
   */
  readonly leftMs?: () => number | null
  onAsk?(question: string): void
}

/** The timeout of the probe for one master. The first master that answers in time is asked first. */
const probeMs = 1_000
/** A frozen router is noticed in twice this time, well before an import gives up. */
export const probeEveryMs = 15_000
const documentReads = /^\/document\/(?:search|query|scroll|count)$/

export class MasterCalls {
  /** The master that answered the last probe, or the router that answered last. */
  #responsive: string | null = null

  constructor(private readonly options: MasterCallsOptions) {}

  get(path: string): Promise<MasterReply> {
    return this.call('GET', path)
  }

  /**
   * `until` aborts the wait for the answer. Errors: the master's own refusal by its code; SERVICE_UNAVAILABLE, with the
   * failure of each master, and with outcome `unknown` if one of them may have acted.
   */
  async call(method: HttpCall['method'], path: string, body?: unknown, until?: AbortSignal): Promise<MasterReply> {
    const {masters, user, password, tls, onAsk, kind = 'master'} = this.options
    const headers = {authorization: basicAuth(user, password), 'content-type': 'application/json'}
    const signal = until === undefined ? this.options.signal : AbortSignal.any([this.options.signal, until])
    const isChange = method !== 'GET' && kind === 'master'
    const failures: string[] = []
    let mayHaveActed = false
    let refusal: CodedError | null = null
    const probing = kind === 'router' && {probeEveryMs}
    const isRead = method === 'GET' || documentReads.test(path)
    if (masters.length > 1 && (kind === 'master' || this.#responsive === null)) await this.#probe(signal)
    for (const master of this.#inOrder()) {
      onAsk?.(`${method} ${master}${path}`)
      const text = body === undefined ? null : stringifyJson(body)
      try {
        const url = `${master}${this.#withTimeout(path)}`
        const reply = await httpCall(url, {method, headers, body: text, tls, signal, ...probing})
        const envelope = envelopeIn(reply)
        if (envelope?.code === 0 && kind === 'router') this.#responsive = master
        if (envelope !== null) return {master, data: dataOf(reply.status, envelope, isChange), clockMs: reply.clockMs}
        failures.push(
          `${master}: status ${reply.status}, ${reply.status === 503 ? 'it may be stopping' : `not a ${kind}`}`,
        )
      } catch (thrown) {
        // A router may fail only because it is cut off from the servers.
        if (thrown instanceof CodedError && !(kind === 'router' && isRead && isPassing(thrown))) throw thrown
        if (thrown instanceof CodedError) refusal = thrown
        signal.throwIfAborted()
        failures.push(`${master}: ${networkReason(thrown)}`)
        mayHaveActed = !isRead && !neverSent.includes((thrown as NodeJS.ErrnoException).code ?? '')
        if (mayHaveActed) break
      }
    }
    if (refusal !== null) throw refusal
    const detail = sentence`no ${kind} responded to ${method} ${path}: ${failures.join('; ')}`
    const hint =
      mayHaveActed && kind === 'master'
        ? sentence`the change may have been made, or may go on when a master runs again: look at its object before you repeat it`
        : sentence`check that they are running with vearchctl context test, or choose others with --${kind}`
    throw new CodedError('SERVICE_UNAVAILABLE', detail, {outcome: mayHaveActed ? 'unknown' : 'rejected', hint})
  }

  /** The probe has no account, and any reply will do, except that of a master which says that it is cut off. */
  async #probe(signal: AbortSignal): Promise<void> {
    const probe = {method: 'GET', headers: {}, body: null, tls: this.options.tls, signal, silenceMs: probeMs} as const
    for (const master of this.#inOrder()) {
      const reply = await httpCall(`${master}/?probe`, probe).catch(() => null)
      if (reply === null) continue
      this.#responsive = master
      if (Object(envelopeIn(reply)?.data).cut_off !== true) return
    }
  }

  #inOrder(): readonly string[] {
    return this.options.masters.toSorted((a, b) => Number(b === this.#responsive) - Number(a === this.#responsive))
  }

  /** A path that has a timeout keeps it. */
  #withTimeout(path: string): string {
    const leftMs = this.options.leftMs?.() ?? null
    if (leftMs === null || /[?&]timeout=/.test(path)) return path
    return `${path}${path.includes('?') ? '&' : '?'}timeout=${Math.max(1, Math.ceil(leftMs))}`
  }
}

interface Envelope {
  readonly code: number
  readonly data: unknown
  readonly detail: string
  /** Whether the server says that the request may have had an effect in spite of its error. */
  readonly isUncertain: boolean
}

/** Null if the reply is not that of a master or a router. */
export function envelopeIn({status, body}: HttpReply): Envelope | null {
  const {code: sent, data, msg, outcome, refused} = objectOrNull(body) ?? {}
  if (typeof sent !== 'number') return null
  const code = refused === true ? errorCodes.GUARD_FAILED.code : sent
  return {code, data, detail: typeof msg === 'string' ? msg : `status ${status}`, isUncertain: outcome === 'unknown'}
}

export function refusedAccount(detail: string): CodedError {
  return new CodedError('AUTHENTICATION_FAILED', detail, {hint: sentence`set the user with --user and --password-file`})
}

/** Vearch does not say so, but after these errors its master has changed a part, or goes on with the change. */
const midwayErrors = ['TIMEOUT', 'CALL_RPCCLIENT_FAILED']

function dataOf(status: number, {code, data, detail, isUncertain}: Envelope, isChange: boolean): unknown {
  if (status === 200 && code === 0) return data
  if (status === 401) throw refusedAccount(detail)
  if (status === 403) throw configError(detail)
  // The answer has only the text of the refusal, and not what to do about it.
  const ofStore = etcdRefusal(detail, undefined)
  if (isStoreFull(ofStore)) throw ofStore
  // The creation of a space reports this with the code of an internal error.
  const name = detail.startsWith('not enough partition servers') ? 'MASTER_PS_NOT_ENOUGH_SELECT' : errorNameOf(code)
  const outcome = isUncertain || (isChange && midwayErrors.includes(name)) ? 'unknown' : 'rejected'
  if (!detail.startsWith(etcdUnreachable)) throw new CodedError(name, detail, {outcome})
  throw new CodedError('META_UNREACHABLE', detail.slice(etcdUnreachable.length), {outcome})
}
