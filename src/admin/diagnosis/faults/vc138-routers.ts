import {texts} from '../../messages/message.js'
import {expiredCertificate, isThere, isTlsMismatch, type NoAnswer} from '../../snapshot/answer.js'
import {type ClusterSnapshot, machineOfRouter} from '../../snapshot/cluster-snapshot.js'
import {isQuotaReached, lacksRouters, routerFaults} from '../../snapshot/states/conditions.js'
import {degradation, doctorCheck, evidence, type Found, keyEvidence, ofCluster, ofRouter, outage} from '../finding.js'
import {nextForSilentProcess, startFacts, usualStart} from '../remedies/start-commands.js'

const say = texts({
  VC138: 'not responding: {detail}; start it again',
  'VC138.stuck':
    'accepts connections but does not respond: the process is busy or frozen; if this lasts, end it and start it again',
  'VC138.taken':
    'it is not running, and another program listens at its address ({detail}): end that or change router.port, then start the router',
  'VC138.expired': 'it runs, but clients refuse its expired certificate',
  'VC138.cutOff':
    'router {router} runs, but does not reach etcd, so it does not notice changes of spaces, servers and accounts',
  'VC138.none':
    'no router is running, so clients cannot reach the documents[; {placeholder} stands for the configuration file of the cluster]',
  'health.noRouter': 'no router serves, so clients cannot reach the documents',
  'health.router': 'router {router} is not responding: {detail}',
})

export const vc138 = doctorCheck({
  code: 'VC138',
  group: 'nodes',
  severity: 'warning',
  title: 'router does not serve',
  explanation:
    'Clients reach documents only through a router. Routers have no data: start the router again on its machine, or start one on another machine and point the clients to it. A router that does not reach etcd works with outdated metadata. `vearchctl router forget` removes one that will not come back, or the former address of one.',
  needs: ['metadata', 'routers'],
  isInHealth: true,
  restsOnAnswers: true,
  check(snapshot) {
    const {metadata, routers, config} = snapshot
    const startRouter = usualStart('router', startFacts(snapshot))
    const isCritical = lacksRouters(snapshot)
    const none = say('health.noRouter')
    if (routers.size === 0 && isCritical) {
      const records = keyEvidence(snapshot, metadata.keys.routerPrefix, {records: 0})
      const message = say('VC138.none', {placeholder: config.answered ? null : 'FILE'})
      const next = startRouter
      return [{severity: 'critical', subject: ofCluster, message, evidence: [records], next, health: outage(none)}]
    }
    const silent = routerFaults(snapshot).map(
      ({address, noAnswer, noAnswer: {detail}, source}): Found => ({
        severity: isCritical ? 'critical' : 'warning',
        subject: ofRouter(address),
        health: isCritical
          ? outage(none, say('health.router', {router: address, detail}))
          : degradation(say('health.router', {router: address, detail})),
        message: faultMessage(noAnswer, address),
        evidence: [evidence(source, {noAnswer: detail})],
        next: nextForSilentProcess(noAnswer, address, metadata.startedRouters.get(address)?.value ?? {}, {
          usual: startRouter,
          machine: machineOfRouter(address),
        }),
      }),
    )
    return [...silent, ...withoutLease(snapshot)]
  },
})

function* withoutLease(snapshot: ClusterSnapshot): Iterable<Found> {
  const {routers, startedRouters, rememberedAtMs} = snapshot.metadata
  if (rememberedAtMs !== undefined || isQuotaReached(snapshot)) return
  for (const [router, {answered, source}] of snapshot.routers) {
    // In a strict bundle of an earlier version, the records have other names than the answers.
    if (!answered || routers.has(router) || !startedRouters.has(router)) continue
    const message = say('VC138.cutOff', {router})
    const next = `vearchctl master etcd status  # on ${machineOfRouter(router)}`
    yield {
      subject: ofRouter(router),
      message,
      evidence: [evidence(source, {lease: null})],
      next,
      health: degradation(message),
    }
  }
}

function faultMessage(noAnswer: NoAnswer, router: string) {
  const {detail, isTaken = false} = noAnswer
  if (detail.includes(expiredCertificate)) return say('VC138.expired')
  if (isTlsMismatch(noAnswer)) return say('health.router', {router, detail})
  if (isTaken) return say('VC138.taken', {detail})
  return isThere(noAnswer) ? say('VC138.stuck') : say('VC138', {detail})
}
