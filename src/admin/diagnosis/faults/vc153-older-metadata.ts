import {texts} from '../../messages/message.js'
import {olderMetadata} from '../../snapshot/older-metadata.js'
import {countAndExamples, doctorCheck, keyEvidence, ofCluster, outage} from '../finding.js'
import {whileStopped} from './vc146-lost-metadata.js'

const say = texts({
  VC153:
    'the metadata is older than the servers, as after a restore of etcd: no request reaches the documents of {count} newer {count|partition|partitions}: {examples}[ and {more} more]',
})

export const vc153 = doctorCheck({
  code: 'VC153',
  group: 'metadata',
  severity: 'critical',
  title: 'the metadata is older than the servers',
  explanation:
    'Servers have documents in partitions that were created after the state that etcd has now. Stop the partition servers, restore newer records, and start them again. A machine on which commands ran before keeps a copy of the records, which the finding then names; otherwise use a newer backup, or recover each space as VC109 tells. Try it with --simulate first, because spaces that the file lacks lose their records. Do not run clean_task before: it deletes these partitions.',
  needs: ['metadata', 'nodes'],
  *check(snapshot) {
    const older = olderMetadata(snapshot)
    if (older === null) return
    const {keys, sequences} = snapshot.metadata
    const message = say('VC153', countAndExamples(older.partitions))
    yield {
      subject: ofCluster,
      message,
      health: outage(message),
      evidence: [keyEvidence(snapshot, keys.sequence('partition'), {value: sequences.get('partition')?.value ?? null})],
      next: whileStopped(older),
    }
  },
})
