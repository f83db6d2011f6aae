import {dropIndex} from '../../../src/admin/topics/entities/schema-requests.js'
import {showSpace} from '../../../src/admin/topics/entities/space-row.js'
import {RequestCommand} from '../../../src/cli/command/request-command.js'
import type {Result} from '../../../src/cli/output/view.js'
import {string as word} from '../../../src/cli/parameters/args.js'

export default class SpaceIndexDrop extends RequestCommand<typeof SpaceIndexDrop> {
  static override summary = 'Drop an index of a space.'
  static override description = 'The documents stay as they are.'
  static override examples = ['<%= config.bin %> space index drop web/images words --dry-run']
  static override args = {
    space: word({description: 'DB/SPACE', required: true}),
    index: word({description: 'name of the index', required: true}),
  }

  async run(): Promise<Result<unknown>> {
    const {rows} = await showSpace(await this.session.reading(), this.args.space)
    return this.ask(...rows.map((row) => dropIndex(row, this.args.index)))
  }
}
