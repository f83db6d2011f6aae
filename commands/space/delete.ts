import {keysOf} from '../../src/admin/topics/entities/master-request.js'
import {deleteSpace} from '../../src/admin/topics/entities/requests.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean} from '../../src/cli/parameters/flags.js'

export default class SpaceDelete extends RequestCommand<typeof SpaceDelete> {
  static override summary = 'Delete a space and all its documents.'
  static override description =
    'Its name is free at once. `space undelete` brings it back during a grace period, a day by default. Vearch has none.'
  static override examples = ['<%= config.bin %> space delete web/images --dry-run']
  static override args = {space: string({description: 'DB/SPACE', required: true})}
  static override flags = {purge: boolean({description: 'skip the grace period: the documents cannot be recovered'})}

  async run() {
    const keys = await keysOf(this.session)
    return this.askAbout(this.args.space, (row) => deleteSpace(row, keys, this.flags.purge))
  }
}
