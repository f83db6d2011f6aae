import {metaKinds} from '../../src/admin/session/records/record-kinds.js'
import {listMeta, summarizeMeta} from '../../src/admin/topics/meta/show-meta.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {notifyWarning} from '../../src/cli/output/output.js'
import {shown, withColumns} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean} from '../../src/cli/parameters/flags.js'
import {recordView, summaryView} from '../../src/cli/views/meta-view.js'
import {sentence} from '../../src/entity/sentence.js'

export default class MetaShow extends BaseCommand<typeof MetaShow> {
  static override summary = 'Show the records of one kind, or count all kinds.'
  static override description = `Kinds: ${metaKinds.join(', ')}. Passwords are never shown.`
  static override examples = [
    '<%= config.bin %> meta show',
    '<%= config.bin %> meta show servers',
    '<%= config.bin %> meta show spaces images --json',
    '<%= config.bin %> meta show partitions 7 --raw --with-revision',
    '<%= config.bin %> meta show --snapshot etcd.db --cluster vearch',
  ]
  static override args = {
    kind: string({
      description: 'kind of record to list; summary counts all kinds',
      options: ['summary', ...metaKinds],
      default: 'summary',
    }),
    selector: string({description: 'id or name of one record'}),
  }

  static override flags = {
    raw: boolean({description: 'show the stored values unchanged'}),
    'with-revision': boolean({description: 'also show the creation revision and the number of writes'}),
    'with-key': boolean({description: 'also show the full keys'}),
  }

  async run() {
    const {raw: isRaw, 'with-revision': withRevision, 'with-key': withKey} = this.flags
    const kind = metaKinds.find((name) => name === this.args.kind)
    const flag = ['raw', 'with-revision', 'with-key'].find((name) => this.typedFlags.has(name))
    const ofRecords = this.args.selector ?? (flag && `--${flag}`)
    if (kind === undefined && ofRecords !== undefined)
      notifyWarning(this.words, sentence`${ofRecords} needs a kind of record`)
    const meta = await this.session.reading()
    if (kind === undefined) return shown(await summarizeMeta(meta), summaryView)
    const listing = await listMeta(meta, kind, {selector: this.args.selector ?? null, isRaw})
    const columns = [...(withKey ? ['key'] : []), ...(withRevision ? ['created', 'writes'] : [])]
    return shown(listing, withColumns(recordView(kind, {isRaw}), columns))
  }
}
