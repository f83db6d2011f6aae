import {prepareSecuring} from '../../../src/admin/topics/masters/secure-etcd.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {boolean} from '../../../src/cli/parameters/flags.js'
import {securedView} from '../../../src/cli/views/etcd-view.js'

export default class MasterEtcdSecure extends BaseCommand<typeof MasterEtcdSecure> {
  static override summary = 'Turn on authentication and encryption in the etcd that masters run.'
  static override description =
    'Upgrade all nodes first. With [tls], the members are restarted one after the other, and then use TLS. Unless skip_auth is true, etcd then asks for the user root with the signkey. Nodes keep running, and follow by themselves. After an interruption, run it again.'
  static override examples = ['<%= config.bin %> master etcd secure']
  static override flags = {undo: boolean({description: 'turn both off, before a downgrade or the removal of [tls]'})}
  protected override readonly timeoutMs = 600_000

  async run() {
    return this.change(await prepareSecuring(this.session, !this.flags.undo), securedView)
  }
}
