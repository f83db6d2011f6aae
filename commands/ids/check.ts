import {checkSequences} from '../../src/admin/topics/meta/sequence-ids.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {sequenceDetailView} from '../../src/cli/views/sequence-view.js'

export default class IdsCheck extends BaseCommand<typeof IdsCheck> {
  static override summary = 'Check that no sequence is about to assign an id that is in use.'
  static override description =
    'Exit code 11 if a sequence is behind or does not hold a number. With Vearch or an earlier version, the next object created would then clash with an old one, and a server may delete the data of the old one. To fix it, run vearchctl ids bump.'
  static override examples = ['<%= config.bin %> ids check', '<%= config.bin %> ids check --snapshot etcd.db']

  async run() {
    return shown(await checkSequences(await this.session.existing()), sequenceDetailView)
  }
}
