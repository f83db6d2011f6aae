import {prepareProfile} from '../../src/admin/topics/nodes/operate-node.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {duration} from '../../src/cli/flags/value-flags.js'
import {integer} from '../../src/cli/parameters/args.js'
import {profileView} from '../../src/cli/views/node-card-view.js'
import {nodeId} from '../../src/entity/ids.js'
import {sentence} from '../../src/entity/sentence.js'
import {misuse} from '../../src/errors/coded-error.js'

const profileMsMax = 60_000

export default class NodeProfile extends BaseCommand<typeof NodeProfile> {
  protected override readonly timeoutMs = 90_000
  static override summary = 'Profile the CPU time or memory of a running partition server.'
  static override description =
    'Prints the name of the profile, which is written next to the log on the machine of the server. Open it with Chrome or an editor. Memory is sampled from allocations, because a full heap snapshot would stop the server for longer than its lease. Requires vearchctl servers; original Vearch servers do not support it.'
  static override examples = [
    '<%= config.bin %> node profile 3 --cpu 10s',
    '<%= config.bin %> node profile 3 --heap 30s',
  ]
  static override args = {id: integer({description: 'node id of the server', required: true, min: 1})}
  static override flags = {
    cpu: duration({description: 'profile CPU time for this long, at most 1m', exclusive: ['heap']}),
    heap: duration({description: 'profile memory allocations for this long, at most 1m'}),
  }

  async run() {
    const {cpu, heap} = this.flags
    const ms = cpu ?? heap
    if (ms === undefined || ms > profileMsMax) {
      throw misuse('either --cpu or --heap is needed, with at most 1m', sentence`examples: --cpu 10s, --heap 10s`)
    }
    return this.change(
      prepareProfile(this.session, nodeId(this.args.id), cpu === undefined ? 'heap' : 'cpu', ms),
      profileView,
    )
  }
}
