import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shownRows} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {lineView} from '../../src/cli/views/config-view.js'
import {everyRole} from '../../src/config/key.js'

export default class ConfigTemplate extends BaseCommand<typeof ConfigTemplate> {
  static override summary = 'Print a new configuration file that explains every key.'
  static override description = 'Keys with a default are commented out. Fill in the remaining ones.'
  static override examples = ['<%= config.bin %> config template ps > config.toml']
  static override args = {role: string({description: 'role; default: all', options: [...everyRole]})}

  async run() {
    const {configTemplate} = await import('../../src/config/template.js')
    const text = configTemplate(everyRole.find((role) => role === this.args.role) ?? null)
    const rows = text
      .trimEnd()
      .split('\n')
      .map((line) => ({line}))
    return {...shownRows(rows, lineView), text}
  }
}
