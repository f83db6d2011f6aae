import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import type {Check} from '../check.js'
import {evidence, type Found, recordEvidence} from '../finding.js'

const say = texts({
  'VC126.title': 'masters and etcd members differ',
  'VC126.explain':
    'Each master registers itself under /member/. Routers and servers read their list of masters from there: they try a surplus entry in vain and never use a master that is missing.',
  VC126: 'it is a member of etcd, but {key} does not exist',
  'VC126.gone': 'it is registered as member {id}, which etcd does not have',
})

export const vc126: Check = {
  code: 'VC126',
  group: 'metadata',
  severity: 'warning',
  title: say('VC126.title'),
  explanation: say('VC126.explain'),
  needs: ['metadata', 'masters'],
  check({metadata, masters}) {
    const reporting = masters.find((answer) => answer.answered && answer.value.members.length > 0)
    if (reporting?.answered !== true) return []
    const {source, value} = reporting
    const ofEtcd = new Map(value.members.map((member) => [member.id, member]))
    const gone = [...metadata.members].flatMap(([id, record]): Found[] =>
      ofEtcd.has(id)
        ? []
        : [
            {
              subject: {kind: 'master', name: record.value.name},
              message: say('VC126.gone', {id}),
              evidence: [
                recordEvidence(record, {name: record.value.name}),
                evidence(source, {members: [...ofEtcd.keys()]}),
              ],
              next: shellCommand`vearchctl meta get ${record.key}`,
            },
          ],
    )
    const unannounced = value.members.flatMap(({id, name, clientUrls}): Found[] =>
      metadata.members.has(id)
        ? []
        : [
            {
              subject: {kind: 'master', name: name === '' ? id : name},
              message: say('VC126', {key: metadata.keys.member(id)}),
              evidence: [evidence(source, {ID: id, name, clientURLs: clientUrls})],
              next: 'vearchctl master members list',
            },
          ],
    )
    return [...gone, ...unannounced]
  },
}
