/** The requests of a routine to masters and routers, from the operator's host. */
import {parseJson} from '../../../src/entity/json.js'
import type {Clock} from '../../../src/env/clock.js'
import {type Cluster, ports} from '../cluster.js'
import type {HttpClient} from '../http-client.js'
import type {HttpRequest} from '../http-handler.js'
import type {PlaceName} from '../plan.js'
import type {Prng} from '../prng.js'
import {within} from './routine.js'

/** Status and code are null if no answer came. */
export interface Answer<Data> {
  readonly status: number | null
  readonly code: number | null
  readonly msg?: string
  readonly data?: Data
}

/** For example `GET /dbs`. */
type Line = `${HttpRequest['method']} /${string}`

const timeoutMs = 5_000
const insistMs = 60_000

export class Api {
  readonly #http: HttpClient
  readonly #clock: Clock

  constructor(
    private readonly cluster: Cluster,
    private readonly random: Prng,
  ) {
    ;({http: this.#http, clock: this.#clock} = cluster.operatorParts())
  }

  all(role: keyof typeof ports): PlaceName[] {
    return [...this.cluster.supervisors.keys()].filter((place) => place.startsWith(role))
  }

  any(role: keyof typeof ports): PlaceName {
    return this.random.pick(this.all(role))
  }

  /** Never rejects. A request without `authorization` is not checked. */
  async send<Data>(place: PlaceName, line: Line, body?: object, authorization?: string): Promise<Answer<Data>> {
    const [method, path] = line.split(' ') as [HttpRequest['method'], string]
    const port = place.startsWith('master') ? ports.master : ports.router
    const url = `http://${this.cluster.supervisor(place).host.ip}:${port}${path}?timeout=${timeoutMs}`
    const text = body === undefined ? '' : JSON.stringify(body)
    try {
      const reply = await this.#http.request(url, {method, body: text, authorization, timeoutMs: timeoutMs + 500})
      return {status: reply.status, ...(parseJson(reply.body) as Omit<Answer<Data>, 'status'>)}
    } catch {
      return {status: null, code: null}
    }
  }

  /** Repeats a request to a cluster without faults. Throws if it does not succeed, or fail with one of `doneCodes`. */
  async insist<Data>(role: keyof typeof ports, line: Line, body?: object, doneCodes: readonly number[] = []) {
    let answer: Answer<Data> | undefined
    const isDone = await within(this.#clock, insistMs, async () => {
      answer = await this.send<Data>(this.any(role), line, body)
      return answer.code === 0 || doneCodes.some((code) => code === answer?.code)
    })
    if (!isDone) throw new Error(`${line} keeps failing: ${answer?.msg}`)
    return answer?.data as Data
  }
}
