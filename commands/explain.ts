import {explain} from '../src/admin/topics/explain.js'
import {BaseCommand} from '../src/cli/command/base-command.js'
import {shownRows} from '../src/cli/output/view.js'
import {string} from '../src/cli/parameters/args.js'
import {explanationText, explanationView} from '../src/cli/views/explanation-view.js'

export default class Explain extends BaseCommand<typeof Explain> {
  static override summary = 'Explain a configuration key, column, state or doctor check.'
  static override description = 'Without a word, lists all known words. Does not connect to the cluster.'
  static override examples = [
    '<%= config.bin %> explain raft_retain_logs',
    '<%= config.bin %> explain lag',
    '<%= config.bin %> explain leaderless',
    '<%= config.bin %> explain --filter \'of == "answer"\'',
  ]
  static override args = {
    field: string({description: 'word to explain, as it appears in the configuration file, the output or a record'}),
  }

  async run() {
    const {field = null} = this.args
    const rows = explain(field, this.words.catalogue)
    const result = shownRows(rows, explanationView)
    return field === null ? result : {...result, text: explanationText(rows)}
  }
}
