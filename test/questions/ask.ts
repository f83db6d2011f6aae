import {parseJson, stringifyJson} from '../../src/entity/json.js'

/** Returns the `data` of a router's answer, with all digits of its numbers, and throws its `msg`. */
// biome-ignore lint/suspicious/noExplicitAny: each test knows the answer that it expects
export async function ask(url: string, method: string, path: string, body?: unknown): Promise<any> {
  const response = await fetch(`${url}${path}?timeout=60000`, {
    method,
    body: body === undefined ? null : stringifyJson(body),
  })
  const {code, msg, data} = parseJson(await response.text()) as {code: number; msg: string; data: unknown}
  if (code !== 0) throw new Error(msg)
  return data
}
