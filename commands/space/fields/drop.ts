import {dropField} from '../../../src/admin/topics/entities/schema-requests.js'
import {RequestCommand} from '../../../src/cli/command/request-command.js'
import {string as word} from '../../../src/cli/parameters/args.js'

export default class SpaceFieldsDrop extends RequestCommand<typeof SpaceFieldsDrop> {
  static override summary = 'Drop a field of a space, with its values and indexes.'
  static override description = 'The values cannot be recovered. Their disk space is freed when segments are merged.'
  static override examples = ['<%= config.bin %> space fields drop web/images stock --dry-run']
  static override args = {
    space: word({description: 'DB/SPACE', required: true}),
    field: word({description: 'name of the field', required: true}),
  }

  async run() {
    return this.askAbout(this.args.space, (row) => dropField(row, this.args.field))
  }
}
