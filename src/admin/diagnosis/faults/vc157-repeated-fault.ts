import {nodeId, partitionId} from '../../../entity/ids.js'
import {elapsedText, texts} from '../../messages/message.js'
import {spaceName} from '../../snapshot/cluster-snapshot.js'
import {serverSymptoms} from '../../snapshot/states/symptoms.js'
import {doctorCheck, evidence, type Found, ofNode, ofPartition, ofSpace} from '../finding.js'

const say = texts({
  'VC157.contact':
    'node {node} has lost contact with it {count} times, first {first} ago and last {last} ago: its network flaps, or its process restarts or pauses',
  'VC157.election':
    'partition {id} has held at least {count} elections, first {first} ago and last {last} ago: its leadership was transferred, or its leaders lost contact or paused',
  'VC157.replica':
    'its replica on node {node} has failed {count} times, first {first} ago and last {last} ago, and was opened again: {error}',
  'VC157.checkpoint':
    'its checkpoint on node {node} has failed {count} times, first {first} ago and last {last} ago, so its log grows and backups wait: {error}',
  'VC157.thread': 'a thread of its engine has crashed or hung {count} times, first {first} ago and last {last} ago',
})

/** After this time without another failure, the finding is a note. */
const acuteMs = 5 * 60_000

export const vc157 = doctorCheck({
  code: 'VC157',
  group: 'nodes',
  severity: 'warning',
  title: 'fault that keeps coming back',
  explanation:
    'Each server remembers for 15 minutes when it lost contact with another one, when a partition held an election, when a replica or a checkpoint failed and when a thread of the engine ended. The cluster looks healthy in between; from the third time on they are reported. The log of the server has the cause of each. A restart clears what a server remembers.',
  needs: ['nodes'],
  restsOnAnswers: true,
  *check(snapshot): Iterable<Found> {
    const told = new Set<string>()
    const isFirst = (subject: string) => !told.has(subject) && told.add(subject)
    const all = serverSymptoms(snapshot).flatMap(([node, {repeated}]) => repeated.map((one) => ({node, ...one})))
    for (const {node, kind, id, count, error, first_ms_ago, last_ms_ago} of all.sort((a, b) => b.count - a.count)) {
      const times = {count, first: elapsedText(first_ms_ago), last: elapsedText(last_ms_ago)}
      const common = {
        severity: last_ms_ago < acuteMs ? 'warning' : 'note',
        evidence: [evidence({from: 'node', node, question: 'partitionInfo'}, {kind, count, first_ms_ago, last_ms_ago})],
        next: `vearchctl node logs ${node}`,
      } as const
      if (kind === 'thread') yield {...common, subject: ofNode(node), message: say('VC157.thread', times)}
      if ((kind === 'replica' || kind === 'checkpoint') && snapshot.partitions.has(partitionId(id)))
        yield {...common, subject: ofPartition(partitionId(id)), message: say(`VC157.${kind}`, {...times, node, error})}
      // An operator may have caused the other kinds, by restarts. So they are notes, and only the worst of a subject is told.
      const space = snapshot.partitions.get(partitionId(id))?.listing?.space.value
      if (kind === 'election' && space !== undefined && isFirst(`${space.db_id}/${space.id}`)) {
        const message = say('VC157.election', {...times, id})
        yield {...common, severity: 'note', subject: ofSpace(spaceName(snapshot, space)), message}
      }
      if (kind === 'contact' && snapshot.nodes.has(nodeId(id)) && isFirst(`${id}`)) {
        const message = say('VC157.contact', {...times, node})
        yield {...common, severity: 'note', subject: ofNode(id), message, next: `vearchctl node logs ${id}`}
      }
    }
  },
})
