/** Finds the routers and the schema of a space. Routers serve documents without masters and etcd, so this works without them too. */
import {isObject} from '../../../entity/json.js'
import {sentence, type Text} from '../../../entity/sentence.js'
import {CodedError} from '../../../errors/coded-error.js'
import {exitCode} from '../../../errors/codes.js'
import type {MasterCalls} from '../../session/master-calls.js'
import {isVearchBuild} from '../../session/product/product.js'
import type {Session} from '../../session/session.js'
import {inNodeTime} from '../../snapshot/asking.js'
import type {SpaceName} from '../entities/space-row.js'
import {cachedSchema, type DocumentSchema, documentSchema} from './document-schema.js'
import {registeredRouters, routerCalls, routerUrls} from './router-calls.js'

export interface OpenSpace {
  readonly calls: MasterCalls
  readonly schema: DocumentSchema
  /** Warns that answers may lack documents although the router does not say so. */
  readonly gaps: readonly Text[]
}

/** Errors: those of `routerUrls` and `documentSchema`. */
export async function openSpace(session: Session, name: SpaceName): Promise<OpenSpace> {
  const routers = await withFallback(session, routerUrls(session), () => rememberedRouters(session))
  const calls = await routerCalls(session, routers)
  const schema = await withFallback(session, documentSchema(calls, name), () => cachedSchema(calls, name))
  return {calls, schema, gaps: await gapsOf(calls, schema)}
}

/** Routers of Vearch leave out the partitions that do not answer. Ours fail, or name them. */
async function gapsOf(calls: MasterCalls, {reported, ranges}: DocumentSchema): Promise<Text[]> {
  const {partitions = 0, partitionNum = 0, isGreen = false} = reported ?? {}
  const of = partitionNum * (ranges?.upperBounds.length ?? 1)
  if (isGreen || partitions >= of || !(await isVearchRouter(calls))) return []
  return [
    sentence`the answer may be incomplete: only ${partitions} of ${of} partitions respond, and Vearch leaves out the others`,
  ]
}

export async function isVearchRouter(calls: MasterCalls): Promise<boolean> {
  const {data} = await calls.get('/')
  return isVearchBuild(isObject(data) ? data.version : null)
}

/** Tries `fallback` if the usual source is late or cannot be reached. If that has nothing either, the usual source decides. */
async function withFallback<T>(session: Session, usual: Promise<T>, fallback: () => Promise<T | null>): Promise<T> {
  // An interrupted command no longer waits for it.
  usual.catch(() => {})
  try {
    return await inNodeTime(session, () => usual)
  } catch (thrown) {
    if (!isUnreachable(thrown)) throw thrown
    return (await fallback().catch(() => null)) ?? usual
  }
}

/** A router reports a master that it cannot reach as an internal error, and so does a master for etcd. */
function isUnreachable(thrown: unknown): boolean {
  return (
    thrown instanceof CodedError && (thrown.exitCode === exitCode.unreachable || thrown.errorName === 'INTERNAL_ERROR')
  )
}

async function rememberedRouters(session: Session): Promise<readonly string[] | null> {
  const {rememberedMetadata} = await import('../../snapshot/remembered-metadata.js')
  const remembered = await rememberedMetadata(session, await session.reading())
  const addresses = remembered === null ? [] : await registeredRouters(remembered)
  return addresses.length === 0 ? null : session.connections.routerUrls(addresses)
}
