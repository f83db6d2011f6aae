import {configDifference} from '../../src/admin/session/config/config-difference.js'

import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {configDifferenceView} from '../../src/cli/views/config-view.js'

export default class ConfigDiff extends BaseCommand<typeof ConfigDiff> {
  static override summary = 'Compare the settings of two configuration files or running partition servers.'
  static override description =
    'Compares the values in effect, including defaults; comments and the order of keys do not matter. A number is the id of a running server, which is asked for its settings. Requires vearchctl servers; original Vearch servers do not support it. Secrets are compared but not shown. Exit code 12 if there are differences.'
  static override examples = [
    '<%= config.bin %> config diff ps1.toml ps2.toml',
    '<%= config.bin %> config diff 3 4',
    '<%= config.bin %> config diff ps1.toml 3 --conf config.toml',
  ]
  static override args = {
    before: string({description: 'configuration file, or id of a running server', required: true}),
    after: string({description: 'configuration file or server id to compare with', required: true}),
  }

  async run() {
    const sources = {env: this.env, session: () => this.session}
    return shown(await configDifference(sources, this.args.before, this.args.after), configDifferenceView)
  }
}
