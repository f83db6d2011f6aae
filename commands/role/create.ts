import {createRole, singleAssignments} from '../../src/admin/topics/entities/requests.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {roleFlags, roleSettings} from '../../src/cli/flags/role-flags.js'
import {string} from '../../src/cli/parameters/args.js'
import {string as text} from '../../src/cli/parameters/flags.js'

export default class RoleCreate extends RequestCommand<typeof RoleCreate> {
  static override summary = 'Create a custom role.'
  static override description = 'The role has only the privileges that you grant.'
  static override examples = [
    '<%= config.bin %> role create reader --grant ResourceSpace=ReadOnly --grant ResourceDocument=ReadOnly',
    '<%= config.bin %> role create shop_app --grant ResourceDocument=WriteRead --confine shop --storage 20GB',
  ]
  static override args = {name: string({description: 'name of the new role', required: true})}
  static override flags = {
    grant: text({description: 'RESOURCE=WriteRead, ReadOnly, WriteOnly or None', multiple: true, required: true}),
    ...roleFlags,
  }

  async run() {
    const granted = Object.entries(singleAssignments(this.flags.grant)).map(([resource, privilege]) => [
      resource,
      String(privilege),
    ])
    return this.ask(createRole(this.args.name, Object.fromEntries(granted), roleSettings(this.flags)))
  }
}
