import {Buffer} from 'node:buffer'
import {createHash} from 'node:crypto'
import {AwsV4Signer} from 'aws4fetch'
import type {S3Storage} from '../entity/backup.js'
import {request} from '../env/net/node-request.js'
import {readToEnd} from '../env/read-to-end.js'
import {BackOff} from '../env/tasks/back-off.js'
import {threadShare} from '../env/tasks/thread-share.js'
import {CodedError, paramError} from '../errors/coded-error.js'
import type {ObjectStore, StoreEnv} from './object-calls.js'
import {
  assertRemoved,
  ForeignAnswer,
  headIn,
  type ObjectFacts,
  objectIn,
  type S3Answer,
  S3Failure,
  storedIn,
} from './s3-answer.js'
import {ownCredentials, type S3Credentials} from './s3-credentials.js'
import {S3Listing} from './s3-listing.js'
import {redirected, type S3Route, s3Route} from './s3-route.js'

interface S3Call {
  readonly method: 'GET' | 'PUT' | 'HEAD' | 'DELETE'
  readonly key: string
  readonly query?: Readonly<Record<string, string>>
  readonly content?: Uint8Array
  readonly headers?: Readonly<Record<string, string>>
}

const checksumsOfNothing = {'x-amz-content-sha256': createHash('sha256').digest('hex')}

const attemptsMax = 6
/** A proxy that restarts gives a foreign answer once; a wrong address gives it always. */
const foreignAttemptsMax = 3
const pauses = {firstMs: 200, mostMs: 5_000}
/** The time until the first byte of an answer, and between two parts of it. */
const silenceMaxMs = 60_000
/** A bucket that has never answered is given up sooner, so that its error comes before the timeout of a command. */
const firstContact = {silenceMaxMs: 25_000, attemptsMax: 2}
const untrustedAdvice = '; set NODE_EXTRA_CA_CERTS to its CA for commands, masters and partition servers'
const silenceCodes = ['UND_ERR_CONNECT_TIMEOUT', 'UND_ERR_HEADERS_TIMEOUT']
/** Far more than any object of a backup has. */
const answerBytesMax = 128 * 1024 * 1024
const md5StepBytes = 1024 * 1024
const redirectsMax = 3

/** Objects in a bucket of any storage that speaks the protocol of Amazon S3. */
export class S3Store implements ObjectStore {
  /** That of the last request that succeeded. */
  #route: S3Route
  /** Those of the last request. */
  #credentials: S3Credentials
  #isFirstContact = true
  readonly #signingKeys = new Map<string, ArrayBuffer>()

  constructor(
    private readonly storage: S3Storage,
    private readonly env: StoreEnv,
    private readonly chain = ownCredentials,
  ) {
    this.#route = s3Route(storage)
    this.#credentials = storage
  }

  get place(): string {
    const {bucket, prefix, endpoint} = this.storage
    return `s3://${[bucket, prefix].filter((part) => part !== '').join('/')} at ${endpoint}`
  }

  read(key: string, signal?: AbortSignal): Promise<Uint8Array | null> {
    return this.#call({method: 'GET', key: this.#full(key)}, signal, objectIn)
  }

