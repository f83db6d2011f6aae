import {standsFor} from '../../../entity/alias.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {spaceName} from '../../snapshot/cluster-snapshot.js'
import {lostSpaces, spacesWithoutDb} from '../../snapshot/replica-facts.js'
import {doctorCheck, recordEvidence} from '../finding.js'

const say = texts({VC116: 'space {target} does not exist'})

export const vc116 = doctorCheck({
  code: 'VC116',
  group: 'metadata',
  severity: 'warning',
  title: 'alias of a space that does not exist',
  explanation: 'Requests through the alias fail. Vearch keeps aliases when it deletes a space.',
  *check(snapshot) {
    // The alias may be that of a space whose record can be put back.
    if (lostSpaces(snapshot).length + spacesWithoutDb(snapshot).length > 0) return
    const {aliases, spaces} = snapshot.metadata
    const byName = new Map([...spaces.values()].map(({value}) => [spaceName(snapshot, value), value]))
    for (const [name, alias] of aliases) {
      const {db_name, space_name} = alias.value
      const target = `${db_name}/${space_name}`
      const space = byName.get(target)
      if (space !== undefined && standsFor(alias.value, space)) continue
      yield {
        subject: {kind: 'alias', name},
        message: say('VC116', {target: space === undefined ? target : `${target} (id ${alias.value.space_id})`}),
        evidence: [recordEvidence(alias, {db_name, space_name})],
        next: shellCommand`vearchctl alias delete ${name}`,
      }
    }
  },
})
