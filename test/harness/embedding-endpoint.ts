/** A server on loopback that speaks OpenAI's embeddings API. Its vectors count words about animals and about vehicles. */
import {once} from 'node:events'
import {createServer} from 'node:http'
import type {AddressInfo} from 'node:net'
import {json} from 'node:stream/consumers'

export interface ScriptedAnswer {
  readonly status: number
  readonly headers?: Record<string, string>
  readonly body?: unknown
}

const topics = [/cat|dog|pet/g, /car|bus|vehicle/g]
const textLengthMax = 20_000

export async function startEmbeddingEndpoint() {
  const requests: {input: string[]; authorization: string | undefined}[] = []
  /** Given to the next requests, instead of their vectors. */
  const script: ScriptedAnswer[] = []
  const server = createServer(async (request, response) => {
    const {input} = (await json(request)) as {input: string[]}
    requests.push({input, authorization: request.headers.authorization})
    const {
      status,
      headers,
      body = {},
    } = script.shift() ?? (request.url === '/v1/embeddings' ? answerTo(input) : {status: 404})
    response.writeHead(status, headers).end(JSON.stringify(body))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`
  const stop = () => new Promise((resolve) => server.close(resolve).closeAllConnections())
  return {url, requests, script, stop}
}

function answerTo(input: readonly string[]): ScriptedAnswer {
  if (input.some((text) => text === '' || text.length > textLengthMax)) {
    return {status: 400, body: {error: {message: 'a text is empty or too long'}}}
  }
  const vectorOf = (text: string) => [...topics.map((words) => text.match(words)?.length ?? 0), 0.5]
  // The API promises the index, not the order.
  return {status: 200, body: {data: input.map((text, index) => ({index, embedding: vectorOf(text)})).reverse()}}
}
