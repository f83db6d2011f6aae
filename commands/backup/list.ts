import {listDocumentBackups, wantedBackups} from '../../src/admin/topics/backup/list-backups.js'
import {StorageCommand} from '../../src/cli/command/storage-command.js'
import {storageFlags} from '../../src/cli/flags/storage-flags.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {string as text} from '../../src/cli/parameters/flags.js'
import {documentBackupView} from '../../src/cli/views/document-backup-view.js'

export default class BackupList extends StorageCommand<typeof BackupList> {
  static override summary = 'List the backups of documents in a storage.'
  static override description =
    'Reads the storage from this machine and needs no cluster. Backups that were not completed are left out. backup restore --at can restore every second from TIME to UNTIL, apart from those in EXCEPT.'
  static override examples = [
    '<%= config.bin %> backup list --from /mnt/backups',
    '<%= config.bin %> backup list web/images --from s3://backups/prod --endpoint http://minio:9000',
  ]
  static override args = {name: string({description: 'DB/SPACE or DB; default: all'})}
  static override flags = {
    from: text({description: 'directory, or s3://BUCKET/PREFIX', helpValue: 'STORAGE', required: true}),
    ...storageFlags,
    'of-cluster': text({description: 'only backups of this cluster', helpValue: 'NAME'}),
  }

  async run() {
    const {'of-cluster': cluster = null} = this.flags
    const wanted = {cluster, version: null, ...wantedBackups(this.args.name)}
    return shown(await this.read(this.flags, (store) => listDocumentBackups(store, wanted)), documentBackupView)
  }
}
