/** `node show` and `why node` for a master or a router: its state, and the findings about it. */

import {sentence} from '../../../entity/sentence.js'
import {withoutScheme} from '../../../entity/server.js'
import {misuse, notFound} from '../../../errors/coded-error.js'
import {diagnose} from '../../diagnosis/diagnose.js'
import {type Cause, cause, evidence, type Finding, recordEvidence} from '../../diagnosis/finding.js'
import {texts} from '../../messages/message.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {type ObservedProcess, observedProcesses, type ProcessLine} from './process-line.js'

const say = texts({
  'why.process': '{role} {name}[ at {address}] is {state}',
  'why.process.up': '{role} {name}[ at {address}] is up',
  'why.process.silent': '{role} {name}[ at {address}] does not respond',
})

export interface ProcessCard {
  readonly node: ProcessLine
  /** Why the process did not answer; null if it did. */
  readonly silence: string | null
  readonly findings: readonly Finding[]
}

/** `name` is the name of a master, or the address of a master or router. Errors: NOT_FOUND; USAGE if several have it. */
export function processCard(snapshot: ClusterSnapshot, name: string): ProcessCard {
  const {line, answer} = processNamed(snapshot, name)
  const isAbout = ({subject}: Finding) =>
    subject.kind === line.role && [line.name, line.address].includes(withoutScheme(subject.name))
  const silence = answer?.answered === false ? answer.noAnswer.detail : null
  return {node: line, silence, findings: diagnose(snapshot).findings.filter(isAbout)}
}

/** Errors: those of `processCard`. */
export function whyProcess(snapshot: ClusterSnapshot, name: string): Cause {
  const {line, record, answer} = processNamed(snapshot, name)
  const {silence, findings} = processCard(snapshot, name)
  const {role, address, state} = line
  return cause(say('why.process', {role, name: line.name, address: address === line.name ? null : address, state}), {
    evidence: [
      ...(record === undefined ? [] : [recordEvidence(record, {address})]),
      ...(answer === undefined
        ? []
        : [evidence(answer.source, silence === null ? {version: line.version} : {noAnswer: silence})]),
    ],
    because: findings.map(({message, next}) => cause(message, {next})),
  })
}

/** Errors: those of `processCard`. */
export function processNamed(snapshot: ClusterSnapshot, name: string): ObservedProcess {
  const [found, other] = observedProcesses(snapshot).filter(({line}) => line.name === name || line.address === name)
  const hint = 'vearchctl node list --live'
  if (found === undefined) throw notFound(sentence`no master or router is called ${name}`, hint)
  if (other !== undefined) throw misuse(sentence`a master and a router are called ${name}: add the port`, hint)
  return found
}
