import {setRole} from '../../src/admin/topics/entities/requests.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {roleFlags, roleSettings} from '../../src/cli/flags/role-flags.js'
import {string} from '../../src/cli/parameters/args.js'
import {sentence} from '../../src/entity/sentence.js'
import {misuse} from '../../src/errors/coded-error.js'

export default class RoleSet extends RequestCommand<typeof RoleSet> {
  static override summary = 'Confine a custom role to databases and spaces, or change its limits.'
  static override description = '--confine replaces the list that the role has. What you do not name stays as it is.'
  static override examples = ['<%= config.bin %> role set shop_app --confine shop,web/images --reads 500']
  static override args = {name: string({description: 'name of the role', required: true})}
  static override flags = roleFlags

  async run() {
    const settings = roleSettings(this.flags)
    if (Object.keys(settings).length > 0) return this.ask(setRole(this.args.name, settings))
    throw misuse(sentence`name what to change: --confine, --reads, --writes or --storage`)
  }
}
