/**
 * Adds the etcd of a new master to the one that the other masters run already, so that a cluster grows by entries in
 * `[[masters]]`.
 *
 * The new member begins as a learner, which counts in no majority, and gets a vote when it has the log. So the metadata
 * never waits for a member that has yet to start. If the start fails before that, the learner is removed again.
 */
import {join} from 'node:path'
import type {Config} from '../config/config.js'
import {sentence} from '../entity/sentence.js'
import type {Env} from '../env/env.js'
import {CodedError, toCodedError} from '../errors/coded-error.js'
import {EtcdMaintenance, type EtcdMember} from '../meta/etcd-store-maintenance.js'
import {etcdAccess} from './etcd-address.js'
import {authorityOf, type EtcdSpec, isPeerOf, urlOf} from './etcd-spec.js'
import {type EtcdSupervisor, lostMember} from './etcd-supervisor.js'

/** Where no other master answers in this time, a new cluster starts. */
const questionMs = 1_000
/** Etcd refuses a membership change until its members have been connected for five seconds. */
const changeMs = 20_000
const promotionMs = 2_000
const learnerPollMs = 200

type NewcomerEnv = Pick<Env, 'clock' | 'random' | 'disk' | 'log' | 'failpoints'>

/**
 * Returns null if this member has joined or brings data of its own, or if no etcd of the other masters answers. Otherwise
 * it is a learner there, perhaps since a start that was interrupted. Errors: META_UNREACHABLE if it is a voter there, but has lost its
 * data.
 */
export async function newcomerTo(
  env: NewcomerEnv,
  {config, spec, signal}: {readonly config: Config; readonly spec: EtcdSpec; readonly signal: AbortSignal},
): Promise<EtcdNewcomer | null> {
  const own = authorityOf(spec.host, spec.clientPort)
  const {endpoints, ...user} = await etcdAccess(env.disk, config)
  const others = endpoints.filter((endpoint) => endpoint !== own)
  if (others.length === 0 || (await env.disk.exists(spec.restartMarker))) return null
  const hasData = await env.disk.exists(join(spec.dataDir, 'member'))
  const etcd = new EtcdMaintenance({endpoints: others, ...user}, env)
  try {
    const isThis = ({peerUrls}: EtcdMember) => peerUrls.some((url) => isPeerOf(spec, url))
    const members = await etcd.members({signal, timeoutMs: questionMs}).catch(() => [])
    const {isLearner = false, clientUrls = [], name = spec.name} = members.find(isThis) ?? {}
    if (members.length === 0 || (!isLearner && hasData)) {
      etcd.close()
      return null
    }
    // A member has client URLs once it has run.
    if (!isLearner && clientUrls.length > 0) throw lostMember({...spec, name})
    const isEncrypted = (members.find(isThis) ?? members[0])?.peerUrls[0]?.startsWith('https:') === true
    if (!members.some(isThis)) await addLearner(env, etcd, urlOf(spec.host, spec.peerPort, isEncrypted), signal)
    // Others may have joined meanwhile.
    const joined = await etcd.members({signal, timeoutMs: changeMs})
    const id = joined.find(isThis)?.id ?? ''
    return new EtcdNewcomer(
      env,
      etcd,
      {...spec, isEncrypted, clusterState: 'existing', initialCluster: listed(joined, id, spec)},
      id,
    )
  } catch (thrown) {
    etcd.close()
    throw thrown
  }
}

/** Waits while another master joins, because etcd has one learner at a time. */
async function addLearner(env: NewcomerEnv, etcd: EtcdMaintenance, peerUrl: string, signal: AbortSignal) {
  for (;;) {
    try {
      await etcd.addMember(peerUrl, 'learner', {signal, timeoutMs: changeMs})
      return
    } catch (cause) {
      const {errorName, detail} = toCodedError(cause)
      if (!detail.includes('too many learner')) {
        throw new CodedError(errorName, sentence`the etcd of the other masters does not accept this one: ${detail}`, {
          hint: detail.includes('unhealthy cluster')
            ? sentence`first start or remove the member that does not respond: vearchctl master etcd status`
            : sentence`if a master has embedded metadata, first run there: vearchctl master etcd migrate`,
          cause,
        })
      }
      env.log.info('etcd.waiting', {reason: detail})
      await env.clock.sleep(learnerPollMs, signal)
    }
  }
}

/** A member can only join with the list of exactly those that there are. Members that have yet to start have no name. */
function listed(members: readonly EtcdMember[], own: string, {name: ownName}: EtcdSpec): EtcdSpec['initialCluster'] {
  return members.flatMap(({id, name, peerUrls}) =>
    peerUrls.map((peerUrl) => ({name: id === own ? ownName : name || id, peerUrl})),
  )
}

export class EtcdNewcomer {
  constructor(
    private readonly env: NewcomerEnv,
    private readonly etcd: EtcdMaintenance,
    readonly spec: EtcdSpec,
    private readonly id: string,
  ) {}

  /** Starts the member that `prepare` gives. Resolves when it has a vote. */
  async start(prepare: () => Promise<EtcdSupervisor>): Promise<void> {
    const over = new AbortController()
    this.env.log.info('etcd.joining', {name: this.spec.name, members: this.spec.initialCluster.length})
    try {
      const supervisor = await prepare()
      await Promise.all([supervisor.start(), this.#promoted(over.signal)])
    } catch (thrown) {
      over.abort()
      await this.#leave()
      throw thrown
    } finally {
      this.etcd.close()
    }
  }

  async #promoted(signal: AbortSignal): Promise<void> {
    const {env, etcd, id} = this
    for (;;) {
      const members = await etcd.members({signal, timeoutMs: changeMs})
      if (members.find((member) => member.id === id)?.isLearner !== true) return
      // Refused until the member has the log. A refusal takes the whole timeout if another master is down.
      await etcd.promoteMember(id, {signal, timeoutMs: promotionMs}).catch(() => {})
      await env.clock.sleep(learnerPollMs, signal)
    }
  }

  /** Removes the member, unless it has a vote already. */
  async #leave(): Promise<void> {
    const {env, etcd, id, spec} = this
    try {
      const members = await etcd.members({timeoutMs: questionMs})
      if (members.find((member) => member.id === id)?.isLearner) await etcd.removeMember(id, {timeoutMs: changeMs})
    } catch (thrown) {
      env.log.warn('etcd.leave.failed', {name: spec.name, reason: toCodedError(thrown).detail})
    }
  }
}
