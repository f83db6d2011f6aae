import {changePrivileges, singleAssignments} from '../../src/admin/topics/entities/requests.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {string} from '../../src/cli/parameters/args.js'

export default class RoleGrant extends RequestCommand<typeof RoleGrant> {
  static override strict = false
  static override summary = 'Add privileges to a custom role.'
  static override description =
    'Privileges add up: ReadOnly and WriteOnly make WriteRead. Users of the role have them at once.'
  static override examples = ['<%= config.bin %> role grant reader ResourceDocument=ReadOnly']
  static override args = {
    name: string({description: 'name of the role', required: true}),
    privilege: string({description: 'one or more of RESOURCE=WriteRead, ReadOnly or WriteOnly', required: true}),
  }

  async run() {
    const [, ...words] = this.argvWords
    return this.ask(changePrivileges(this.args.name, 'Grant', singleAssignments(words)))
  }
}
