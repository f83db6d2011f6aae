import {addressIn} from '../../../env/net/port-state.js'
import {authorityOf} from '../../../node/etcd-spec.js'
import {texts} from '../../messages/message.js'
import {isNotResponding, isThere, masterUrlOf} from '../../snapshot/answer.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {masterNamed, registeredMaster} from '../../snapshot/states/registered-master.js'
import {degradation, doctorCheck, evidence, ofCluster, ofMaster} from '../finding.js'
import {nextForSilentProcess, startFacts, usualStart} from '../remedies/start-commands.js'
import {observedStoreFault} from '../store-fault.js'

const say = texts({
  VC140: 'not responding: {detail}',
  'VC140.unregistered':
    'not responding, and no master is registered at this address ({detail}): start it; if it was removed, that needs an empty data directory, or take it out of the configuration files',
  'VC140.stuck':
    'accepts connections but does not respond: the process is busy or frozen; if this lasts, end it and start it again',
  'VC140.taken':
    'it is not running, and another program listens at its address ({detail}): end that or change api_port, then start the master',
  'VC140.cutOff':
    'it does not reach etcd, so it does no work: look at the network between its machine and the members of etcd',
  'health.masterWithoutStore': 'master {master}[ at {address}] does not reach etcd',
  'health.master': 'master {master}[ at {address}] is not responding: {detail}',
})

export const vc140 = doctorCheck({
  code: 'VC140',
  group: 'nodes',
  severity: 'warning',
  title: 'master or etcd does not respond',
  explanation:
    'Without etcd, documents can be written and read, but nothing in the metadata can be changed and no failed server is replaced. A master that manages an etcd member starts it again, with its data.',
  isInHealth: true,
  restsOnAnswers: true,
  isOfMasters: true,
  *check(snapshot) {
    const {masters, store, metadata} = snapshot
    const fault = observedStoreFault(snapshot)
    if (fault !== null && !store.answered && isNotResponding(store.noAnswer)) {
      const says = evidence(store.source, {noAnswer: store.noAnswer.detail})
      yield {subject: ofCluster, message: fault.message, evidence: [says], next: fault.next}
    }
    for (const answer of masters) {
      const name = masterUrlOf(answer)
      if (answer.answered && answer.value.isCutOff && store.answered) {
        yield {
          subject: ofMaster(name),
          health: degradation(say('health.masterWithoutStore', masterNamed(name, metadata))),
          message: say('VC140.cutOff'),
          evidence: [evidence(answer.source, {cut_off: true})],
          next: 'vearchctl master etcd status',
        }
      }
      if (answer.answered || !isNotResponding(answer.noAnswer)) continue
      const {source, noAnswer} = answer
      const started = registeredMaster(name, 'api_port', metadata)
      const facts = startFacts(snapshot)
      const isUnregistered = started === null && masters.some(({answered}) => answered)
      yield {
        subject: ofMaster(name),
        health: degradation(say('health.master', {...masterNamed(name, metadata), detail: noAnswer.detail})),
        message:
          noAnswer.isTaken === true
            ? say('VC140.taken', {detail: noAnswer.detail})
            : isThere(noAnswer)
              ? say('VC140.stuck')
              : say(isUnregistered ? 'VC140.unregistered' : 'VC140', {detail: noAnswer.detail}),
        evidence: [evidence(source, {noAnswer: noAnswer.detail})],
        next: nextForSilentProcess(noAnswer, name, started ?? {}, {
          usual: usualStart('master', {...facts, master: masterName(name, snapshot)}),
          port: facts.isVearch ? addressIn(name).port : undefined,
          machine: URL.canParse(name) ? new URL(name).hostname : name,
        }),
      }
    }
  },
})

/** Several masters may share a machine, where the address does not tell which one is to start. */
function masterName(url: string, {config}: ClusterSnapshot): string | undefined {
  const listed = config.answered ? (config.value.config?.masters ?? []) : []
  const own = listed.find(({address, api_port}) => url.endsWith(`/${authorityOf(address, api_port)}`))
  return listed.length > 1 ? own?.name : undefined
}
