/** A model behind OpenAI's embeddings API, with the limits of its reference and the retries of its clients. */
import {Buffer} from 'node:buffer'
import {isObject, type JsonObject} from '../../../../entity/json.js'
import {sentence, type Text} from '../../../../entity/sentence.js'
import {BackOff} from '../../../../env/tasks/back-off.js'
import {withTimeout} from '../../../../env/tasks/with-timeout.js'
import {CodedError, misuse} from '../../../../errors/coded-error.js'
import {objectOrNull, objectsAmong} from '../../../session/loose-json.js'
import type {EmbeddingModel, ModelOptions, ModelResult} from './model.js'

const openAiUrl = 'https://api.openai.com/v1'
/** A request takes 2,048 texts and 300,000 tokens, and a token is at least one byte. */
const requestMax = {texts: 2_048, bytes: 300_000}
const retriesMax = {patient: 8, otherwise: 2}
const backOffBounds = {firstMs: 500, mostMs: 30_000}
const retryAfterMsMax = 60_000
const answerTimeoutMs = {patient: 300_000, otherwise: 30_000}
/** The request is too large, or one of its texts is. */
const refusalStatuses = [400, 413, 422]
const messageCharactersMax = 300

/** The address without `/embeddings`, as a space records it. Errors: USAGE, also for one that could hold a secret. */
export function endpointUrl(given: string): string {
  const url = URL.canParse(given) ? new URL(given) : null
  if (url !== null && /^https?:$/.test(url.protocol) && url.href === `${url.origin}${url.pathname}`) {
    return url.href.replace(/(?:\/embeddings)?\/*$/, '')
  }
  const detail = sentence`the address of an endpoint begins with http:// or https://, and has no account and no parameters`
  throw misuse(detail, sentence`example: ${openAiUrl}, with the key in OPENAI_API_KEY`)
}

interface Answer {
  /** 0 if there was none. */
  readonly status: number
  readonly body: string
  readonly retryAfterMs: number
}

/** Errors: AUTHENTICATION_FAILED, SERVICE_UNAVAILABLE, USAGE. */
export function endpointModel(model: string, address: string, options: ModelOptions): EmbeddingModel {
  const {env, environment, signal, isPatient, onNote} = options
  const url = endpointUrl(address)
  const mode = isPatient ? 'patient' : 'otherwise'
  // Whoever may create a space chooses its address, and must not get the key of those who search it.
  const isKeyFor = () => url === endpointUrl(environment.OPENAI_BASE_URL || openAiUrl)
  const ownKey = environment.OPENAI_API_KEY?.trim() ?? ''
  const key = ownKey !== '' && isKeyFor() ? ownKey : null
  const headers = {'content-type': 'application/json', ...(key === null ? {} : {authorization: `Bearer ${key}`})}

  const ask = (input: readonly string[]): Promise<Answer> =>
    withTimeout({clock: env.clock, signal}, answerTimeoutMs[mode], async (until) => {
      const body = JSON.stringify({model, input, encoding_format: 'float'})
      const reply = await fetch(`${url}/embeddings`, {method: 'POST', headers, body, redirect: 'manual', signal: until})
      const after = reply.headers.get('retry-after') ?? '0'
      const afterMs = Number.isNaN(Number(after)) ? Date.parse(after) - env.clock.wallMs() : Number(after) * 1_000
      const retryAfterMs = Number(reply.headers.get('retry-after-ms') ?? afterMs)
      return {status: reply.status, body: await reply.text(), retryAfterMs}
    }).catch((thrown: unknown) => {
      signal.throwIfAborted()
      const {message, code} = ((thrown as Error).cause ?? thrown) as NodeJS.ErrnoException
      return {status: 0, body: message || String(code), retryAfterMs: 0}
    })

  const reasonOf = ({status, body}: Answer): Text => {
    const {error} = objectOrNull(body) ?? {}
    const whole = String((isObject(error) ? error.message : error) ?? body)
    const said = (key === null ? whole : whole.replaceAll(key, '…'))
      .replace(/[\s\p{Cc}]+/gu, ' ')
      .slice(0, messageCharactersMax)
    return status === 0
      ? sentence`${url} does not answer: ${said}`
      : sentence`${url} answered with status ${status}: ${said}`
  }

  const askAgain = async (input: readonly string[]): Promise<Answer> => {
    const backOff = new BackOff(env, backOffBounds)
    for (let left = retriesMax[mode]; ; left--) {
      const answer = await ask(input)
      if (!isPassing(answer)) return answer
      if (left === 0) throw new CodedError('SERVICE_UNAVAILABLE', reasonOf(answer))
      onNote(sentence`trying again: ${reasonOf(answer)}`)
      const {retryAfterMs: ms} = answer
      await (ms > 0 ? env.clock.sleep(Math.min(ms, retryAfterMsMax), signal) : backOff.wait(signal))
    }
  }

  const errorOf = (answer: Answer): CodedError => {
    if ([200, 429].includes(answer.status)) return new CodedError('SERVICE_UNAVAILABLE', reasonOf(answer))
    if (![401, 403].includes(answer.status)) {
      const hint = sentence`once the endpoint works, the import of a table goes on with --resume`
      return new CodedError('USAGE', reasonOf(answer), isPatient ? {hint} : {})
    }
    const hint =
      key === null
        ? sentence`no key was sent; to send one to this address, set OPENAI_API_KEY and OPENAI_BASE_URL=${url}`
        : sentence`check OPENAI_API_KEY`
    return new CodedError('AUTHENTICATION_FAILED', reasonOf(answer), {hint})
  }

  const embed: EmbeddingModel = async (texts) => {
    const middle = Math.ceil(texts.length / 2)
    const inHalves = async () => [...(await embed(texts.slice(0, middle))), ...(await embed(texts.slice(middle)))]
    const isLarge = texts.length > requestMax.texts || Buffer.byteLength(texts.join('')) > requestMax.bytes
    if (isLarge && texts.length > 1) return inHalves()
    const answer = await askAgain(texts)
    const items = objectsAmong(objectOrNull(answer.body)?.data)
    if (answer.status === 200 && items.length > 0) return resultsIn(items, texts.length, url)
    if (!refusalStatuses.includes(answer.status)) throw errorOf(answer)
    if (texts.length > 1) return inHalves()
    // An endpoint that refuses every text, as for an unknown model, says nothing about this one.
    const probe = await askAgain(['text'])
    if (probe.status !== 200) throw errorOf(probe)
    return [{refusal: reasonOf(answer)}]
  }
  return embed
}

/** A quota that is used up has the status of a rate limit, but does not pass. */
function isPassing({status, body}: Answer): boolean {
  return status >= 500 || [0, 408, 409].includes(status) || (status === 429 && !body.includes('insufficient_quota'))
}

function resultsIn(items: readonly JsonObject[], count: number, url: string): ModelResult[] {
  const byIndex = new Map(items.map(({index, embedding}, at) => [index ?? at, embedding]))
  return Array.from({length: count}, (_, at) => {
    const numbers = byIndex.get(at)
    const isVector = Array.isArray(numbers) && numbers.every((number) => typeof number === 'number')
    if (isVector && items.length === count) return {numbers, isCut: false}
    throw new CodedError('SERVICE_UNAVAILABLE', sentence`${url} did not answer with one vector for each text`)
  })
}
