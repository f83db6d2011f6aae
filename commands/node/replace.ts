import {planRecover, planReplace} from '../../src/admin/plan/node-plans.js'
import {PlanCommand} from '../../src/cli/command/plan-command.js'
import {integer} from '../../src/cli/parameters/args.js'
import {integer as number, string} from '../../src/cli/parameters/flags.js'
import {nodeId} from '../../src/entity/ids.js'
import {sentence} from '../../src/entity/sentence.js'
import {misuse} from '../../src/errors/coded-error.js'

export default class NodeReplace extends PlanCommand<typeof NodeReplace> {
  static override hiddenAliases = ['node:recover']
  static override summary = 'Move or rebuild all replicas of a server on other servers.'
  static override description =
    'With --to, the server may be up or down. Without it, the server must be down, and the placement rules choose where its replicas are rebuilt. Partitions without a majority of their replicas up are listed and left. At the end the failure record of the server is deleted.'
  static override examples = ['<%= config.bin %> node replace 4 --dry-run', '<%= config.bin %> node replace 4 --to 7']
  static override args = {
    old: integer({description: 'node id of the server to replace', required: true, min: 1}),
    new: integer({description: 'same as --to', min: 1}),
  }
  static override flags = {
    to: number({
      description: 'move all replicas to this server; default: chosen by the placement rules',
      min: 1,
      helpValue: 'NODE',
    }),
    by: string({options: ['id'], hidden: true}),
  }

  run() {
    const {to = this.args.new} = this.flags
    if (to !== (this.args.new ?? to)) throw misuse(sentence`NEW and --to name different servers`)
    const [old, target] = [nodeId(this.args.old), to === undefined ? null : nodeId(to)]
    const force = this.forced
    return this.propose((snapshot) =>
      target === null || this.id === 'node:recover'
        ? planRecover(snapshot, old, {to: target, force})
        : planReplace(snapshot, old, target, {force}),
    )
  }
}
