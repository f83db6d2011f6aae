import {createUser} from '../../src/admin/topics/entities/requests.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {newPassword} from '../../src/cli/input/new-password.js'
import {string} from '../../src/cli/parameters/args.js'
import {string as text} from '../../src/cli/parameters/flags.js'

export default class UserCreate extends RequestCommand<typeof UserCreate> {
  static override summary = 'Create a user with a role.'
  static override description =
    'The password is read from a file or asked for, never taken from the command line, where other users could see it.'
  static override examples = ['<%= config.bin %> user create ann --role defaultSpaceAdmin --new-password-file ann.txt']
  static override args = {name: string({description: 'name of the new user', required: true})}
  static override flags = {
    role: text({description: 'role of the user; see vearchctl role list', required: true, helpValue: 'NAME'}),
    'new-password-file': text({description: 'file with the password of the new user', helpValue: 'FILE'}),
  }

  async run() {
    const {role, 'new-password-file': file = null} = this.flags
    const {name} = this.args
    const password = await this.session.onItsOwnTime(() =>
      newPassword(name, {file, disk: this.env.disk, words: this.words}),
    )
    return this.ask(createUser(name, role, password))
  }
}
