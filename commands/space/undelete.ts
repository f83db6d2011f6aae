import {endGrace} from '../../src/admin/topics/entities/deleted-spaces.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {notifyWarning} from '../../src/cli/output/output.js'
import {string as word} from '../../src/cli/parameters/args.js'
import {integer, string} from '../../src/cli/parameters/flags.js'
import {sentence} from '../../src/entity/sentence.js'

export default class SpaceUndelete extends RequestCommand<typeof SpaceUndelete> {
  static override summary = 'Bring back a deleted space with its aliases, or a dropped date range.'
  static override description =
    'Works until its grace period ends, which `space list --deleted` shows. Documents that were written while a range was dropped stay in the next range, so an id can exist twice.'
  static override examples = [
    '<%= config.bin %> space undelete web/images',
    '<%= config.bin %> space undelete web/visits --range 2025-08',
  ]
  static override args = {space: word({description: 'DB/SPACE', required: true})}
  static override flags = {
    range: string({description: 'a dropped range of the space', helpValue: 'NAME'}),
    id: integer({description: 'which of the deleted spaces of this name; default: the last'}),
    as: string({description: 'another name for the space', helpValue: 'NAME', exclusive: ['range']}),
  }

  async run() {
    if (this.flags.range !== undefined)
      notifyWarning(
        this.words,
        sentence`documents of its dates that were written while the range was dropped stay in the next range, so an id can exist twice; export and delete them before the undelete, and import them afterwards`,
      )
    return this.askAfterReading(async () => {
      const meta = await this.session.readAnew()
      await this.session.require('undelete')
      return [await endGrace(meta, 'undelete', this.args.space, this.flags)]
    })
  }
}
