import {allocateIds, allocationPlan, peekSequences} from '../../src/admin/topics/meta/sequence-ids.js'
import {idsOfServers} from '../../src/admin/topics/nodes/ids-of-servers.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean, integer} from '../../src/cli/parameters/flags.js'
import {allocatedView, sequenceView} from '../../src/cli/views/sequence-view.js'
import {sentence} from '../../src/entity/sentence.js'
import {misuse} from '../../src/errors/coded-error.js'
import {sequences} from '../../src/meta/keys.js'

export default class IdsNext extends BaseCommand<typeof IdsNext> {
  static override summary = 'Show the next id of each sequence, or reserve ids.'
  static override description =
    'Changes nothing unless --allocate is given. STATUS behind: the next id is already in use. This version skips such ids; Vearch and earlier versions would assign them again.'
  static override examples = ['<%= config.bin %> ids next', '<%= config.bin %> ids next partition --allocate -n 3 -q']
  static override args = {
    sequence: string({description: 'id sequence; default: all', options: [...sequences]}),
  }
  static override flags = {
    allocate: boolean({description: 'take the ids permanently; they are never assigned again'}),
    count: integer({char: 'n', description: 'how many ids to take', min: 1, max: 10_000, dependsOn: ['allocate']}),
  }

  async run() {
    const asked = sequences.find((name) => name === this.args.sequence)
    const {allocate, count = 1} = this.flags
    if (!allocate) {
      const names = asked === undefined ? sequences : [asked]
      return shown(await peekSequences(await this.session.existing(), names), sequenceView)
    }
    if (asked === undefined) {
      throw misuse('--allocate needs the name of a sequence', sentence`one of ${sequences.join(', ')}`)
    }
    const {keys} = await this.session.reading()
    const plan = allocationPlan(keys, asked, count)
    return this.carryOut(plan, async (writer) => {
      const held = await idsOfServers(this.session)
      return shown(await allocateIds(writer, asked, count, held[asked]), allocatedView)
    })
  }
}
