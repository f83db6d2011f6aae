import {getSpaceConfig} from '../../../src/admin/topics/entities/space-row.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {shown} from '../../../src/cli/output/view.js'
import {string} from '../../../src/cli/parameters/args.js'
import {settingView} from '../../../src/cli/views/entity-view.js'

export default class SpaceConfigGet extends BaseCommand<typeof SpaceConfigGet> {
  static override summary = 'Show the engine settings of a space that differ from the defaults.'
  static override examples = ['<%= config.bin %> space config get web/images']
  static override args = {space: string({description: 'DB/SPACE', required: true})}

  async run() {
    return shown(await getSpaceConfig(await this.session.reading(), this.args.space), settingView)
  }
}
