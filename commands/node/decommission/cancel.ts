import {proposal} from '../../../src/admin/session/changes/proposal.js'
import {changesLeaving} from '../../../src/admin/topics/nodes/decommission-status.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {shownRows} from '../../../src/cli/output/view.js'
import {integer} from '../../../src/cli/parameters/args.js'
import {cancelledView} from '../../../src/cli/views/leaving-view.js'
import {nodeId} from '../../../src/entity/ids.js'

export default class NodeDecommissionCancel extends BaseCommand<typeof NodeDecommissionCancel> {
  static override summary = 'Cancel the running moves of replicas off a server.'
  static override description =
    'A new replica that cannot vote yet is removed again. One that can vote stays, and its move ends. To cancel the plan itself, run vearchctl plan cancel.'
  static override examples = ['<%= config.bin %> node decommission cancel 4']
  static override args = {id: integer({description: 'node id of the server', required: true, min: 1})}

  async run() {
    const {session} = this
    const action = `node decommission cancel ${this.args.id}`
    const partitions = await changesLeaving(session, nodeId(this.args.id))
    await session.require('cancelMove')
    const steps = partitions.map((id) => ({
      step: `cancel the move of partition ${id}`,
      subject: `/schedule/replica_changes/${id}`,
    }))
    return this.carryOut(proposal(action, steps, {needsApproval: steps.length > 0}), async (writer) => {
      const {cancelMove} = await import('../../../src/admin/plan/apply-plan.js')
      const rows = []
      for (const partition of partitions) {
        if (await cancelMove(session, writer, action, partition)) rows.push({partition})
      }
      return shownRows(rows, cancelledView)
    })
  }
}
