import {changePassword} from '../../src/admin/topics/entities/requests.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {newPassword} from '../../src/cli/input/new-password.js'
import {string} from '../../src/cli/parameters/args.js'
import {string as text} from '../../src/cli/parameters/flags.js'

export default class UserPasswd extends RequestCommand<typeof UserPasswd> {
  static override summary = 'Change the password of a user.'
  static override description =
    'The new password is read from a file or asked for. root can change every password, other users only their own. The old password is the one that the command itself uses; afterwards, pass the new one with --password-file.'
  static override examples = [
    '<%= config.bin %> user passwd ann --new-password-file ann.txt',
    '<%= config.bin %> user passwd ann --user ann --password-file old.txt --new-password-file new.txt',
  ]
  static override args = {name: string({description: 'name of the user', required: true})}
  static override flags = {
    'new-password-file': text({description: 'file with the new password', helpValue: 'FILE'}),
  }

  async run() {
    const {'new-password-file': file = null} = this.flags
    const {name} = this.args
    const [requester, password] = await this.session.onItsOwnTime(async () => [
      await this.session.connections.credentials(),
      await newPassword(name, {file, disk: this.env.disk, words: this.words}),
    ])
    return this.ask(changePassword(name, password, requester.user === name ? requester.password : null))
  }
}
