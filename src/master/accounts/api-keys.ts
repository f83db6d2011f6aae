/** Makes API keys. A key is an account without a password, which is listed, given a role and deleted as users are. */
import {createHash} from 'node:crypto'
import {apiKeyText} from '../../entity/account.js'
import {isObject} from '../../entity/json.js'
import type {KeyFilter, User} from '../../entity/user.js'
import {paramError} from '../../errors/coded-error.js'
import type {Dependencies} from '../dependencies.js'

export interface KeyRequest {
  /** Never by default. */
  readonly expires_in_seconds?: number
  readonly filter?: unknown
}

const secretBytes = 32
const lifeSecondsMax = 100 * 365 * 86_400
const filterFieldsMax = 8

/** Returns the key, and what is stored of it. Throws PARAM_ERROR. */
export function newApiKey(
  {clock, random}: Dependencies,
  name: string,
  {expires_in_seconds: seconds, filter}: KeyRequest,
): {readonly key: string; readonly stored: Partial<User>} {
  if (seconds !== undefined && (seconds < 1 || seconds > lifeSecondsMax))
    throw paramError(`expires_in_seconds:[${seconds}] should be 1 to ${lifeSecondsMax}`)
  if (filter !== undefined && !isKeyFilter(filter)) {
    throw paramError(
      `the filter of a key should give 1 to ${filterFieldsMax} fields a text that is not empty or an integer, such as {"tenant": "acme"}`,
    )
  }
  const key = apiKeyText(name, random.bytes(secretBytes))
  const expiry = seconds === undefined ? {} : {expires_ms: clock.wallMs() + seconds * 1_000}
  return {key, stored: {secret_hash: apiKeyHash(key), ...expiry, ...(filter === undefined ? {} : {filter})}}
}

export function apiKeyHash(key: string): string {
  return createHash('sha256').update(key).digest('base64')
}

/** Documents that were given no text have the empty one. */
function isKeyFilter(filter: unknown): filter is KeyFilter {
  const values = isObject(filter) ? Object.values(filter) : []
  const isValue = (value: unknown) =>
    typeof value === 'string' ? value !== '' : typeof value === 'bigint' || Number.isSafeInteger(value)
  return values.length > 0 && values.length <= filterFieldsMax && values.every(isValue)
}
