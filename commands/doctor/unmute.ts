import {unmuteFinding} from '../../src/admin/topics/meta/mute-finding.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {string} from '../../src/cli/parameters/args.js'
import {muteView} from '../../src/cli/views/finding-view.js'

export default class DoctorUnmute extends BaseCommand<typeof DoctorUnmute> {
  static override summary = 'Show a muted finding again.'
  static override examples = ["<%= config.bin %> doctor unmute VC103 'partition 3'"]
  static override args = {
    code: string({description: 'code of the check, for example VC103', required: true}),
    subject: string({description: "subject that was muted, for example 'partition 3'"}),
  }

  async run() {
    const {code, subject = null} = this.args
    const change = await unmuteFinding(await this.session.reading(), code, subject)
    return this.change(change, muteView)
  }
}
