import {metaKinds} from '../../src/admin/session/records/record-kinds.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {notify} from '../../src/cli/output/output.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean, string as text} from '../../src/cli/parameters/flags.js'
import {changedView} from '../../src/cli/views/audit-view.js'
import {consequenceView} from '../../src/cli/views/backup-view.js'

export default class MetaRestore extends BaseCommand<typeof MetaRestore> {
  static override summary = 'Restore the metadata from a backup or an etcd snapshot.'
  static override description =
    `Run it with --simulate first: it changes nothing and shows which data servers and masters would delete after the restore. Exit code 11 if a last copy would be lost, 10 if any data would be lost.

Servers, routers, members and locks are not changed, and id sequences are never lowered. While partition servers are up, the restore needs --force=online. To undo it, run vearchctl meta undo.`
  static override examples = [
    '<%= config.bin %> meta restore vearch-88.backup.jsonl --simulate',
    '<%= config.bin %> meta restore etcd.db --only aliases,users --dry-run',
    '<%= config.bin %> meta restore prod.backup.jsonl --rename-cluster --context staging',
  ]
  static override args = {file: string({description: 'backup or etcd snapshot', required: true})}
  static override flags = {
    simulate: boolean({description: 'change nothing; show which data servers and masters would delete afterwards'}),
    only: text({description: 'only these kinds of record', options: [...metaKinds], multiple: true, delimiter: ','}),
    'rename-cluster': boolean({
      description: 'accept a file from a cluster with another name, and restore it under the name of this one',
    }),
  }

  protected override readonly createsRecords = true

  async run() {
    const {simulateRestore} = await import('../../src/admin/topics/meta/consequences.js')
    const {restoreFrom} = await import('../../src/admin/topics/meta/restoration.js')
    const only = metaKinds.filter((kind) => this.flags.only?.includes(kind))
    const prepared = await restoreFrom(this.session, this.args.file, {
      only: only.length === 0 ? null : only,
      isRenamed: this.flags['rename-cluster'],
    })
    const consequences = await simulateRestore(this.session, prepared)
    if (this.flags.simulate) return shown(consequences, consequenceView)
    for (const {job, does, subject, node, isLastCopy} of consequences.rows) {
      const where = node === null ? '' : ` on node ${node}`
      notify(`after the restore, ${job} will ${does}: ${subject}${where}${isLastCopy ? ' (last copy)' : ''}`)
    }
    for (const warning of consequences.warnings) notify(`${warning}`)
    return this.change(prepared, changedView)
  }
}
