/**
 * The credentials of this process, from the first source that is set up, in the order of Amazon's tools: the
 * environment, a web identity, the shared files, the container's endpoint, the metadata service of the instance.
 *
 * A source that is set up and fails is an error. The next one would be another identity.
 */

import {homedir} from 'node:os'
import {join} from 'node:path'
import {jsonOrNull} from '../entity/json.js'
import type {Env} from '../env/env.js'
import {request} from '../env/net/node-request.js'
import {withTimeout} from '../env/tasks/with-timeout.js'
import {paramError} from '../errors/coded-error.js'
import {childrenOf, childText, parseXml} from './s3-xml.js'
import {amazonHost} from './storage-address.js'

export interface S3Credentials {
  readonly accessKey: string
  readonly secretKey: string
  readonly sessionToken?: string | undefined
  readonly expiresAtMs?: number
}

type Variables = Readonly<Record<string, string | undefined>>
type ChainEnv = Pick<Env, 'clock' | 'disk'>

/** The sources are asked again after this time, which is less than they leave before credentials expire. */
const keptMs = 120_000
const instanceTimeoutMs = 1_000
const serviceTimeoutMs = 10_000
/** Without TLS, the token of a container goes only to loopback and to the agents of ECS and EKS. */
const containerHosts = /^(localhost|127(\.\d+){3}|\[::1\]|169\.254\.170\.23?|\[fd00:ec2::23\])$/

export class CredentialChain {
  #known: S3Credentials | null = null
  #askAtMs = 0
  #asking: Promise<S3Credentials> | null = null

  constructor(private readonly variables: Variables) {}

  /** Errors: PARAM_ERROR if no source is set up, or one wrongly; a plain error if a source fails. */
  async credentials(env: ChainEnv): Promise<S3Credentials> {
    const nowMs = env.clock.wallMs()
    const known = this.#known !== null && nowMs < (this.#known.expiresAtMs ?? Infinity) ? this.#known : null
    if (known !== null && nowMs < this.#askAtMs) return known
    this.#asking ??= this.#find(env).finally(() => {
      this.#asking = null
      this.#askAtMs = nowMs + keptMs
    })
    // Temporary credentials outlast an outage of their source.
    const found = await this.#asking.catch((thrown): S3Credentials => {
      if (known?.expiresAtMs === undefined) throw thrown
      return known
    })
    this.#known = found
    return found
  }

  async #find(env: ChainEnv): Promise<S3Credentials> {
    const found =
      credentialsInVariables(this.variables) ??
      (await this.#ofWebIdentity(env)) ??
      (await this.#ofFiles(env)) ??
      (await this.#ofContainer(env)) ??
      (await this.#ofInstance(env))
    if (found !== null) return found
    throw paramError('there are no credentials for S3 in the environment, in ~/.aws, or in a role of this machine', {
      hint: 'set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY for the command, or give every master and partition server credentials of its own',
    })
  }

  async #ofWebIdentity(env: ChainEnv): Promise<S3Credentials | null> {
    const {AWS_WEB_IDENTITY_TOKEN_FILE: file, AWS_ROLE_ARN: RoleArn, ...others} = this.variables
    if (!file || !RoleArn) return null
    const usual = `https://${amazonHost('sts', others.AWS_REGION || others.AWS_DEFAULT_REGION || 'us-east-1')}`
    const body = new URLSearchParams({
      ...{Action: 'AssumeRoleWithWebIdentity', Version: '2011-06-15', RoleArn},
      ...{RoleSessionName: others.AWS_ROLE_SESSION_NAME || 'vearchctl', WebIdentityToken: await tokenIn(env, file)},
    }).toString()
    const headers = {'content-type': 'application/x-www-form-urlencoded'}
    const url = others.AWS_ENDPOINT_URL_STS || others.AWS_ENDPOINT_URL || usual
    const root = parseXml(Buffer.from(await ask(env, url, {method: 'POST', headers, body})))
    const [found] = (root?.children ?? []).flatMap((result) => childrenOf(result, 'Credentials'))
    return temporary(url, (name) => found && childText(found, name === 'Token' ? 'SessionToken' : name))
  }

  async #ofFiles({disk}: ChainEnv): Promise<S3Credentials | null> {
    const {AWS_PROFILE: named, AWS_SHARED_CREDENTIALS_FILE: shared, AWS_CONFIG_FILE: config} = this.variables
    const profile = named || 'default'
    const settings = new Map<string, string>()
    for (const path of [
      config || join(homedir(), '.aws', 'config'),
      shared || join(homedir(), '.aws', 'credentials'),
    ]) {
      // A service may be kept out of its home directory.
      const text = new TextDecoder().decode((await disk.readFile(path).catch(() => null)) ?? undefined)
      const section = text.split(/^\s*\[/m).find((part) => /^(?:profile\s+)?(.*?)\s*\]/.exec(part)?.[1] === profile)
      for (const [name, value] of settingsIn(section ?? '')) settings.set(name, value)
    }
    const other = [...settings.keys()].find((name) => /^(role_arn|credential_process|sso_)/.test(name))
    if (other !== undefined) throw paramError(`the AWS profile ${profile} has ${other}; only keys are supported there`)
    const found = keysAmong((name) => settings.get(name))
    if (found === null && named) throw paramError(`the AWS profile ${profile} has no keys that can be read`)
    return found
  }

  async #ofContainer(env: ChainEnv): Promise<S3Credentials | null> {
    const {AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: path, AWS_CONTAINER_CREDENTIALS_FULL_URI: full} = this.variables
    const {AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: file, AWS_CONTAINER_AUTHORIZATION_TOKEN: given} = this.variables
    const url = path ? `http://169.254.170.2${path}` : full
    if (!url) return null
    if (!URL.canParse(url) || !(url.startsWith('https:') || containerHosts.test(new URL(url).hostname)))
      throw paramError('AWS_CONTAINER_CREDENTIALS_FULL_URI should be an address with https, or on this machine')
    const authorization = file ? await tokenIn(env, file) : given
    return temporaryInJson(url, await ask(env, url, {method: 'GET', headers: authorization ? {authorization} : {}}))
  }

  /** Version 2 of the service, which needs a session. */
  async #ofInstance(env: ChainEnv): Promise<S3Credentials | null> {
    const {AWS_EC2_METADATA_DISABLED: disabled, AWS_EC2_METADATA_SERVICE_ENDPOINT: endpoint} = this.variables
    if (disabled?.toLowerCase() === 'true') return null
    const base = `${(endpoint || 'http://169.254.169.254').replace(/\/$/, '')}/latest`
    const session = {method: 'PUT', headers: {'x-aws-ec2-metadata-token-ttl-seconds': '60'}} as const
    const token = await ask(env, `${base}/api/token`, session, instanceTimeoutMs).catch(() => null)
    if (token === null) return null
    const get = {method: 'GET', headers: {'x-aws-ec2-metadata-token': token}} as const
    const roles = `${base}/meta-data/iam/security-credentials/`
    const role = await ask(env, roles, get).catch(() => null)
    return role === null ? null : temporaryInJson(roles, await ask(env, `${roles}${role.trim()}`, get))
  }
}

