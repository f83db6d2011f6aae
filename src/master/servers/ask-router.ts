import {isObject, jsonOrNull} from '../../entity/json.js'
import type {NodeRequest} from '../../env/net/node-request.js'
import {CodedError} from '../../errors/coded-error.js'

export interface RouterQuestion {
  readonly method: 'GET' | 'DELETE'
  /** The Authorization header of the operator's request to the master. A router checks it against the same accounts. */
  readonly authorization: string | undefined
  readonly signal: AbortSignal
}

/** Returns the `data` of a router's answer. Throws SERVICE_UNAVAILABLE with the reason why there is none. */
export type AskRouter = (url: string, question: RouterQuestion) => Promise<unknown>

export const askRouter =
  (request: NodeRequest): AskRouter =>
  async (url, {method, authorization, signal}) => {
    const headers = authorization === undefined ? {} : {authorization}
    const {status, text} = await request(url, {method, headers, signal}).then(
      async (answer) => ({status: answer.statusCode, text: await answer.body.text()}),
      (thrown: Error) => {
        throw new CodedError('SERVICE_UNAVAILABLE', thrown.message || thrown.name, {retryable: true, cause: thrown})
      },
    )
    if (status === 404)
      throw new CodedError('SERVICE_UNAVAILABLE', 'it runs an older version, which does not keep its requests')
    const envelope = jsonOrNull(text)
    if (!isObject(envelope) || envelope.code !== 0) {
      const reason = isObject(envelope) && typeof envelope.msg === 'string' ? envelope.msg : `status ${status}`
      throw new CodedError('SERVICE_UNAVAILABLE', reason)
    }
    return envelope.data
  }
