import {listBackedUpPartitions} from '../../src/admin/topics/backup/list-backups.js'
import {spaceNamed} from '../../src/admin/topics/entities/space-row.js'
import {StorageCommand} from '../../src/cli/command/storage-command.js'
import {storageFlags} from '../../src/cli/flags/storage-flags.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {string as text} from '../../src/cli/parameters/flags.js'
import {backedUpPartitionView} from '../../src/cli/views/document-backup-view.js'

export default class BackupShow extends StorageCommand<typeof BackupShow> {
  static override summary = 'Show which state of each partition a backup has.'
  static override description =
    'INDEX is the last entry of the log of the partition that the backup includes. It has everything that was acknowledged before TIME.'
  static override examples = ['<%= config.bin %> backup show web/images --from /mnt/backups']
  static override args = {name: string({description: 'DB/SPACE', required: true})}
  static override flags = {
    from: text({description: 'directory, or s3://BUCKET/PREFIX', helpValue: 'STORAGE', required: true}),
    ...storageFlags,
    'of-cluster': text({description: 'only backups of this cluster', helpValue: 'NAME'}),
    'backup-version': text({description: 'version of the backup; default: the newest', helpValue: 'VERSION'}),
  }

  async run() {
    const {'of-cluster': cluster = null, 'backup-version': version = null} = this.flags
    const wanted = {cluster, version, ...spaceNamed(this.args.name)}
    return shown(await this.read(this.flags, (store) => listBackedUpPartitions(store, wanted)), backedUpPartitionView)
  }
}
