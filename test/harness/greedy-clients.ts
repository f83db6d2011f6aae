/**
 * Clients whose requests are as large as the limits allow, or larger, and a polite one beside them, which asks for one
 * document every 50 ms.
 */
import {Agent, request} from 'node:http'
import {setTimeout as delay} from 'node:timers/promises'
import {limits} from '../../src/entity/limits.js'
import {SeededRandom, testSeed} from './random.js'

export interface GreedyTarget {
  readonly url: string
  readonly db_name: string
  readonly space_name: string
  /** Of the vector field `v`. The field `n` is an integer with an index. */
  readonly dimension: number
}

interface GreedyRequest {
  readonly path: string
  readonly body: Buffer
  /** The client closes the connection after this time. */
  readonly patienceMs?: number
}

const askEveryMs = 50

/** Each kind of request by its name. They are made once, so that the process of the clients has time to measure. */
function kindsOf({db_name, space_name, dimension}: GreedyTarget): Readonly<Record<string, GreedyRequest>> {
  const of = (path: string, body: object, more: object = {}) => ({
    path: `/document/${path}?timeout=30000`,
    body: Buffer.from(JSON.stringify({db_name, space_name, ...body})),
    ...more,
  })
  const random = new SeededRandom(testSeed())
  const vectors = (count: number) => [{field: 'v', feature: random.vector(count * dimension)}]
  const documents = (count: number) =>
    Array.from({length: count}, (_, n) => ({_id: `greedy${n}`, n, v: Array.from({length: dimension}, () => 0.5)}))
  const conditions = (count: number) => Array.from({length: count}, (_, n) => ({field: 'n', operator: '>', value: -n}))
  return {
    'a filter beyond the limit': of('query', {filters: {operator: 'AND', conditions: conditions(20_000)}}),
    'a large filter': of('query', {limit: 10, filters: {operator: 'AND', conditions: conditions(100)}}),
    'many vectors, abandoned': of('search', {limit: 1_000, vectors: vectors(1_000)}, {patienceMs: 300}),
    'the most vectors, abandoned': of('search', {limit: 10, vectors: vectors(limits.queries.max)}, {patienceMs: 3_000}),
    'a deep page': of('search', {limit: 10, offset: 10_000, vectors: vectors(1)}),
    'nested lists': {path: '/document/upsert', body: Buffer.alloc(5_000_000, '[')},
    'many small documents': of('upsert', {documents: documents(20_000)}),
    'many documents, one of them invalid': of('upsert', {documents: [...documents(40_000), {n: 'x'}]}),
    'a large page of a scroll': of('scroll', {limit: limits.page.max, vector_value: true}),
    'a body that is no JSON': {path: '/document/search', body: Buffer.from('{"a":'.padEnd(8_000_000, '"b'))},
  }
}

export class GreedyClients {
  /** How often each kind of request had each answer. */
  readonly answers = new Map<string, number>()
  #isOver = false
  #clients: Promise<unknown> = Promise.resolve()

  constructor(private readonly target: GreedyTarget) {}

  /** Starts one client for each kind of request. */
  start(): void {
    const kinds = Object.entries(kindsOf(this.target))
    this.#clients = Promise.all(kinds.map(([kind, request]) => this.#repeat(kind, request)))
  }

  async stop(): Promise<void> {
    this.#isOver = true
    await this.#clients
  }

  async #repeat(kind: string, {path, body, patienceMs}: GreedyRequest): Promise<void> {
    while (!this.#isOver) {
      const answer = await send(`${this.target.url}${path}`, body, patienceMs)
      const key = `${kind}: ${answer.status} ${/"code":(\d+)/.exec(answer.text)?.[1] ?? ''}`
      this.answers.set(key, (this.answers.get(key) ?? 0) + 1)
    }
  }
}

export class PoliteClient {
  readonly waitedMs: number[] = []
  /** Answers without the document. */
  readonly wrong: string[] = []
  /** Without a timeout, it would keep an idle connection until the router closes it, and might send a request just then. */
  readonly #agent = new Agent({keepAlive: true, timeout: 60_000})

  /** `id` is that of a document that stays as it is. */
  constructor(
    private readonly target: GreedyTarget,
    private readonly id: string,
  ) {}

  /** Asks for a while, and returns when every question has its answer. */
  async askFor(ms: number): Promise<void> {
    const endMs = performance.now() + ms
    await this.askWhile(() => performance.now() < endMs)
  }

  async askWhile(goesOn: () => boolean): Promise<void> {
    const {url, db_name, space_name} = this.target
    const body = JSON.stringify({db_name, space_name, document_ids: [this.id]})
    const open: Promise<void>[] = []
    for (; goesOn(); await delay(askEveryMs)) {
      const startMs = performance.now()
      const answer = send(`${url}/document/query?timeout=60000`, body, undefined, this.#agent)
      open.push(
        answer.then(({text}) => {
          this.waitedMs.push(performance.now() - startMs)
          if (!text.includes('"total":1')) this.wrong.push(text.slice(0, 300))
        }),
      )
    }
    await Promise.all(open)
    this.#agent.destroy()
  }

  /** The time within which this share of the questions was answered. */
  quantileMs(share: number): number {
    const sorted = this.waitedMs.toSorted((a, b) => a - b)
    return sorted[Math.floor((sorted.length - 1) * share)] ?? 0
  }
}

/**
 * The status is 0, and the text the error, if there is no answer. Of a long text it returns the beginning. A refusal may
 * come before the body is sent; `closed` resolves after both.
 */
export function send(
  url: string,
  body: string | Buffer,
  patienceMs?: number,
  agent?: Agent,
): Promise<{status: number; text: string; closed: Promise<unknown>}> {
  return new Promise((resolve) => {
    const end = (status: number, text: string) => resolve({status, text, closed})
    const sent = request(url, {method: 'POST', ...(agent === undefined ? {} : {agent})}, (response) => {
      let text = ''
      response.setEncoding('utf8')
      response.on('data', (some: string) => {
        if (text.length < 1_000) text += some
      })
      response.on('end', () => end(response.statusCode ?? 0, text))
      response.on('error', ({message}) => end(0, message))
    })
    const closed = new Promise((resolve) => sent.on('close', resolve))
    sent.on('error', ({message}) => end(0, message))
    if (patienceMs !== undefined) {
      const timer = setTimeout(() => sent.destroy(new Error('abandoned')), patienceMs)
      sent.on('close', () => clearTimeout(timer))
    }
    sent.end(body)
  })
}