/** Shared by all storages of the process, which are opened again and again. */
export const ownCredentials = new CredentialChain(process.env)

export function credentialsInVariables(variables: Variables): S3Credentials | null {
  return keysAmong((name) => variables[name.toUpperCase()])
}

/** Those of the first profile in the format of `~/.aws/credentials`. */
export function credentialsInText(text: string): S3Credentials | null {
  const profiles = text.split(/^\s*\[/m).map(settingsIn)
  return profiles.map((settings) => keysAmong((name) => settings.get(name))).find(Boolean) ?? null
}

function settingsIn(text: string): Map<string, string> {
  const lines = [...text.matchAll(/^\s*(\w+)[ \t]*=[ \t]*(\S+)/gm)]
  return new Map(lines.map(([, name = '', value = '']) => [name.toLowerCase(), value]))
}

function keysAmong(setting: (name: string) => string | undefined): S3Credentials | null {
  const [accessKey, secretKey] = [setting('aws_access_key_id'), setting('aws_secret_access_key')]
  if (accessKey && secretKey) return {accessKey, secretKey, sessionToken: setting('aws_session_token') || undefined}
  if (!accessKey && !secretKey) return null
  throw paramError('only one of aws_access_key_id and aws_secret_access_key is set')
}

function temporaryInJson(source: string, text: string): S3Credentials {
  const answer = jsonOrNull(text)
  return temporary(source, (name) => Object(answer)[name])
}

/** The error never quotes the answer, which may have secrets. */
function temporary(source: string, field: (name: string) => unknown): S3Credentials {
  const values = ['AccessKeyId', 'SecretAccessKey', 'Token', 'Expiration'].map(field)
  const [accessKey, secretKey, sessionToken, expiry = ''] = values.map((one) => (typeof one === 'string' ? one : ''))
  const expiresAtMs = Date.parse(expiry)
  if (accessKey && secretKey && sessionToken && expiresAtMs) return {accessKey, secretKey, sessionToken, expiresAtMs}
  throw new Error(`${source} answers without credentials`)
}

async function tokenIn({disk}: ChainEnv, path: string): Promise<string> {
  const bytes = await disk.readFile(path)
  if (bytes === null) throw paramError(`the token file ${path} does not exist`)
  return new TextDecoder().decode(bytes).trim()
}

async function ask(
  {clock}: ChainEnv,
  url: string,
  call: {readonly method: 'GET' | 'PUT' | 'POST'; readonly headers: Record<string, string>; readonly body?: string},
  timeoutMs = serviceTimeoutMs,
): Promise<string> {
  return withTimeout({clock}, timeoutMs, async (signal) => {
    const {statusCode, body} = await request(url, {...call, signal})
    const text = await body.text()
    if (statusCode === 200) return text
    throw new Error(`status ${statusCode} ${/<Code>(\w+)</.exec(text)?.[1] ?? ''}`.trim())
  }).catch((cause: Error) => {
    throw new Error(`no credentials from ${url}: ${cause.message}`, {cause})
  })
}