  readPart(key: string, from: number, bytes: number, signal?: AbortSignal): Promise<Uint8Array | null> {
    const headers = {...checksumsOfNothing, range: `bytes=${from}-${from + bytes - 1}`}
    return this.#call({method: 'GET', key: this.#full(key), headers}, signal, (answer) =>
      answer.status === 206 ? answer.body : (objectIn(answer)?.subarray(from, from + bytes) ?? null),
    )
  }

  async write(key: string, content: Uint8Array, signal?: AbortSignal, known?: string): Promise<void> {
    const md5 = await this.#md5Of(content)
    const checksums = {
      'x-amz-content-sha256': known ?? createHash('sha256').update(content).digest('hex'),
      'content-md5': md5.toString('base64'),
    }
    await this.#call({method: 'PUT', key: this.#full(key), content, headers: checksums}, signal, async (answer) => {
      if (await this.#isSame(key, storedIn(answer), {content, md5}, signal)) return
      throw new ForeignAnswer('status 200, but the object is not stored as it was sent')
    })
  }

  async holds(key: string, content: Uint8Array, signal?: AbortSignal): Promise<boolean> {
    const head = await this.#call({method: 'HEAD', key: this.#full(key)}, signal, headIn)
    if (head?.bytes !== content.length) return false
    return this.#isSame(key, head, {content, md5: await this.#md5Of(content)}, signal)
  }

  async size(key: string, signal?: AbortSignal): Promise<number | null> {
    return (await this.#call({method: 'HEAD', key: this.#full(key)}, signal, headIn))?.bytes ?? null
  }

  async keys(prefix: string, signal?: AbortSignal): Promise<string[]> {
    return (await this.#list(prefix, false, signal)).map((found) => `${prefix}${found}`).sort()
  }

  async names(prefix: string, signal?: AbortSignal): Promise<string[]> {
    const names = (await this.#list(prefix, true, signal)).map((found) => found.replace(/\/$/, ''))
    // Some tools mark a folder with an object whose key is the prefix itself.
    return [...new Set(names)].filter((name) => name !== '').sort()
  }

  remove(key: string, signal?: AbortSignal): Promise<void> {
    return this.#call({method: 'DELETE', key: this.#full(key)}, signal, assertRemoved)
  }

  #full(key: string): string {
    const {prefix} = this.storage
    return prefix === '' ? key : `${prefix}/${key}`
  }

  /** The ETag of an object is mostly the MD5 of its content. Where it is something else, the object is read. */
  async #isSame(
    key: string,
    {etag, isOpaque}: ObjectFacts,
    {content, md5}: {readonly content: Uint8Array; readonly md5: Buffer},
    signal: AbortSignal | undefined,
  ): Promise<boolean> {
    if (isOpaque || etag === md5.toString('hex')) return true
    const stored = await this.read(key, signal)
    return stored !== null && Buffer.compare(stored, content) === 0
  }

  /** In steps, because a whole block would hold up the requests of the process. */
  async #md5Of(content: Uint8Array): Promise<Buffer> {
    const hash = createHash('md5')
    for (let at = 0; at < content.length; at += md5StepBytes) {
      if (at > 0) await threadShare(this.env.clock).step()
      hash.update(content.subarray(at, at + md5StepBytes))
    }
    return hash.digest()
  }

  async #list(prefix: string, hasDelimiter: boolean, signal: AbortSignal | undefined): Promise<readonly string[]> {
    const listing = new S3Listing(this.storage.bucket, this.#full(prefix), hasDelimiter)
    for (let query = listing.query; query !== null; query = listing.query) {
      await this.#call({method: 'GET', key: '', query}, signal, (answer) => listing.add(answer))
    }
    return [...listing.found]
  }

  /** Returns what `understand` makes of the answer; repeats what may succeed later. */
  async #call<T>(call: S3Call, own: AbortSignal | undefined, understand: (answer: S3Answer) => T | Promise<T>) {
    const signal = own ?? this.env.signal
    // A URL loses these parts of its path, and would name another object.
    if (/(^|\/)\.\.?(\/|$)/.test(call.key)) throw paramError(`${this.place}: the key ${call.key} has . or .. as a part`)
    signal?.throwIfAborted()
    const failed = (thrown: unknown, attempt: number) => {
      signal?.throwIfAborted()
      if (thrown instanceof CodedError) throw thrown
      const error = this.#errorOf(call, thrown)
      const attempts = thrown instanceof ForeignAnswer ? foreignAttemptsMax : error.retryable ? attemptsMax : 1
      const isSilent = this.#isFirstContact && silenceCodes.includes(Object(thrown).code)
      if (attempt >= (isSilent ? firstContact.attemptsMax : attempts)) throw error
    }
    return new BackOff(this.env, pauses).repeat(() => this.#follow(call, signal).then(understand), failed, signal)
  }

  async #follow(call: S3Call, signal: AbortSignal | undefined): Promise<S3Answer> {
    if (!this.storage.accessKey) this.#credentials = await this.chain.credentials(this.env)
    const path = call.key.split('/').map(encodeURIComponent).join('/')
    for (let redirects = 0, route = this.#route; ; redirects++) {
      const answer = await this.#send(call, route, path, signal)
      const next = redirects < redirectsMax ? redirected(this.storage, route, path, answer) : null
      if (answer.status < 300) this.#route = route
      if (next === null) return answer
      route = next
    }
  }

  async #send(
    {method, query = {}, content, headers: unsigned = checksumsOfNothing}: S3Call,
    {base, region}: S3Route,
    path: string,
    signal: AbortSignal | undefined,
  ): Promise<S3Answer> {
    const {accessKey, secretKey, sessionToken} = this.#credentials
    const search = new URLSearchParams(query).toString()
    const signer = new AwsV4Signer({
      method,
      url: `${base}/${path}${search === '' ? '' : `?${search}`}`,
      headers: unsigned,
      accessKeyId: accessKey,
      secretAccessKey: secretKey,
      ...(sessionToken ? {sessionToken} : {}),
      service: 's3',
      region,
      cache: this.#signingKeys,
      datetime: new Date(this.env.clock.wallMs()).toISOString().replace(/[:-]|\.\d{3}/g, ''),
    })
    const {url, headers} = await signer.sign()
    const answer = await request(url, {
      method,
      headers: Object.fromEntries(headers),
      ...(content === undefined ? {} : {body: content}),
      ...(signal === undefined ? {} : {signal}),
      headersTimeout: this.#isFirstContact ? firstContact.silenceMaxMs : silenceMaxMs,
      bodyTimeout: silenceMaxMs,
    })
    this.#isFirstContact = false
    const tooLarge = () => new ForeignAnswer(`more than ${answerBytesMax} bytes`)
    // This throws if the body ends before the length that was announced.
    const body = await readToEnd(answer.body, answerBytesMax, tooLarge)
    return {status: answer.statusCode, headers: answer.headers, body}
  }

  #errorOf({method, key, query}: S3Call, thrown: unknown): CodedError {
    const {message, code} = thrown as NodeJS.ErrnoException
    const detail = silenceCodes.includes(code ?? '') ? 'no response' : this.#withoutKeys(message || code || 'no answer')
    if (thrown instanceof ForeignAnswer) {
      return paramError(
        `${this.place} does not answer ${method} ${query?.prefix ?? key} as S3 does: ${detail}; check the endpoint, and any proxy before it`,
      )
    }
    if (thrown instanceof S3Failure && !thrown.isPassing)
      return paramError(`${this.place} refused the request: ${detail}`)
    if (code === 'ERR_SSL_WRONG_VERSION_NUMBER')
      return paramError(`${this.place} does not use TLS; name it with http://`)
    const advice = /^(?:UNABLE_TO_|.*SELF_SIGNED)/.test(code ?? '') ? untrustedAdvice : ''
    // The message of a failure may have the access key in it.
    const cause = thrown instanceof S3Failure ? undefined : thrown
    return new CodedError('SERVICE_UNAVAILABLE', `${this.place}: ${detail}${advice}`, {retryable: true, cause})
  }

  #withoutKeys(text: string): string {
    const {accessKey, secretKey, sessionToken = ''} = this.#credentials
    const keys = [sessionToken, secretKey, accessKey].filter(Boolean)
    return keys.reduce((rest, key) => rest.replaceAll(key, '…'), text).slice(0, 500)
  }
}
