import {prepareRelease} from '../../src/admin/topics/meta/lock-list.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {string} from '../../src/cli/parameters/args.js'
import {changedView} from '../../src/cli/views/audit-view.js'

export default class LocksRelease extends BaseCommand<typeof LocksRelease> {
  static override summary = 'Delete an abandoned lock.'
  static override description = 'A lock that is still held is deleted only with --force=held.'
  static override examples = ['<%= config.bin %> locks release /vearch/lock//vearch/lock//db/space/7587']
  static override args = {
    key: string({description: 'key of the lock, as shown by vearchctl locks list', required: true}),
  }

  async run() {
    const store = this.session.isLive ? await this.session.observed() : null
    return this.change(await prepareRelease(await this.session.reading(), this.args.key, store), changedView)
  }
}
