import {endGrace} from '../../src/admin/topics/entities/deleted-spaces.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {string as word} from '../../src/cli/parameters/args.js'
import {integer, string} from '../../src/cli/parameters/flags.js'

export default class SpacePurge extends RequestCommand<typeof SpacePurge> {
  static override summary = 'End the grace period of a deleted space or date range.'
  static override description = 'Its documents cannot be recovered. A space that is not deleted is never touched.'
  static override examples = ['<%= config.bin %> space purge web/images --dry-run']
  static override args = {space: word({description: 'DB/SPACE', required: true})}
  static override flags = {
    range: string({description: 'a dropped range of the space', helpValue: 'NAME'}),
    id: integer({description: 'which of the deleted spaces of this name; default: the last'}),
  }

  async run() {
    return this.askAfterReading(async () => {
      const meta = await this.session.readAnew()
      await this.session.require('undelete')
      return [await endGrace(meta, 'purge', this.args.space, this.flags)]
    })
  }
}
