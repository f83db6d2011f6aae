import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {integer} from '../../src/cli/parameters/flags.js'
import {historyView} from '../../src/cli/views/difference-view.js'

const changesDefault = 20
const changesMax = 1_000

export default class MetaHistory extends BaseCommand<typeof MetaHistory> {
  static override summary = 'Show the changes of one metadata record, newest first.'
  static override description =
    'Goes back as far as the history in etcd. An etcd run by a master keeps one hour. An etcd snapshot contains the history from the time it was taken.'
  static override examples = [
    '<%= config.bin %> meta history partition/7',
    '<%= config.bin %> meta history partitions 7 --changes 5',
    '<%= config.bin %> meta history alias/pics --snapshot etcd.db',
  ]
  static override args = {
    key: string({description: 'key, or kind of record', required: true}),
    id: string({description: 'with a kind of record: its id or name'}),
  }
  static override flags = {
    changes: integer({
      description: 'maximum number of changes; default 20, or the value of --limit',
      min: 1,
      max: changesMax,
      helpValue: 'N',
    }),
  }

  async run() {
    const {keyNamed, recordHistory} = await import('../../src/admin/topics/meta/history.js')
    const meta = await this.session.reading()
    const key = await keyNamed(meta, this.args.key, this.args.id ?? null)
    const readingAt = (revision: number) => this.session.readingAt(revision)
    // each change has at least one row
    const limit = this.flags.changes ?? Math.min(this.globals.limit ?? changesDefault, changesMax)
    return shown(await recordHistory(meta, {key, limit, readingAt}), historyView)
  }
}
