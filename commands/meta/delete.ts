import {BaseCommand} from '../../src/cli/command/base-command.js'
import {notify} from '../../src/cli/output/output.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean, integer} from '../../src/cli/parameters/flags.js'
import {changedView} from '../../src/cli/views/audit-view.js'

export default class MetaDelete extends BaseCommand<typeof MetaDelete> {
  static override summary = 'Delete the metadata record at a key, or all records under a prefix.'
  static override description =
    'All records are deleted in one transaction, and only if none of them has changed in the meantime. If spaces, partitions or servers need a record, the command first says what stops working without it. To undo it, run vearchctl meta undo.'
  static override examples = [
    '<%= config.bin %> meta delete partition/77',
    '<%= config.bin %> meta delete alias/ --prefix --expect-count 3 --dry-run',
  ]
  static override args = {
    key: string({description: 'key; without a leading / it is relative to the cluster', required: true}),
  }
  static override flags = {
    prefix: boolean({description: 'delete all keys that start with KEY', dependsOn: ['expect-count']}),
    'expect-count': integer({
      description: 'refuse unless exactly this many keys match',
      min: 1,
      helpValue: 'N',
      dependsOn: ['prefix'],
    }),
  }

  async run() {
    const {prepareDelete} = await import('../../src/admin/topics/meta/record-change.js')
    const {'expect-count': count} = this.flags
    const prepared = await prepareDelete(await this.session.reading(), this.args.key, count ?? null)
    const translated = this.words.translate
    for (const need of prepared.needs) notify(translated(need))
    return this.change(prepared, changedView)
  }
}
