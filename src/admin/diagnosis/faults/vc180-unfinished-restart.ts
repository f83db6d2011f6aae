import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {restartIn} from '../../session/records/metadata-reader.js'
import {doctorCheck, ofCluster, recordEvidence} from '../finding.js'

const say = texts({VC180: 'the rolling restart has been at step {at} of {of}[ ({name})] since {since}'})

const stepMsMax = 900_000

export const vc180 = doctorCheck({
  code: 'VC180',
  group: 'nodes',
  severity: 'warning',
  title: 'rolling restart is unfinished',
  explanation:
    'A rolling restart has made no step for a quarter of an hour: it waits for a process or for health, was refused a step, or has lost its command with --exec. Masters do not balance meanwhile. Run the command again to see why, or give it up with `vearchctl tasks cancel restart`.',
  *check({metadata, takenAtMs}) {
    const record = restartIn(metadata)
    if (record === undefined || takenAtMs - record.value.changedMs < stepMsMax) return
    const {version, steps, at, changedMs, forced} = record.value
    const since = new Date(changedMs).toISOString()
    const flags = forced?.map((guard) => shellCommand`--force=${guard}`) ?? ['--exec COMMAND']
    yield {
      subject: ofCluster,
      message: say('VC180', {at: at + 1, of: steps.length, name: steps[at]?.name ?? '', since}),
      evidence: [recordEvidence(record, {at, since})],
      next: ['vearchctl node restart --all', ...(version === null ? [] : ['--upgrade']), ...flags].join(' '),
    }
  },
})
