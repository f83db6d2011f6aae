import {muteFinding} from '../../src/admin/topics/meta/mute-finding.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {duration} from '../../src/cli/flags/value-flags.js'
import {string} from '../../src/cli/parameters/args.js'
import {string as text} from '../../src/cli/parameters/flags.js'
import {muteView} from '../../src/cli/views/finding-view.js'

export default class DoctorMute extends BaseCommand<typeof DoctorMute> {
  static override summary = 'Hide a finding for a limited time.'
  static override description =
    'Applies to everyone who checks this cluster, for at most 30 days. The doctor still reports how many findings are muted.'
  static override examples = [
    "<%= config.bin %> doctor mute VC103 'partition 3' --ttl 4h --reason 'node 4 gets a new disk'",
    '<%= config.bin %> doctor mute VC131 --ttl 24h --reason "no backups here"',
  ]
  static override args = {
    code: string({description: 'code of the check, for example VC103', required: true}),
    subject: string({description: "subject of one finding, for example 'partition 3'; default: all"}),
  }
  static override flags = {
    reason: text({description: 'reason, shown to other operators', required: true}),
    ttl: duration({description: 'how long to mute, at most 30 days', required: true, helpValue: '4h'}),
  }

  async run() {
    const {code, subject = null} = this.args
    const {reason, ttl: ttlMs} = this.flags
    const change = await muteFinding(
      await this.session.reading(),
      {code, subject, reason, ttlMs},
      this.env.clock.wallMs(),
    )
    return this.change(change, muteView)
  }
}
