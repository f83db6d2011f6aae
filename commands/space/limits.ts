import {spaceLimits} from '../../src/admin/topics/entities/space-row.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {limitView} from '../../src/cli/views/entity-view.js'

export default class SpaceLimits extends BaseCommand<typeof SpaceLimits> {
  static override summary = 'Show the limits of a space and which of its partitions refuse documents.'
  static override examples = ['<%= config.bin %> space limits web/images']
  static override args = {space: string({description: 'DB/SPACE', required: true})}

  async run() {
    return shown(await spaceLimits(await this.session.reading(), this.args.space), limitView)
  }
}
