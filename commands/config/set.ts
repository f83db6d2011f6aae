import {setConfigValue} from '../../src/admin/session/config/change-config.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {configChangeView} from '../../src/cli/views/config-view.js'
import {sentence} from '../../src/entity/sentence.js'
import {misuse, refused} from '../../src/errors/coded-error.js'

export default class ConfigSet extends BaseCommand<typeof ConfigSet> {
  static override summary = 'Change one value in a configuration file, keeping the rest of the file.'
  static override description =
    'Comments are kept. An invalid value is refused, and the file is not changed. A node reads its file only when it starts, so restart it afterwards.'
  static override examples = [
    '<%= config.bin %> config set ps.rpc_port 8085 --conf config.toml',
    '<%= config.bin %> config set masters[0].address 10.0.0.1 --conf config.toml --dry-run',
  ]
  static override args = {
    key: string({description: 'key, as shown by vearchctl config show', required: true}),
    value: string({description: 'value in TOML syntax; strings need no quotes', required: true}),
  }

  async run() {
    const {conf: file, 'dry-run': isDryRun, 'read-only': isReadOnly} = this.globals
    if (file === undefined) throw misuse(sentence`--conf is missing`, sentence`example: --conf config.toml`)
    if (isReadOnly && !isDryRun) throw refused(sentence`changes are not allowed: read-only by --read-only`)
    const {key, value} = this.args
    return shown(await setConfigValue(this.env, {file, key, value, isDryRun}), configChangeView)
  }
}
