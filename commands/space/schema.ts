import {showSchema} from '../../src/admin/topics/entities/space-row.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {fieldView} from '../../src/cli/views/entity-view.js'

export default class SpaceSchema extends BaseCommand<typeof SpaceSchema> {
  static override summary = 'Show the fields of a space and their indexes.'
  static override description = 'Reads only the metadata, so it also works with --snapshot and --at.'
  static override examples = ['<%= config.bin %> space schema web/images']
  static override args = {space: string({description: 'DB/SPACE', required: true})}

  async run() {
    return shown(await showSchema(await this.session.reading(), this.args.space), fieldView)
  }
}
