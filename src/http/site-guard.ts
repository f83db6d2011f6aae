/**
 * Keeps the web pages of other sites out, and gives those that are allowed CORS.
 *
 * A browser sends requests to any address for any page. A cluster with passwords needs no protection from that. One
 * without them refuses a foreign `Origin`, and a foreign `Host`: the owner of a DNS name can point it at this machine
 * (DNS rebinding), after which the browser takes this server for the page's own, and names no origin in a GET.
 */
import {errorCodes} from '../errors/codes.js'
import {HttpFault} from './envelope.js'
import type {Exchange} from './exchange.js'

export interface Sites {
  /** `router.allow_origins` */
  readonly origins: readonly string[]
  /** Null if the cluster has passwords. */
  readonly withoutPasswords: {
    /** The names of this server, each exact, as `*.domain`, or `*`. */
    readonly hosts: readonly string[]
    /** Whether other machines can connect. Their programs may know this one by any name. */
    readonly isOnNetwork: boolean
  } | null
}

const preflightSeconds = '43200'
const allowedHeaders = 'Origin,Content-Length,Content-Type,Authorization,X-Request-Id,Traceparent'
/** Names that nobody can register in the public DNS: IP addresses, names without a dot, and private top-level domains. */
const privateName =
  /^(\[[\da-f:.]+(%.*)?\]|\d+(\.\d+){3}|[^.]*|.+\.(localhost|localdomain|local|internal|svc|home\.arpa))$/
/** Routes that change nothing, and to which pages of other sites may link. */
const linkedRoutes: readonly (string | null)[] = ['/', '/ui', '/openapi.json', '/metrics', '/live', '/ready']
/** A refusal repeats this much of a header. */
const shownLengthMax = 255

export class SiteGuard {
  /** Null if every name is accepted. */
  readonly #hosts: readonly string[] | null
  /** Most requests have the same header as the one before. */
  #lastOwnHost: string | undefined

  /** With HTTPS, the browser refuses a name that is not in the certificate. */
  constructor(
    private readonly sites: Sites,
    isHttps: boolean,
  ) {
    const {origins, withoutPasswords} = sites
    const ofOrigins = origins.filter((origin) => URL.canParse(origin)).map((origin) => new URL(origin).host)
    this.#hosts = withoutPasswords === null || isHttps ? null : [...withoutPasswords.hosts, ...ofOrigins].map(hostName)
  }

  /** Sets the headers of CORS. Returns the refusal, `preflight` if nothing is left but to send the headers, or null. */
  check(exchange: Exchange): HttpFault | 'preflight' | null {
    const {origins, withoutPasswords} = this.sites
    if (withoutPasswords === null && origins.length === 0) return null
    const {request, target} = exchange
    const {origin, host, 'sec-fetch-site': site} = request.headers
    const isForeign = origin !== undefined && site !== 'same-origin' && !isOwn(origin, host)
    if (isForeign) {
      if (!origins.includes('*') && !origins.includes(origin)) return foreignOrigin(origin)
      exchange
        .addHeader('Access-Control-Allow-Origin', origin)
        .addHeader('Access-Control-Allow-Credentials', 'true')
        .addHeader('Access-Control-Expose-Headers', 'X-Request-Id,Retry-After')
        .addHeader('Vary', 'Origin')
      // The browser then sends the request itself, whose page can read why its host is refused.
      if (request.method === 'OPTIONS') return allowPreflight(exchange)
    }
    if (withoutPasswords === null) return null
    if (origin === undefined && (site === 'cross-site' || site === 'same-site')) {
      if (!origins.includes('*') && !linkedRoutes.includes(target.route)) return foreignLink()
    }
    if (host === undefined || this.#isOwnHost(host)) return null
    // Browsers name the origin of everything but a GET or a HEAD, so this is a program.
    const isProgram = origin === undefined && request.method !== 'GET' && request.method !== 'HEAD'
    return isProgram && withoutPasswords.isOnNetwork ? null : foreignHost(hostName(host))
  }

  #isOwnHost(host: string): boolean {
    if (this.#hosts === null || host === this.#lastOwnHost) return true
    const name = hostName(host)
    const matches = (own: string) => own === name || (own.startsWith('*') && name.endsWith(own.slice(1)))
    if (!privateName.test(name) && !this.#hosts.some(matches)) return false
    this.#lastOwnHost = host
    return true
  }
}

function allowPreflight(exchange: Exchange): 'preflight' {
  exchange
    .addHeader('Access-Control-Allow-Methods', 'GET,POST,PUT,PATCH,DELETE,HEAD,OPTIONS')
    .addHeader('Access-Control-Allow-Headers', allowedHeaders)
    .addHeader('Access-Control-Allow-Private-Network', 'true')
    .addHeader('Access-Control-Max-Age', preflightSeconds)
  return 'preflight'
}

/** Browsers also name the origin of a page that calls the server it came from. */
function isOwn(origin: string, host: string | undefined): boolean {
  return origin === `http://${host}` || origin === `https://${host}`
}

/** Without the port and without the dot that may end a name. */
function hostName(host: string): string {
  return host.toLowerCase().replace(/\.?(:\d*)?$/, '')
}

function foreignOrigin(origin: string): HttpFault {
  const shown = origin.slice(0, shownLengthMax)
  return forbidden(`web pages of the origin ${shown} may not call this cluster`, 'it', 'router.allow_origins')
}

function foreignLink(): HttpFault {
  const reason = 'a web page of another site may call this cluster only with CORS'
  return forbidden(reason, 'its origin', 'router.allow_origins')
}

function foreignHost(name: string): HttpFault {
  const reason = `a cluster without passwords does not answer to the host name ${name.slice(0, shownLengthMax)}`
  return forbidden(reason, 'it', 'global.allow_hosts')
}

function forbidden(reason: string, what: string, key: string): HttpFault {
  const text = `${reason}; to allow that, add ${what} to ${key} in the configuration file and restart the node`
  return new HttpFault(403, errorCodes.INTERNAL_ERROR.code, text)
}
