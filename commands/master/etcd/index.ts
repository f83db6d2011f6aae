import {collectSnapshot} from '../../../src/admin/snapshot/collect-snapshot.js'
import {type StoreFacts, storeFacts} from '../../../src/admin/topics/masters/store-facts.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import type {Result} from '../../../src/cli/output/view.js'
import {storeView} from '../../../src/cli/views/process-view.js'

export default class MasterEtcd extends BaseCommand<typeof MasterEtcd> {
  static override summary = 'Show the version, size, revision and alarms of etcd.'
  static override description =
    'BYTES is the size of the file including history, CONTENT the size of the current data. If they differ a lot, free the space with vearchctl master etcd compact and then defrag. For each endpoint, see vearchctl master etcd status.'
  static override examples = ['<%= config.bin %> master etcd']

  async run(): Promise<Result<StoreFacts>> {
    const facts = storeFacts(await collectSnapshot(this.session))
    const exit = facts.errors.length > 0 ? 'degraded' : 'ok'
    return {rows: [facts], source: null, warnings: [], view: storeView, exit}
  }
}
