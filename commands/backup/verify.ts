import {verifyBackups, wantedBackups} from '../../src/admin/topics/backup/list-backups.js'
import {StorageCommand} from '../../src/cli/command/storage-command.js'
import {storageFlags} from '../../src/cli/flags/storage-flags.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {string as text} from '../../src/cli/parameters/flags.js'
import {backupVerdictView} from '../../src/cli/views/document-backup-view.js'

export default class BackupVerify extends StorageCommand<typeof BackupVerify> {
  static override summary = 'Check that backups of documents are whole.'
  static override description =
    'Reads every file of the backups and compares its checksum. Exit code 11 if a file is missing or has changed; the file is named. A backup with --full repairs files that the cluster still has.'
  static override examples = [
    '<%= config.bin %> backup verify --from /mnt/backups',
    '<%= config.bin %> backup verify web/images --from /mnt/backups --backup-version 20261223124828',
  ]
  static override args = {name: string({description: 'DB/SPACE or DB; default: all'})}
  static override flags = {
    from: text({description: 'directory, or s3://BUCKET/PREFIX', helpValue: 'STORAGE', required: true}),
    ...storageFlags,
    'of-cluster': text({description: 'only backups of this cluster', helpValue: 'NAME'}),
    'backup-version': text({description: 'only this version', helpValue: 'VERSION'}),
  }

  async run() {
    const {'of-cluster': cluster = null, 'backup-version': version = null} = this.flags
    const wanted = {cluster, version, ...wantedBackups(this.args.name)}
    return shown(
      await this.read(this.flags, (store, signal) => verifyBackups(store, wanted, signal)),
      backupVerdictView,
    )
  }
}
