import {elapsedText, texts} from '../../messages/message.js'
import {leaderOf, votingReplicas} from '../../snapshot/observed-partition.js'
import {running, unconfirmedBy} from '../../snapshot/replica-facts.js'
import {fullResources} from '../../snapshot/states/conditions.js'
import {partitionHealth} from '../../snapshot/states/partition-health.js'
import {failingCallsAt, partitionsWith} from '../../snapshot/states/symptoms.js'
import {doctorCheck, evidence, type Found, ofPartition} from '../finding.js'

const say = texts({
  VC154: 'node {node} has failed every {call} for {time}, {count} in all: {error}',
  'VC154.stalled':
    'node {node} applies no new entries: its engine or its disk is slow or hangs, the disk is full, or the entries do not reach it',
})

export const vc154 = doctorCheck({
  code: 'VC154',
  group: 'partitions',
  severity: 'warning',
  title: 'replica that does not serve',
  explanation:
    'The server answers commands, but this replica has failed all reads or all writes for 10 seconds, or applies no entries. Its disk may hang, a thread of its engine may be stuck, or the machine may be overloaded. Read its log, and look at `vearchctl requests list`. If the replica leads and there are others, `vearchctl partitions transfer-leader` brings writes back. A restart of the server loses no acknowledged write.',
  needs: ['nodes'],
  restsOnAnswers: true,
  *check(snapshot): Iterable<Found> {
    for (const observed of partitionsWith(snapshot, (info) => info.stalled ?? info.failing_calls)) {
      // VC123 and VC147 say why these writes fail.
      const refuses = observed.record?.value.resourceExhausted === true || unconfirmedBy(observed).length > 0
      for (const {node, info, source} of running(observed)) {
        const failing = failingCallsAt(node, observed).filter(
          ({call}) => call !== 'write' || !(refuses || info.stalled),
        )
        if (failing.length === 0 && !info.stalled) continue
        const {writable, readable} = partitionHealth(observed, snapshot)
        const isFull = fullResources(snapshot).some((use) => use.node === node && use.isOver && use.resource === 'disk')
        const next = isFull ? `vearchctl partitions disk --node ${node}` : `vearchctl node logs ${node}`
        const about = (isCritical: boolean) =>
          ({subject: ofPartition(observed.id), next, severity: isCritical ? 'critical' : 'warning'}) as const
        // A new replica applies nothing while it fetches its state; VC141 shows that.
        if (info.stalled && votingReplicas(observed).includes(node)) {
          yield {
            ...about(node === leaderOf(observed) && writable === false),
            message: say('VC154.stalled', {node}),
            evidence: [evidence(source, {stalled: true})],
          }
        }
        for (const {call, count, for_ms, error} of failing) {
          yield {
            ...about((call === 'write' ? writable : readable) === false),
            message: say('VC154', {node, call, count, error, time: elapsedText(for_ms)}),
            evidence: [evidence(source, {call, count, for_ms})],
          }
        }
      }
    }
  },
})
