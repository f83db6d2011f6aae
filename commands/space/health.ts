import type {SpaceHealthRow} from '../../src/admin/topics/entities/space-health.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {type Result, shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {spaceHealthView} from '../../src/cli/views/entity-view.js'

export default class SpaceHealth extends BaseCommand<typeof SpaceHealth> {
  static override summary = 'Show the health of a space, as the masters report it.'
  static override description = 'Exit code 0: green; 10: yellow; 11: red. For the whole cluster, see vearchctl health.'
  static override examples = ['<%= config.bin %> space health web/images']
  static override args = {space: string({description: 'DB/SPACE', required: true})}

  async run(): Promise<Result<SpaceHealthRow>> {
    const {spaceHealth} = await import('../../src/admin/topics/entities/space-health.js')
    return shown(await spaceHealth(this.session, this.args.space), spaceHealthView)
  }
}
