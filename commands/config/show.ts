import {showConfig} from '../../src/admin/session/config/show-config.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {configView} from '../../src/cli/views/config-view.js'

export default class ConfigShow extends BaseCommand<typeof ConfigShow> {
  static override summary = 'Show every setting in effect and where it comes from.'
  static override description =
    'Without --conf, shows the built-in defaults that "node start all" uses. -o wide shows why a default was chosen.'
  static override examples = [
    '<%= config.bin %> config show --conf config.toml',
    '<%= config.bin %> config show ps --conf config.toml -o wide',
  ]
  static override args = {part: string({description: 'table or key, for example ps or ps.rpc_port'})}

  async run() {
    return shown(await showConfig(this.env, this.globals.conf ?? null, this.args.part ?? null), configView)
  }
}
