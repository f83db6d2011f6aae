import {peekSequences} from '../../src/admin/topics/meta/sequence-ids.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {sequenceDetailView} from '../../src/cli/views/sequence-view.js'
import {sequences} from '../../src/meta/keys.js'

export default class IdsList extends BaseCommand<typeof IdsList> {
  static override summary = 'List the id sequences: last and next id, highest id in use, ids left.'
  static override examples = [
    '<%= config.bin %> ids list',
    '<%= config.bin %> ids list --filter \'status != "ok"\' --json',
  ]

  async run() {
    return shown(await peekSequences(await this.session.existing(), sequences), sequenceDetailView)
  }
}
