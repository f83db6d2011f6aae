import {whyKey} from '../../src/admin/diagnosis/why/why-key.js'
import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {wholeKey} from '../../src/admin/topics/meta/show-meta.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {string} from '../../src/cli/parameters/args.js'
import {causeResult} from '../../src/cli/views/cause-view.js'

export default class WhyKey extends BaseCommand<typeof WhyKey> {
  static override summary = 'Explain a metadata key: its purpose, who writes it and whether it is valid.'
  static override examples = ['<%= config.bin %> why key partition/3', '<%= config.bin %> why key /vearch/server/4']
  static override args = {
    key: string({description: 'key; without a leading / it is relative to the cluster', required: true}),
  }

  async run() {
    const snapshot = await collectSnapshot(this.session, {isPatient: true})
    const found = whyKey(snapshot, wholeKey(snapshot.metadata.keys, this.args.key))
    return causeResult(found, this.words.catalogue, snapshot.metadata.place)
  }
}
