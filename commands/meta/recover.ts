import {BaseCommand} from '../../src/cli/command/base-command.js'
import {string} from '../../src/cli/parameters/args.js'
import {changedView} from '../../src/cli/views/audit-view.js'

export default class MetaRecover extends BaseCommand<typeof MetaRecover> {
  static override summary = 'Restore a metadata record that was deleted or is damaged.'
  static override description =
    'Writes back its last valid value, from the history of etcd or from the copy that the last command on this machine kept.'
  static override examples = [
    '<%= config.bin %> meta recover space/1/3',
    '<%= config.bin %> meta recover partition/7 --dry-run',
  ]
  static override args = {
    key: string({description: 'key; without a leading / it is relative to the cluster', required: true}),
  }

  protected override readonly createsRecords = true

  async run() {
    const {prepareRecovery} = await import('../../src/admin/topics/meta/recover-record.js')
    return this.change(await prepareRecovery(this.session, this.args.key ?? ''), changedView)
  }
}
