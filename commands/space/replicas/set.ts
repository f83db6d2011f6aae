import {setReplicas} from '../../../src/admin/topics/entities/requests.js'
import {RequestCommand} from '../../../src/cli/command/request-command.js'
import {integer, string} from '../../../src/cli/parameters/args.js'

export default class SpaceReplicasSet extends RequestCommand<typeof SpaceReplicasSet> {
  static override summary = 'Set the number of replicas of every partition of a space.'
  static override description =
    'Replicas are added or removed one at a time for all partitions, and each step waits until it is finished: set a long --timeout.'
  static override examples = ['<%= config.bin %> space replicas set web/images 3 --timeout 10m']
  static override args = {
    space: string({description: 'DB/SPACE', required: true}),
    count: integer({description: 'number of replicas of each partition', min: 1, max: 255, required: true}),
  }

  /** Documents are copied meanwhile. */
  protected override timeoutMs = 600_000

  async run() {
    return this.askAbout(this.args.space, (row) => setReplicas(row, this.args.count))
  }
}
