import {dropIndex} from '../../../src/admin/topics/entities/schema-requests.js'
import {RequestCommand} from '../../../src/cli/command/request-command.js'
import {string as word} from '../../../src/cli/parameters/args.js'

export default class SpaceIndexDrop extends RequestCommand<typeof SpaceIndexDrop> {
  static override summary = 'Drop an index of a space.'
  static override description = 'The documents stay as they are.'
  static override examples = ['<%= config.bin %> space index drop web/images words --dry-run']
  static override args = {
    space: word({description: 'DB/SPACE', required: true}),
    index: word({description: 'name of the index', required: true}),
  }

  async run() {
    return this.askAbout(this.args.space, (row) => dropIndex(row, this.args.index))
  }
}
