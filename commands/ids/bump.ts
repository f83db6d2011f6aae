import {prepareBump} from '../../src/admin/topics/meta/sequence-ids.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {string} from '../../src/cli/parameters/args.js'
import {integer} from '../../src/cli/parameters/flags.js'
import {changedView} from '../../src/cli/views/audit-view.js'
import {sequences} from '../../src/meta/keys.js'

export default class IdsBump extends BaseCommand<typeof IdsBump> {
  static override summary = 'Raise an id sequence, so that ids up to a number are never assigned.'
  static override description = 'A sequence can only be raised, and not below an id that is in use.'
  static override examples = ['<%= config.bin %> ids bump partition --to 90 --dry-run']
  static override args = {
    sequence: string({description: 'id sequence', options: [...sequences], required: true}),
  }
  static override flags = {
    to: integer({description: 'never assign ids up to this one', min: 1, required: true, helpValue: 'ID'}),
  }

  async run() {
    const sequence = sequences.find((name) => name === this.args.sequence) ?? 'node'
    return this.change(await prepareBump(await this.session.reading(), sequence, this.flags.to), changedView)
  }
}
