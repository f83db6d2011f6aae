import {planDrain} from '../../src/admin/plan/node-plans.js'
import {deadlineFlag, PlanCommand} from '../../src/cli/command/plan-command.js'
import {integer} from '../../src/cli/parameters/args.js'
import {boolean} from '../../src/cli/parameters/flags.js'
import {nodeId} from '../../src/entity/ids.js'

export default class NodeDrain extends PlanCommand<typeof NodeDrain> {
  static override summary = 'Move all replicas, or only leadership, off a server that keeps running.'
  static override description =
    'The server is cordoned first, so that nothing is placed on it again; vearchctl node uncordon ends that. Replicas that cannot be moved are listed with the reason, the others are moved, and the exit code is 8. Moves still running at the --deadline are finished by the masters; continue the rest with vearchctl plan resume.'
  static override examples = [
    '<%= config.bin %> node drain 4 --dry-run',
    '<%= config.bin %> node drain 4 --leaders-only',
    '<%= config.bin %> node drain 4 --deadline 30m',
    '<%= config.bin %> node drain 4 --detach --timeout 2h',
  ]
  static override args = {id: integer({description: 'node id of the server', required: true, min: 1})}
  static override flags = {
    'leaders-only': boolean({description: 'move only leadership; replicas stay'}),
    deadline: deadlineFlag,
    detach: boolean({description: 'run in the background; follow it with vearchctl plan show'}),
  }

  run() {
    const {'leaders-only': leadersOnly, detach: isDetached, deadline: deadlineMs = null} = this.flags
    const options = {leadersOnly, force: this.forced, cordonedAtMs: this.env.clock.wallMs()}
    return this.propose((snapshot) => planDrain(snapshot, nodeId(this.args.id), options), {isDetached, deadlineMs})
  }
}
