/** The value that each of these fields has in all documents of an API key. */
export type KeyFilter = Readonly<Record<string, string | number | bigint>>

/**
 * An account. Stored at `P/user/<name>`. The password is a scrypt hash, or plain text if Vearch wrote the record.
 *
 * An API key has `secret_hash` and the fields after it instead of a password, so a version that would ignore them lets nobody in.
 */
export interface User {
  readonly name: string
  readonly password?: string
  readonly role_name?: string
  /** SHA-256 of the key, which is random and needs no slow hash. */
  readonly secret_hash?: string
  readonly expires_ms?: number
  readonly last_used_ms?: number
  readonly filter?: KeyFilter
}

const weekMs = 7 * 86_400_000

/** Whether it is an API key that was used in the last week, and expires in the next or has expired. */
export function isExpiring(user: User, nowMs: number): user is User & {readonly expires_ms: number} {
  const {expires_ms: endMs = Number.POSITIVE_INFINITY, last_used_ms: usedMs = 0} = user
  return endMs < nowMs + weekMs && usedMs > nowMs - weekMs
}
