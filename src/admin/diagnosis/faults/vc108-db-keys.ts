import {dbId} from '../../../entity/ids.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {doctorCheck, type Evidence, recordEvidence} from '../finding.js'

const say = texts({
  VC108: 'the keys for id {id} and name {called} contradict each other',
  'VC108.absent': 'missing: {absent}',
})

export const vc108 = doctorCheck({
  code: 'VC108',
  group: 'metadata',
  severity: 'warning',
  title: 'keys of a database contradict each other',
  explanation:
    'A database has three keys: name by id, id by name, and the database record. They are written together. If they differ, a write was interrupted or the keys were edited by hand. The database record is right.',
  *check({metadata}) {
    const {dbs, dbNames, dbIds, broken, keys} = metadata
    const named = [...dbIds.values()].map(({value}) => dbId(Number(value)))
    const ids = new Set([...dbs.keys(), ...dbNames.keys(), ...named])
    for (const id of ids) {
      if (broken.has(keys.db(id))) continue
      const [body, name] = [dbs.get(id), dbNames.get(id)]
      const dbName =
        body?.value.name ?? name?.value ?? [...dbIds].find(([, {value}]) => Number(value) === id)?.[0] ?? ''
      const index = dbIds.get(dbName)
      if (body?.value.name === name?.value && body !== undefined && Number(index?.value) === id) continue
      const evidence: Evidence[] = [
        ...(body === undefined ? [] : [recordEvidence(body, {id, name: body.value.name})]),
        ...(name === undefined ? [] : [recordEvidence(name, {name: name.value})]),
        ...(index === undefined ? [] : [recordEvidence(index, {id: index.value})]),
      ]
      const absent = [
        ...(body === undefined ? [keys.db(id)] : []),
        ...(name === undefined ? [keys.dbName(id)] : []),
        ...(index === undefined ? [keys.dbId(dbName)] : []),
      ]
      yield {
        subject: {kind: 'db', name: dbName === '' ? String(id) : dbName},
        message: absent.length > 0 ? say('VC108.absent', {absent}) : say('VC108', {id, called: dbName}),
        evidence,
        next: shellCommand`vearchctl repair VC108 ${dbName === '' ? id : dbName}`,
      }
    }
  },
})
