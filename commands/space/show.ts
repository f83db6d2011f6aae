import {showSpace} from '../../src/admin/topics/entities/space-row.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {spaceView} from '../../src/cli/views/entity-view.js'

export default class SpaceShow extends BaseCommand<typeof SpaceShow> {
  static override summary = 'Show one space. JSON and YAML output contain the full record.'
  static override description = 'Reads only the metadata, so it also works with --snapshot and --at.'
  static override examples = ['<%= config.bin %> space show web/images -o yaml']
  static override args = {space: string({description: 'DB/SPACE', required: true})}

  async run() {
    return shown(await showSpace(await this.session.reading(), this.args.space), spaceView)
  }
}
