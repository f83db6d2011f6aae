/**
 * The web page of a router (`docs/console.md`): its files, and the overview of the cluster that it shows. All other data
 * comes from the usual routes, with the usual privileges.
 *
 * The files hold no data, so they need no account. The page asks for one if the router does, and sends it with each
 * request. The content policy lets the page talk to its own router alone, and run only the scripts that are served here.
 */

import {promisify} from 'node:util'
import {gzip} from 'node:zlib'
import type {Account} from '../../entity/account.js'
import type {Router} from '../../router/router.js'
import type {App} from '../app.js'
import {jsonContentType} from '../exchange.js'
import {RawReply, type RouteRequest, route} from '../route.js'

export interface ConsoleFile {
  readonly contentType: string
  readonly bytes: Uint8Array
  /** Changes with the content. */
  readonly tag: string
}

/** What the page needs from the process in which its router runs. */
export interface Console {
  /** Null if the page has no such file. */
  file(name: string): Promise<ConsoleFile | null>
  /** What the account may see of the cluster as JSON, with its texts in this language. Errors: those of the metadata. */
  overview(language: 'en' | 'zh', account?: Account | null): Promise<string>
}

const policy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "connect-src 'self'",
  "img-src 'self' data:",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ')

const headers = {
  'Content-Security-Policy': policy,
  'X-Content-Type-Options': 'nosniff',
  'Referrer-Policy': 'no-referrer',
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cache-Control': 'no-cache',
}

const compress = promisify(gzip)
/** Smaller answers are not worth the work. */
const compressFromBytes = 2_000

export function consoleRoutes(app: App, {proxy}: Pick<Router, 'proxy'>, console: Console): void {
  const packed = new Map<string, Promise<Uint8Array>>()
  const pack = ({tag, bytes}: ConsoleFile) => packed.getOrInsertComputed(tag, () => compress(bytes, {level: 9}))
  const file = (nameOf: (params: Readonly<Record<string, string>>) => string) => async (request: RouteRequest) => {
    const found = await console.file(nameOf(request.params))
    if (found === null) return new RawReply(404, '404 page not found', 'text/plain')
    const tagged = {...headers, ETag: found.tag}
    if (request.headers['if-none-match'] === found.tag) return new RawReply(304, '', found.contentType, tagged)
    if (!takesGzip(request)) return new RawReply(200, found.bytes, found.contentType, tagged)
    return new RawReply(200, await pack(found), found.contentType, {...tagged, 'Content-Encoding': 'gzip'})
  }
  const open = {method: 'GET', auth: 'none', body: 'raw', errorStatus: 500} as const
  route(app, {...open, path: '/ui', handler: file(() => 'index.html')})
  route(app, {...open, path: '/ui/:file', handler: file(({file: name = ''}) => name)})
  route(app, {
    ...open,
    auth: 'user',
    path: '/ui/cluster',
    handler: async (request, {account}) => {
      const data = await console.overview(request.query.lang === 'zh' ? 'zh' : 'en', account)
      return json(request, `{"code":0,"data":${data}}`)
    },
  })
  // A router has only its own requests at this path; a master asks all nodes for theirs, and checks the privilege again.
  for (const path of ['/requests', '/requests/slow']) {
    route(app, {
      ...open,
      auth: 'user',
      needs: 'WriteOnly',
      path: `/ui${path}`,
      handler: async (request, {requestId, remainingMs}) => {
        const {authorization} = request.headers
        const {body, status} = await proxy.forward({
          method: 'GET',
          url: path,
          authorization: typeof authorization === 'string' ? authorization : undefined,
          requestId,
          body: new Uint8Array(),
          timeoutMs: remainingMs(),
        })
        return new RawReply(status, body)
      },
    })
  }
}

async function json(request: RouteRequest, text: string): Promise<RawReply> {
  if (text.length < compressFromBytes || !takesGzip(request)) return new RawReply(200, text)
  return new RawReply(200, await compress(text, {level: 1}), jsonContentType, {'Content-Encoding': 'gzip'})
}

function takesGzip({headers: {'accept-encoding': encodings = ''}}: RouteRequest): boolean {
  return /\bgzip\b/.test(String(encodings))
}
