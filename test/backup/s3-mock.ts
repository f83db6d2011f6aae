/**
 * A small server with the calls of S3 that backups need, in memory and on loopback. It verifies signatures with the
 * library that the client uses, so only the tests with MinIO prove that these are right. Lists have pages of two keys.
 */
import {createHash} from 'node:crypto'
import {createServer, type IncomingMessage, type ServerResponse} from 'node:http'
import type {AddressInfo} from 'node:net'
import {AwsV4Signer} from 'aws4fetch'
import type {S3Storage} from '../../src/entity/backup.js'

const pageSize = 2

export interface MockAnswer {
  readonly status: number
  readonly body?: string | Uint8Array
  readonly headers?: Readonly<Record<string, string | number>>
}

export const s3Error = (status: number, code: string, message = code): MockAnswer => ({
  status,
  body: `<?xml version="1.0"?><Error><Code>${code}</Code><Message>${message}</Message></Error>`,
})

const md5Of = (content: Uint8Array) => createHash('md5').update(content).digest()
export const etagOf = (content: Uint8Array) => `"${md5Of(content).toString('hex')}"`

export class S3Mock {
  readonly objects = new Map<string, Uint8Array>()
  readonly requests: string[] = []
  /** How many requests had `Content-MD5`. A wrong one fails as a wrong signature. */
  checksums = 0
  /** The answers to the next requests, instead of the right ones. */
  readonly failures: {readonly status: number; readonly code: string; readonly message?: string}[] = []
  /** Holds up the requests that it awaits. */
  before: (request: string) => Promise<void> = async () => {}
  /** Answers in place of the storage, as a proxy may: the request then has no effect. */
  instead: (request: string, host: string) => MockAnswer | undefined = () => undefined
  /** Keys that listings leave out, or only those with a delimiter. */
  unlisted: (key: string, hasDelimiter: boolean) => boolean = () => false
  /** If set, the bucket has to be named in the host, before this domain. */
  virtualHostedAt: string | null = null
  region = 'eu-1'
  readonly #server = createServer((request, response) => void this.#answer(request, response))

  static async start(): Promise<S3Mock> {
    const mock = new S3Mock()
    await new Promise<void>((resolve) => mock.#server.listen(0, '127.0.0.1', resolve))
    return mock
  }

  get storage(): S3Storage {
    const {port} = this.#server.address() as AddressInfo
    const keys = {accessKey: 'AKIDMOCK', secretKey: 'mock-secret-key'}
    return {
      kind: 's3',
      endpoint: `127.0.0.1:${port}`,
      isSecure: false,
      region: this.region,
      bucket: 'backups',
      prefix: '',
      ...keys,
    }
  }

  behave(): void {
    this.failures.splice(0)
    this.before = async () => {}
    this.instead = () => undefined
    this.unlisted = () => false
    this.virtualHostedAt = null
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections()
    await new Promise((resolve) => this.#server.close(resolve))
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const chunks: Buffer[] = []
    for await (const chunk of request) chunks.push(chunk as Buffer)
    const content = Buffer.concat(chunks)
    const {method = '', url = ''} = request
    const {host = ''} = request.headers
    this.requests.push(`${method} ${url}`)
    await this.before(`${method} ${url}`)
    const fail = (status: number, code: string, message = code) => {
      const text = s3Error(status, code, message).body
      response.writeHead(status, {'content-type': 'application/xml'}).end(method === 'HEAD' ? undefined : text)
    }
    const other = this.instead(`${method} ${decodeURIComponent(url)}`, host)
    if (other !== undefined) {
      // The connection ends, so a body that is shorter than its announced length is noticed at once.
      return void response.writeHead(other.status, {...other.headers, connection: 'close'}).end(other.body)
    }
    const planned = this.failures.shift()
    if (planned !== undefined) return fail(planned.status, planned.code, planned.message)
    if (!(await this.#isSigned(request, content))) {
      return fail(403, 'SignatureDoesNotMatch', `for AKIDMOCK &amp; its secret mock-secret-key`)
    }
    const {pathname, searchParams} = new URL(url, 'http://mock')
    const domain = this.virtualHostedAt
    if (domain !== null && !host.endsWith(`.${domain}`)) return fail(403, 'VirtualHostDomainRequired')
    const path = domain === null ? pathname : `/${host.slice(0, -domain.length - 1)}${pathname}`
    const [, bucket, ...rest] = path.split('/').map(decodeURIComponent)
    if (bucket !== this.storage.bucket) return fail(404, 'NoSuchBucket', 'The bucket does not exist')
    const key = rest.join('/')
    if (method === 'GET' && key === '') return void response.writeHead(200).end(this.#list(searchParams))
    if (method === 'PUT') {
      this.objects.set(key, new Uint8Array(content))
      return void response.writeHead(200, {etag: etagOf(content)}).end()
    }
    if (method === 'DELETE') {
      this.objects.delete(key)
      return void response.writeHead(204).end()
    }
    const object = this.objects.get(key)
    if (object === undefined) return fail(404, 'NoSuchKey')
    response
      .writeHead(200, {'content-length': object.length, etag: etagOf(object)})
      .end(method === 'HEAD' ? undefined : object)
  }

  async #isSigned({method = '', url = '', headers}: IncomingMessage, content: Buffer): Promise<boolean> {
    const sha256 = String(headers['x-amz-content-sha256'])
    if (createHash('sha256').update(content).digest('hex') !== sha256) return false
    const md5 = headers['content-md5'] === undefined ? {} : {'content-md5': md5Of(content).toString('base64')}
    this.checksums += Object.keys(md5).length
    const {accessKey: accessKeyId, secretKey: secretAccessKey, region} = this.storage
    const signer = new AwsV4Signer({
      ...{method, url: `http://${headers.host}${url}`, headers: {'x-amz-content-sha256': sha256, ...md5}},
      ...{accessKeyId, secretAccessKey, region, service: 's3', datetime: String(headers['x-amz-date'])},
    })
    return (await signer.authHeader()) === headers.authorization
  }

  #list(query: URLSearchParams): string {
    const [prefix, delimiter] = [query.get('prefix') ?? '', query.get('delimiter')]
    const shown = (key: string) => encodeURIComponent(key).replaceAll('%2F', '/').replaceAll('%20', '+')
    const entries = new Set<string>()
    for (const key of [...this.objects.keys()].sort()) {
      if (!key.startsWith(prefix) || this.unlisted(key, delimiter !== null)) continue
      const end = delimiter === null ? -1 : key.indexOf(delimiter, prefix.length)
      entries.add(
        end < 0
          ? `<Contents><Key>${shown(key)}</Key><Size>1</Size></Contents>`
          : `<CommonPrefixes><Prefix>${shown(key.slice(0, end + 1))}</Prefix></CommonPrefixes>`,
      )
    }
    const from = Number(query.get('continuation-token')?.replace(/^<&/, '') ?? 0)
    const next = from + pageSize
    const token = next < entries.size ? `<NextContinuationToken>&lt;&amp;${next}</NextContinuationToken>` : ''
    const page = [...entries].slice(from, next)
    const facts = `<KeyCount>${page.length}</KeyCount><IsTruncated>${token !== ''}</IsTruncated><EncodingType>url</EncodingType>`
    return `<?xml version="1.0"?><ListBucketResult><Prefix>${shown(prefix)}</Prefix>${facts}${token}${page.join('')}</ListBucketResult>`
  }
}
