import {cancelPartitions} from '../../../src/admin/topics/entities/partition-requests.js'
import {RequestCommand} from '../../../src/cli/command/request-command.js'
import {string} from '../../../src/cli/parameters/args.js'

export default class SpacePartitionsCancel extends RequestCommand<typeof SpacePartitionsCancel> {
  static override summary = 'Give up a change of the partitions of a space.'
  static override description = 'The space keeps its partitions, and the new ones are removed.'
  static override examples = ['<%= config.bin %> space partitions cancel web/images']
  static override args = {space: string({description: 'DB/SPACE', required: true})}

  async run() {
    return this.askAbout(this.args.space, cancelPartitions)
  }
}
