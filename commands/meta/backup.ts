import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean, string as text} from '../../src/cli/parameters/flags.js'
import {backupView} from '../../src/cli/views/backup-view.js'

export default class MetaBackup extends BaseCommand<typeof MetaBackup> {
  static override summary = 'Back up all metadata of the cluster to a file.'
  static override description =
    `The file has one JSON line for each key and a SHA-256 checksum at the end. Only its owner can read it, because it contains stored passwords. Commands that only read can use it with --snapshot FILE. With --etcd-snapshot, the whole etcd database is saved instead, including the history and other clusters, as with etcdctl snapshot save.

--encrypt-to encrypts the file with AES-256-GCM; the key is derived from the passphrase with scrypt. To read the file, pass --passphrase-file. Without the passphrase the backup cannot be recovered.`
  static override examples = [
    '<%= config.bin %> meta backup',
    '<%= config.bin %> meta backup nightly.backup.jsonl --context prod --include-stats',
    '<%= config.bin %> meta backup --etcd-snapshot --encrypt-to /etc/vearch/passphrase',
    '<%= config.bin %> meta backup prod.backup.jsonl --snapshot etcd.db --at 88',
  ]
  static override args = {file: string({description: 'new file; default name: cluster and revision'})}
  static override flags = {
    'etcd-snapshot': boolean({
      description: 'write a snapshot of the whole etcd database',
      exclusive: ['include-stats'],
    }),
    'include-stats': boolean({description: 'include the status of masters and servers, as in a debug bundle'}),
    'encrypt-to': text({description: 'encrypt the backup with the passphrase in this file', helpValue: 'FILE'}),
  }

  async run() {
    const [{backUp, takeEtcd, takeRecords}, {noteBackup}] = await Promise.all([
      import('../../src/admin/topics/meta/backup.js'),
      import('../../src/admin/snapshot/backup-log.js'),
    ])
    const {'etcd-snapshot': ofEtcd, 'include-stats': withStats, 'encrypt-to': passphraseFile = null} = this.flags
    const take = () => (ofEtcd ? takeEtcd(this.session) : takeRecords(this.session, {withStats}))
    const backup = await backUp(this.env, {file: this.args.file ?? null, passphraseFile}, take)
    for (const row of backup.rows) await noteBackup(this.session, row)
    return shown(backup, backupView)
  }
}
