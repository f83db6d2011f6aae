import {type CodedError, toCodedError} from '../../../errors/coded-error.js'
import type {EtcdAlarm, EtcdMaintenance, EtcdMember} from '../../../meta/etcd-store-maintenance.js'
import type {CallOptions, EtcdEndpointStatus} from '../../../meta/store.js'
import type {Listing} from '../../session/listing.js'

/** One endpoint of the metadata store. */
export interface EtcdLine {
  readonly endpoint: string
  readonly member: string | null
  readonly name: string | null
  readonly role: 'leader' | 'follower' | 'learner' | 'leaderless' | null
  readonly version: string | null
  readonly dbBytes: number | null
  readonly usedBytes: number | null
  readonly revision: number | null
  readonly term: number | null
  readonly alarms: readonly EtcdAlarm['alarm'][]
  /** The reason why the endpoint did not answer. */
  readonly silence: string | null
}

/** Asks every endpoint for its own status, and lists the members that have never started. Errors: META_UNREACHABLE if none answers. */
export async function etcdStatus(etcd: EtcdMaintenance, options: CallOptions): Promise<Listing<EtcdLine>> {
  const ask = async (endpoint: string) => ({
    endpoint,
    answer: await etcd.statusOf(endpoint, options).catch(toCodedError),
  })
  const asked = await Promise.all(etcd.endpoints.map(ask))
  const errors = asked.map(({answer}) => answer).filter((answer) => answer instanceof Error)
  if (errors.length > 0 && errors.length === asked.length) throw errors[0]
  const warnings: string[] = []
  // Only a quorum can tell the alarms, and the roles matter most when there is none.
  const withoutAlarms = (thrown: unknown): EtcdAlarm[] => {
    warnings.push(`the alarms are not known: ${toCodedError(thrown).detail}`)
    return []
  }
  const [members, alarms] = await Promise.all([etcd.members(options), etcd.alarms(options).catch(withoutAlarms)])
  const rows = asked.map(({endpoint, answer}) => lineOf(endpoint, answer, members, alarms))
  for (const {id, peerUrls} of members.filter(({name}) => name === '')) {
    rows.push({...silentLine(String(peerUrls), 'it was added and has never started'), member: id})
  }
  const isPartial = warnings.length > 0 || rows.some(({silence}) => silence !== null)
  const exit = isPartial ? 'partial' : alarms.length > 0 ? 'degraded' : 'ok'
  return {rows, source: `etcd ${etcd.endpoints.join(',')}`, warnings, exit}
}

function lineOf(
  endpoint: string,
  answer: EtcdEndpointStatus | CodedError,
  members: readonly EtcdMember[],
  alarms: readonly EtcdAlarm[],
): EtcdLine {
  if (answer instanceof Error) return silentLine(endpoint, answer.detail)
  const {member, version, dbBytes, usedBytes, revision, term} = answer
  return {
    ...{endpoint, member, version, dbBytes, usedBytes, revision, term},
    name: members.find(({id}) => id === member)?.name ?? null,
    role: roleOf(answer),
    alarms: alarms.filter((alarm) => alarm.member === member).map(({alarm}) => alarm),
    silence: null,
  }
}

function silentLine(endpoint: string, silence: string): EtcdLine {
  const unknown = {member: null, name: null, role: null, version: null, dbBytes: null, usedBytes: null}
  return {endpoint, ...unknown, revision: null, term: null, alarms: [], silence}
}

function roleOf({member, leader, isLearner}: EtcdEndpointStatus): EtcdLine['role'] {
  if (isLearner) return 'learner'
  if (leader === '0') return 'leaderless'
  return leader === member ? 'leader' : 'follower'
}
