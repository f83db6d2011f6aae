import type {NodeRequest} from '../env/net/node-request.js'
import type {HttpPost} from '../ps/server/master-client.js'

/** Uses pooled connections and reads the whole answer. */
export const httpPost =
  (request: NodeRequest): HttpPost =>
  async (url, {headers, body, signal}) => {
    const answer = await request(url, {method: 'POST', headers: {...headers}, body, signal})
    return {status: answer.statusCode, body: await answer.body.text()}
  }
