import {Scope} from '../../../entity/account.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {percent, texts} from '../../messages/message.js'
import {dbNameOf} from '../../snapshot/cluster-snapshot.js'
import {sizeOf} from '../../snapshot/observed-partition.js'
import {doctorCheck, recordEvidence} from '../finding.js'

const say = texts({VC186: 'the spaces of role {name} take {used} of its limit of storage'})

const warnFrom = 0.9

export const vc186 = doctorCheck({
  code: 'VC186',
  group: 'resources',
  severity: 'warning',
  title: 'the storage of a role is nearly used up',
  explanation:
    'At its limit, the upserts, updates, restores and undeletions of a role are refused. Delete spaces or documents, or raise the limit with vearchctl role set. Deleted documents count until their segments are merged, which POST /index/forcemerge does at once.',
  needs: ['metadata', 'nodes'],
  *check({metadata, partitions}) {
    for (const record of metadata.roles.values()) {
      const {name, confined_to: places, limits: {storage_bytes: limit} = {}} = record.value
      if (limit === undefined || places === undefined) continue
      const scope = new Scope(places)
      let bytes = 0
      for (const {value: space} of metadata.spaces.values()) {
        if (!scope.has(dbNameOf(metadata, space.db_id) ?? '', space.name)) continue
        for (const observed of space.partitions.flatMap(({id}) => partitions.get(id) ?? []))
          bytes += (sizeOf(observed) ?? 0) * space.replica_num
      }
      if (bytes < limit * warnFrom) continue
      yield {
        subject: {kind: 'key', name: record.key},
        message: say('VC186', {name, used: percent(bytes / limit)}),
        evidence: [recordEvidence(record, {storage_bytes: limit, used_bytes: bytes})],
        next: shellCommand`vearchctl role show ${name}`,
      }
    }
  },
})
