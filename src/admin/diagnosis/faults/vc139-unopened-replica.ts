import {beingConverted} from '../../../entity/stored-formats.js'
import {texts} from '../../messages/message.js'
import {listedReplicas} from '../../snapshot/observed-partition.js'
import {hasOnlyOpenFiles, running, servingPartitions} from '../../snapshot/replica-facts.js'
import {doctorCheck, evidence, ofPartition} from '../finding.js'
import {awaitsRestart, replicaRemedy} from '../remedies/replica-commands.js'

const say = texts({
  'VC139.failed': 'node {node} cannot open its replica: {error}',
  'VC139.converting':
    'node {node} serves its replica again when its data of an earlier version is converted: {progress}',
  VC139: 'node {node} has its replica on disk but did not open it: {reason}',
})

export const vc139 = doctorCheck({
  code: 'VC139',
  group: 'partitions',
  severity: 'warning',
  title: 'server did not open a replica that it has',
  explanation:
    'A server opens the replicas that the metadata lists for it when it starts. If the record was wrong or missing at that moment, the data stays on its disk, closed. Restart the server: that loses nothing. If access to a file is denied, give the data directory to the user of the server with `chown -R`; the server then opens the replica by itself.',
  needs: ['metadata', 'nodes'],
  *check(snapshot) {
    for (const observed of servingPartitions(snapshot)) {
      const replicas = listedReplicas(observed)
      for (const replica of replicas) {
        const {node, info, source} = replica
        const error = info?.error ?? ''
        // Damaged data is VC137, and a replica that is being opened is no fault.
        const isOther = /corrupt|being opened/i.test(error) || hasOnlyOpenFiles(replica)
        if (error === '' || source === null || isOther) continue
        const about = {subject: ofPartition(observed.id), evidence: [evidence(source, {error})]}
        if (error.includes(beingConverted)) {
          const message = say('VC139.converting', {node, progress: error.split(': ').at(-1) ?? ''})
          yield {...about, severity: 'note', message, next: 'vearchctl health --wait ok --timeout 1h'}
        } else {
          const next = replicaRemedy(observed, replica, snapshot) ?? `vearchctl node logs ${node}`
          yield {...about, message: say('VC139.failed', {node, error}), next}
        }
      }
      for (const replica of replicas.filter(awaitsRestart)) {
        const {node, unopened} = replica
        yield {
          severity: running(observed).length === 0 ? 'critical' : 'warning',
          subject: ofPartition(observed.id),
          message: say('VC139', {node, reason: unopened?.reason ?? ''}),
          evidence: [evidence({from: 'node', node, question: 'partitionInfo'}, {directory: unopened?.directory ?? ''})],
          next: replicaRemedy(observed, replica, snapshot) ?? `vearchctl why partition ${observed.id}`,
        }
      }
    }
  },
})
