import {keysOf} from '../../../src/admin/topics/entities/master-request.js'
import {dropRange} from '../../../src/admin/topics/entities/partition-requests.js'
import {RequestCommand} from '../../../src/cli/command/request-command.js'
import {string} from '../../../src/cli/parameters/args.js'
import {boolean} from '../../../src/cli/parameters/flags.js'

export default class SpaceRangesDrop extends RequestCommand<typeof SpaceRangesDrop> {
  static override summary = 'Drop a date range of a space, with all its documents.'
  static override description =
    'New documents of these dates go to the next range. `space undelete --range` brings it back during a grace period, a day by default. Vearch has none.'
  static override examples = ['<%= config.bin %> space ranges drop web/visits 2025-08 --dry-run']
  static override args = {
    space: string({description: 'DB/SPACE', required: true}),
    range: string({description: 'name of the range', required: true}),
  }
  static override flags = {purge: boolean({description: 'skip the grace period: the documents cannot be recovered'})}

  async run() {
    const keys = await keysOf(this.session)
    return this.askAbout(this.args.space, (row) => dropRange(row, this.args.range, keys, this.flags.purge))
  }
}
