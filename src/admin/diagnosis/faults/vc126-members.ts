import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {doctorCheck, evidence, ofMaster, recordEvidence} from '../finding.js'

const say = texts({
  VC126: 'it is a member of etcd, but {key} does not exist',
  'VC126.gone': 'it is registered as member {id}, which etcd does not have',
})

export const vc126 = doctorCheck({
  code: 'VC126',
  group: 'metadata',
  severity: 'warning',
  title: 'masters and etcd members differ',
  explanation:
    'Each master registers itself under /member/. Routers and servers read their list of masters from there: they try a surplus entry in vain and never use a master that is missing.',
  needs: ['metadata', 'masters'],
  *check({metadata, masters}) {
    const reporting = masters.find((answer) => answer.answered && answer.value.members.length > 0)
    if (reporting?.answered !== true) return
    const {source, value} = reporting
    const ofEtcd = new Set(value.members.map(({id}) => id))
    for (const [id, record] of metadata.members) {
      if (ofEtcd.has(id)) continue
      yield {
        subject: ofMaster(record.value.name),
        message: say('VC126.gone', {id}),
        evidence: [recordEvidence(record, {name: record.value.name}), evidence(source, {members: [...ofEtcd]})],
        next: shellCommand`vearchctl meta get ${record.key}`,
      }
    }
    for (const {id, name, clientUrls} of value.members) {
      if (metadata.members.has(id)) continue
      yield {
        subject: ofMaster(name === '' ? id : name),
        message: say('VC126', {key: metadata.keys.member(id)}),
        evidence: [evidence(source, {ID: id, name, clientURLs: clientUrls})],
        next: 'vearchctl master members list',
      }
    }
  },
})
