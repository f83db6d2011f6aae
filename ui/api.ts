/**
 * Requests to the router that served the page. An account, if the cluster asks for one, is kept for as long as the tab is
 * open.
 */

interface Envelope {
  readonly code: number
  readonly msg?: string
  readonly data?: unknown
}

/** The code of Vearch for a missing, wrong or insufficient account. */
const authenticationFailed = 3

/** An answer that is an error. */
export class Refusal extends Error {
  constructor(
    message: string,
    readonly isForAccount: boolean,
    readonly status: number,
  ) {
    super(message)
  }
}

/** Called when the router asks for an account. */
let onSignIn = () => {}
const storedAccount = 'account'

export function whenAccountIsNeeded(call: () => void): void {
  onSignIn = call
}

export function signIn(user: string, password: string): void {
  const bytes = new TextEncoder().encode(`${user}:${password}`)
  sessionStorage.setItem(storedAccount, btoa(String.fromCharCode(...bytes)))
}

export function signOut(): void {
  sessionStorage.removeItem(storedAccount)
}

/** Null if nobody is signed in. */
export function accountName(): string | null {
  const account = sessionStorage.getItem(storedAccount)
  if (account === null) return null
  const [name = ''] = atob(account).split(':')
  return new TextDecoder().decode(Uint8Array.from(name, (byte) => byte.charCodeAt(0)))
}

/** Behind a proxy, it may have a path. */
export const routerUrl = new URL('.', location.href).href.slice(0, -1)

let lastingUrl = routerUrl

/** The router for code that people keep. It is another one if a command serves the page from a port of its own. */
export function lastingRouterUrl(): string {
  return lastingUrl
}

export function setLastingRouterUrl(url: string): void {
  lastingUrl = url
}

/** A POST if there is a body. */
export function send(url: string, body: string | null, signal: AbortSignal | null): Promise<Response> {
  const account = sessionStorage.getItem(storedAccount)
  const headers = account === null ? {} : {authorization: `Basic ${account}`}
  return fetch(url, {method: body === null ? 'GET' : 'POST', body, signal, headers})
}

/** Returns the `data` of the answer. Throws a Refusal, or a TypeError if there is no answer. */
export async function ask<T>(
  path: string,
  {body, signal}: {readonly body?: unknown; readonly signal?: AbortSignal | undefined} = {},
): Promise<T> {
  const response = await send(path, body === undefined ? null : JSON.stringify(body), signal ?? null)
  return dataOf(response, await response.text())
}

/** Throws a Refusal if the answer with this text is an error. */
export function dataOf<T>(response: Response, text: string): T {
  const envelope = parse(text)
  if (envelope.code === 0) return envelope.data as T
  const message = envelope.msg ?? `status ${response.status}`
  const isForAccount = response.status === 401 || envelope.code === authenticationFailed
  // An account that is known but lacks a privilege stays signed in.
  if (isForAccount && !/privilege/.test(message)) onSignIn()
  throw new Refusal(message, isForAccount, response.status)
}

// JSON.stringify writes a bigint with all its digits. In a browser without `JSON.rawJSON`, it writes a string.
Object.defineProperty(BigInt.prototype, 'toJSON', {
  value(this: bigint): unknown {
    return (JSON as {rawJSON?(text: string): unknown}).rawJSON?.(String(this)) ?? String(this)
  },
})

/** A bigint if the text is an integer whose digits a number would change. */
export function exactNumber(text: string): number | bigint {
  const number = Number(text)
  return /^[+-]?\d{16,}$/.test(text) && String(number) !== text ? BigInt(text) : number
}

const longInteger = /[[:,\s]-?\d{16,}[\],}\s]/

/** As `JSON.parse`, but long integers keep their digits. */
export function parseExactly(text: string): unknown {
  if (!longInteger.test(text)) return JSON.parse(text)
  return JSON.parse(text, (_, value: unknown, context?: {readonly source?: string}) =>
    typeof value === 'number' && context?.source !== undefined ? exactNumber(context.source) : value,
  )
}

function parse(text: string): Envelope {
  try {
    return parseExactly(text) as Envelope
  } catch {
    return {code: -1, msg: text.slice(0, 200)}
  }
}
