import {isObject} from '../../../entity/json.js'
import {sentence} from '../../../entity/sentence.js'
import {notFound} from '../../../errors/coded-error.js'
import {keyValuesUnder, type MetaReading} from '../../../meta/reading.js'
import {MasterCalls} from '../../session/master-calls.js'
import type {Session} from '../../session/session.js'
import {inNodeTime} from '../../snapshot/asking.js'

/** URLs of the routers that the target names, or else of those that are registered. Errors: GUARD_FAILED, NOT_FOUND. */
export async function routerUrls(session: Session): Promise<readonly string[]> {
  session.requireLive(sentence`a snapshot or an old revision has no documents`)
  const addresses = session.target.routers ?? (await registeredRouters(await session.reading()))
  if (addresses.length > 0) return session.connections.routerUrls(addresses)
  await session.requireCluster()
  throw notFound(
    sentence`no router is registered`,
    sentence`start one with vearchctl node start router, or name one with --router HOST:PORT`,
  )
}

export async function registeredRouters(reading: MetaReading): Promise<string[]> {
  return (await keyValuesUnder(reading, reading.keys.routerPrefix)).map(({value}) => new TextDecoder().decode(value))
}

/** The routers' own API. They are asked one after the other until one answers. */
export async function routerCalls(session: Session, routers: readonly string[]): Promise<MasterCalls> {
  const {connections, signal, options} = session
  const access = await connections.httpAccess()
  const onAsk = (question: string) => options.onAsk?.(question)
  return new MasterCalls({masters: routers, ...access, signal, kind: 'router', onAsk})
}

/** Whether all of the routers take vectors as base64. One that does not answer counts as if it did not. */
export async function takeBase64(session: Session, routers: readonly string[]): Promise<boolean> {
  const answers = await Promise.all(
    routers.map(async (router) => {
      const calls = await routerCalls(session, [router])
      return inNodeTime(session, (until) => calls.call('GET', '/', undefined, until)).catch(() => null)
    }),
  )
  session.signal.throwIfAborted()
  const formatsIn = (data: unknown) => (isObject(data) && Array.isArray(data.vector_formats) ? data.vector_formats : [])
  return answers.every((answer) => formatsIn(answer?.data).includes('base64'))
}
