/** Passes a request to a role's real HTTP layer, which authenticates it. Request and response stand in for those of a socket. */
import {EventEmitter} from 'node:events'
import type {App} from '../../src/http/app.js'
import type {HttpReply, HttpRequest} from './http-handler.js'

/** The body must be small: only then is it read at once. */
export function serveWithApp(app: App, request: HttpRequest, callerGone: AbortSignal): Promise<HttpReply> {
  const {method, url, authorization, remoteAddress} = request
  const bytes = Buffer.from(request.body)
  const socket = {remoteAddress, readable: !callerGone.aborted}
  const incoming = {
    ...{method, url, socket, complete: true, readableLength: bytes.length, read: () => bytes},
    headers: {authorization, 'content-length': String(bytes.length)},
  }
  return new Promise((resolve) => {
    const response = Object.assign(new EventEmitter(), {
      statusCode: 0,
      headersSent: false,
      writableFinished: false,
      writeHead: (statusCode: number) => void Object.assign(response, {statusCode, headersSent: true}),
      end: (body: string | Uint8Array) => {
        response.writableFinished = true
        resolve({status: response.statusCode, body: Buffer.from(body).toString()})
        close()
      },
    })
    const close = () => {
      socket.readable = false
      response.emit('close')
      response.removeAllListeners()
    }
    callerGone.addEventListener('abort', close, {once: true})
    app.server.emit('request', incoming, response)
  })
}
