/**
 * Registers the node at the masters and returns its registration: the address under which they see it, its partitions
 * and their spaces.
 *
 * All masters are tried repeatedly until one answers. A refusal is final: a node of another cluster, or one whose id
 * another machine uses, must not start, and a retry would not change that. A record that the previous run of this node
 * left behind causes no refusal, because it has the same address.
 */

import type {NodeId} from '../../entity/ids.js'
import {sentence} from '../../entity/sentence.js'
import type {Registration} from '../../entity/server.js'
import type {Env} from '../../env/env.js'
import {BackOff} from '../../env/tasks/back-off.js'
import {CodedError, configError} from '../../errors/coded-error.js'
import type {MasterAnswer, MasterClient} from './master-client.js'

const pause = {firstMs: 200, mostMs: 5_000}

export interface Registrant {
  readonly cluster: string
  readonly nodeId: NodeId
}

type Accepted = Extract<MasterAnswer, {accepted: true}>

/** Errors: FOREIGN_NODE_ID, NODE_ID_LIVE_ELSEWHERE, AUTHENTICATION_FAILED, CONFIG_ERROR; the signal's reason. */
export async function register(
  masters: MasterClient,
  registrant: Registrant,
  env: Env,
  signal: AbortSignal,
): Promise<{readonly registration: Registration; readonly master: string}> {
  const {cluster, nodeId} = registrant
  const path = `/register?clusterName=${encodeURIComponent(cluster)}&nodeID=${nodeId}`
  const round = () => ask(masters, {path, ...registrant}, signal)
  const failed = (thrown: unknown, rounds: number) => {
    if (!(thrown instanceof CodedError) || !thrown.retryable) throw thrown
    env.log.warn('ps.register.retry', {round: rounds, error: thrown.message})
  }
  const {data, master} = await new BackOff(env, pause).repeat(round, failed, signal)
  return {registration: complete(data), master}
}

/**
 * Returns the address under which the masters see the caller. This is all that a router needs, and the masters store
 * nothing for it. There is one attempt. Errors: as for `register`, except those about an id; SERVICE_UNAVAILABLE if no
 * master answers.
 */
export async function addressSeen(
  masters: MasterClient,
  cluster: string,
  signal: AbortSignal,
): Promise<{readonly ip: string; readonly master: string}> {
  const path = `/register_router?clusterName=${encodeURIComponent(cluster)}`
  const {data, master} = await ask(masters, {path, cluster, nodeId: null}, signal)
  return {ip: String(data), master}
}

interface Question {
  readonly path: string
  readonly cluster: string
  readonly nodeId: NodeId | null
}

async function ask(masters: MasterClient, question: Question, signal: AbortSignal): Promise<Accepted> {
  const answer = await masters.call(question.path, {}, signal)
  if (!answer.accepted) throw refusal(answer, question)
  return answer
}

/** Adds the fields that Vearch leaves out when they are empty. */
function complete(data: unknown): Registration {
  const {ip = '', p_ids = [], spaces = []} = (data ?? {}) as Partial<Registration>
  return {ip, p_ids, spaces}
}

type Refusal = Extract<MasterAnswer, {accepted: false}>

function refusal({master, status, msg}: Refusal, {cluster, nodeId}: Question): CodedError {
  const said = `master ${master} refused: ${msg}`
  if (status === 401 || status === 403) {
    const hint = sentence`Set the same global.signkey on all nodes of the cluster.`
    return new CodedError('AUTHENTICATION_FAILED', said, {hint})
  }
  if (/has register on ip/.test(msg)) {
    const hint = sentence`If this server has just crashed and has a new address, start it again when its lease has ended. Else stop the other server with id ${nodeId}, or keep this data directory as it is and start with another, empty one.`
    return new CodedError('NODE_ID_LIVE_ELSEWHERE', said, {hint})
  }
  if (/cluster/i.test(msg)) {
    const hint = sentence`This node is configured for cluster ${cluster}. Set the same global.name here and on the masters.`
    return new CodedError('FOREIGN_NODE_ID', said, {hint})
  }
  return configError(`${said} (status ${status})`)
}
