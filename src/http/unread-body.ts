/**
 * Refuses a request whose body may be still arriving. Many clients read the answer only after they have sent everything, so
 * the connection stays open, and the rest of the body is dropped. If it were closed at once, they would see a broken
 * pipe instead of the answer.
 */
import type {FastifyReply, FastifyRequest} from 'fastify'
import type {Clock} from '../env/clock.js'

/** A client that goes on sending for longer is disconnected. */
const dropMs = 30_000

function isArriving({raw}: FastifyRequest): boolean {
  const {'content-length': length, 'transfer-encoding': encoding} = raw.headers
  return !raw.complete && (encoding !== undefined || Number(length ?? 0) > 0)
}

export function sendRefusal(
  clock: Clock,
  request: FastifyRequest,
  reply: FastifyReply,
  {status, type, body}: {readonly status: number; readonly type: string; readonly body: string},
): FastifyReply {
  if (!isArriving(request)) return reply.status(status).type(type).send(body)
  reply.hijack()
  const {raw} = reply
  const {connection: _, ...headers} = reply.getHeaders()
  for (const [name, value] of Object.entries(headers)) if (value !== undefined) raw.setHeader(name, value)
  raw.writeHead(status, {
    'content-type': type,
    'content-length': Buffer.byteLength(body),
  })
  raw.write(body)
  const timer = clock.after(dropMs, () => request.raw.destroy())
  request.raw.once('close', () => {
    timer.cancel()
    raw.end()
  })
  request.raw.resume()
  return reply
}
