import {changePrivileges} from '../../src/admin/topics/entities/requests.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {string} from '../../src/cli/parameters/args.js'

export default class RoleRevoke extends RequestCommand<typeof RoleRevoke> {
  static override strict = false
  static override summary = 'Take privileges from a custom role.'
  static override description = 'The role loses every access to the resources that you name.'
  static override examples = ['<%= config.bin %> role revoke reader ResourceDocument']
  static override args = {
    name: string({description: 'name of the role', required: true}),
    resource: string({description: 'one or more resources; see vearchctl role show', required: true}),
  }

  async run() {
    const [, ...resources] = this.argvWords
    // Masters want a privilege for each resource, and ignore it.
    const privileges = Object.fromEntries(resources.map((resource) => [resource, 'WriteRead']))
    return this.ask(changePrivileges(this.args.name, 'Revoke', privileges))
  }
}
