import {percent, texts} from '../../messages/message.js'
import {spaceName} from '../../snapshot/cluster-snapshot.js'
import {isServing, running} from '../../snapshot/replica-facts.js'
import {partitionsWith, requestsOf} from '../../snapshot/states/symptoms.js'
import {doctorCheck, evidence, ofPartition} from '../finding.js'

const say = texts({
  VC158: 'it takes {share} of the calls to the {count} partitions of {space}: {requests} in the last minute',
})

/** Fewer calls in a minute are no load. */
const requestsMin = 300
/** How many times the average of its neighbours a hot partition takes. */
const factorMin = 10

export const vc158 = doctorCheck({
  code: 'VC158',
  group: 'partitions',
  severity: 'note',
  title: 'partition that takes most of the load',
  explanation:
    'Documents are spread by the hash of their id, and searches go to every partition. So one partition is this much busier than its neighbours only if clients read or write the same few ids, or name the partition. More partitions do not help then; more replicas spread the reads. `vearchctl top` shows the rate of each partition.',
  needs: ['metadata', 'nodes'],
  *check(snapshot) {
    for (const observed of partitionsWith(snapshot, (info) => info.requests).filter(isServing)) {
      const {requests = 0} = requestsOf(observed) ?? {}
      if (requests < requestsMin) continue
      const {space, partition} = observed.listing
      // The newest date range is expected to be the busiest.
      const range = space.value.partitions.filter(({name}) => name === partition.name)
      const all = range.flatMap(({id}) => snapshot.partitions.get(id) ?? []).filter((one) => running(one).length > 0)
      const total = all.reduce((sum, one) => sum + (requestsOf(one)?.requests ?? 0), 0)
      if (all.length < 2 || requests * (all.length - 1) < factorMin * (total - requests)) continue
      const share = percent(requests / total)
      yield {
        subject: ofPartition(observed.id),
        message: say('VC158', {share, requests, count: all.length, space: spaceName(snapshot, space.value)}),
        evidence: running(observed).map(({info, source}) => evidence(source, {requests: info.requests?.requests ?? 0})),
        next: 'vearchctl requests list',
      }
    }
  },
})
