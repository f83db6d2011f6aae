import {sentence} from '../../../entity/sentence.js'
import {addressIn, portState} from '../../../env/net/port-state.js'
import {CodedError} from '../../../errors/coded-error.js'
import {exitCode as exitCodes} from '../../../errors/codes.js'
import {Keys} from '../../../meta/keys.js'
import {authorityOf} from '../../../node/etcd-spec.js'
import {handshakeFault, storeFault, unnamedCluster} from '../../diagnosis/store-fault.js'
import {type Message, texts} from '../../messages/message.js'
import {readConfig} from '../../session/config/read-config.js'
import {isVearch} from '../../session/product/product.js'
import {recordsUnder} from '../../session/records/records.js'
import type {Session} from '../../session/session.js'
import {expiredCertificate} from '../../snapshot/answer.js'
import {within} from '../../snapshot/asking.js'
import {rememberedMetadata} from '../../snapshot/remembered-metadata.js'
import {registeredMaster} from '../../snapshot/states/registered-master.js'

const say = texts({
  'store.answers':
    'etcd responds to this machine now; if the error stays, a master may be cut off from it: vearchctl health --explain',
})

/** The operating system answers, however busy etcd is. */
const portTimeoutMs = 500

const probeTimeoutMs = 500

/**
 * The timeout of a command names what was asked last, and most commands ask etcd beside everything else. If etcd answers now, it
 * is not to blame, and nobody must be told to restart it.
 */
export async function checkedTimeout(session: Session, error: CodedError): Promise<CodedError> {
  const {connections, options, isLive} = session
  if (!isLive || error !== session.signal.reason || !error.detail.includes(await connections.place())) return error
  if (!(await doesStoreAnswer(session))) return error
  const detail = sentence`the command did not end within ${options.timeoutMs} ms, although etcd responds`
  const hint = sentence`to see what does not respond: vearchctl health --explain`
  return new CodedError('TIMEOUT', detail, {outcome: error.outcome, hint})
}

function doesStoreAnswer(session: Session): Promise<boolean> {
  const {connections, env, options} = session
  const read = async (signal: AbortSignal) => {
    const {memberPrefix} = new Keys(await session.cluster())
    for await (const _ of (await connections.reader()).pages(memberPrefix, {signal})) break
    return true
  }
  return within(read, env, {signal: options.interrupt, nodeTimeoutMs: probeTimeoutMs}).catch(() => false)
}

/** What to do about an error that etcd caused, also if a master reported it. Null if etcd has no part in it. */
export async function storeAdvice(
  session: Session,
  {errorName, exitCode, detail, outcome, facts}: CodedError,
): Promise<Message | null> {
  // Masters report what etcd did to them as an internal error. All other errors come from an etcd that answers.
  if (!session.isLive || (exitCode !== exitCodes.unreachable && errorName !== 'INTERNAL_ERROR')) return null
  // An error with `facts.context` comes from another cluster, such as the source of `migrate`.
  if (detail.includes(expiredCertificate) || 'context' in facts) return null
  const {connections, target} = session
  const endpoints = await connections.etcdEndpoints()
  const isNamed = [target.conf, target.etcd, target.masters, target.routers].some((given) => given !== null)
  const isOfStore = errorName === 'META_UNREACHABLE' || endpoints.some((endpoint) => detail.includes(endpoint))
  if (isNamed && !isOfStore) return null
  const ports = await Promise.all(
    endpoints.map(async (endpoint) => [endpoint, await portState(addressIn(endpoint), portTimeoutMs)] as const),
  )
  // A change with an unknown outcome has reached a cluster.
  if (!isNamed && outcome !== 'unknown' && ports.every(([, state]) => state === 'closed'))
    return unnamedCluster(endpoints)
  if (!isOfStore) return null
  if (ports.every(([, state]) => state === 'open') && (await doesStoreAnswer(session))) return say('store.answers')
  const handshake = handshakeFault(detail)
  if (handshake !== null) return handshake.advice
  const loaded = target.conf === null ? null : await readConfig(session.env, target.conf)
  const naming = target.etcd === null ? loaded : null
  const {global, masters} = loaded?.config ?? {global: null, masters: []}
  if (global?.self_manage_etcd === true) return storeFault(Object.fromEntries(ports), () => null, naming).advice
  const known = await rememberedMetadata(session, await session.reading())
  const records = known === null ? null : await recordsUnder(known, [known.keys.memberPrefix, known.keys.serverPrefix])
  const hostOf = (endpoint: string) =>
    (records === null ? null : registeredMaster(endpoint, 'etcd_client_port', records)) ??
    masters.find(({address, etcd_client_port}) => authorityOf(address, etcd_client_port) === endpoint) ??
    null
  return storeFault(Object.fromEntries(ports), hostOf, naming, records !== null && isVearch(records)).advice
}
