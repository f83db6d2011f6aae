import {indexRows} from '../../../src/admin/topics/entities/schema-requests.js'
import {showSpace} from '../../../src/admin/topics/entities/space-row.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {shown} from '../../../src/cli/output/view.js'
import {string} from '../../../src/cli/parameters/args.js'
import {indexView} from '../../../src/cli/views/entity-view.js'

export default class SpaceIndexList extends BaseCommand<typeof SpaceIndexList> {
  static override summary = 'List the indexes of a space.'
  static override examples = ['<%= config.bin %> space index list web/images']
  static override args = {space: string({description: 'DB/SPACE', required: true})}

  async run() {
    const listing = await showSpace(await this.session.reading(), this.args.space)
    return shown({...listing, rows: listing.rows.flatMap(indexRows)}, indexView)
  }
}
