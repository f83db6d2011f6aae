import {deleteBackupRequest} from '../../src/admin/topics/backup/backup-requests.js'
import {namedStorage} from '../../src/admin/topics/backup/storage.js'
import {requireStored} from '../../src/admin/topics/backup/vearch-tasks.js'
import {spaceNamed} from '../../src/admin/topics/entities/space-row.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {storageFlags} from '../../src/cli/flags/storage-flags.js'
import {string} from '../../src/cli/parameters/args.js'
import {string as text} from '../../src/cli/parameters/flags.js'

export default class BackupDelete extends RequestCommand<typeof BackupDelete> {
  static override summary = 'Delete a backup of documents, and the files that no other backup needs.'
  static override examples = ['<%= config.bin %> backup delete web/images 20261223124828 --from /mnt/backups']
  static override args = {
    name: string({description: 'DB/SPACE', required: true}),
    version: string({description: 'version of the backup', required: true}),
  }
  static override flags = {
    from: text({description: 'directory, or s3://BUCKET/PREFIX', helpValue: 'STORAGE', required: true}),
    ...storageFlags,
  }

  protected override timeoutMs = 600_000

  async run() {
    const storage = await namedStorage(this.flags.from, this.flags, this.env, this.environment)
    const [space, {version}] = [spaceNamed(this.args.name), this.args]
    const isVearch = await this.session.isVearch()
    if (isVearch && storage.isPlainBucket)
      await requireStored(storage.store, {...space, cluster: await this.session.cluster(), version})
    return this.ask(deleteBackupRequest(space, version, storage, isVearch))
  }
}
