import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {inspectionView} from '../../src/cli/views/backup-view.js'

export default class MetaInspect extends BaseCommand<typeof MetaInspect> {
  static override summary = 'Show what a metadata backup or etcd snapshot contains.'
  static override description = 'Reads the whole file and verifies its SHA-256 checksum. Does not need etcd.'
  static override examples = [
    '<%= config.bin %> meta inspect etcd.db',
    '<%= config.bin %> meta inspect vearch-88.backup.jsonl -o wide',
  ]
  static override args = {file: string({description: 'backup or etcd snapshot', required: true})}

  async run() {
    const {inspectFile} = await import('../../src/admin/topics/meta/inspection.js')
    return shown(await inspectFile(this.session, this.args.file), inspectionView)
  }
}
