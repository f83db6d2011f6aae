import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {spaceName} from '../../snapshot/cluster-snapshot.js'
import {lostSpaces, spacesWithoutDb} from '../../snapshot/replica-facts.js'
import type {Check} from '../check.js'
import {recordEvidence} from '../finding.js'

const say = texts({
  'VC116.title': 'alias of a space that does not exist',
  'VC116.explain': 'Requests through the alias fail. Vearch keeps aliases when it deletes a space.',
  VC116: 'space {target} does not exist',
})

export const vc116: Check = {
  code: 'VC116',
  group: 'metadata',
  severity: 'warning',
  title: say('VC116.title'),
  explanation: say('VC116.explain'),
  needs: ['metadata'],
  check(snapshot) {
    // The alias may be that of a space whose record can be put back.
    if (lostSpaces(snapshot).length + spacesWithoutDb(snapshot).length > 0) return []
    const {aliases, spaces} = snapshot.metadata
    const names = new Set([...spaces.values()].map(({value}) => spaceName(snapshot, value)))
    return [...aliases].flatMap(([name, alias]) => {
      const {db_name, space_name} = alias.value
      const target = `${db_name}/${space_name}`
      if (names.has(target)) return []
      return [
        {
          subject: {kind: 'alias', name},
          message: say('VC116', {target}),
          evidence: [recordEvidence(alias, {db_name, space_name})],
          next: shellCommand`vearchctl alias delete ${name}`,
        },
      ]
    })
  },
}
