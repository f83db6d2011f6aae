import {texts} from '../../messages/message.js'
import {doctorCheck, evidence, ofCluster} from '../finding.js'

const say = texts({VC131: 'last backup from this machine: {at}', 'VC131.never': 'never backed up from this machine'})

const ageMaxMs = 24 * 3_600_000

export const vc131 = doctorCheck({
  code: 'VC131',
  group: 'metadata',
  severity: 'note',
  title: 'no recent metadata backup',
  explanation:
    'The metadata is small, and the cluster does not work without it. A backup takes a second. `vearchctl meta restore --simulate` shows what restoring it would do.',
  needs: ['backups'],
  restsOnAnswers: true,
  *check({lastBackup, takenAtMs}) {
    if (!lastBackup.answered) return
    const {value: atMs, source} = lastBackup
    if (atMs !== null && takenAtMs - atMs <= ageMaxMs) return
    const at = atMs === null ? null : new Date(atMs).toISOString()
    yield {
      subject: ofCluster,
      message: at === null ? say('VC131.never') : say('VC131', {at}),
      evidence: [evidence(source, {last: at})],
      next: 'vearchctl meta backup',
    }
  },
})
