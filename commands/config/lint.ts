import {checkConfig} from '../../src/admin/session/config/show-config.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {string} from '../../src/cli/parameters/args.js'
import {findingResult} from '../../src/cli/views/config-view.js'

export default class ConfigLint extends BaseCommand<typeof ConfigLint> {
  static override summary = 'Check a configuration file for errors, unknown keys, port conflicts and risky values.'
  static override description =
    'Exit code 0: no problems, or notes only; 10: warnings; 11: errors, no node can start with this file.'
  static override aliases = ['config:validate']
  static override examples = ['<%= config.bin %> config lint config.toml']
  static override args = {file: string({description: 'configuration file; default: --conf'})}

  async run() {
    const findings = await checkConfig(this.env, this.args.file ?? this.globals.conf ?? null)
    return findingResult(findings, this.words.translate)
  }
}
