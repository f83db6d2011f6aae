import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shownRows} from '../../src/cli/output/view.js'
import {exitRows, exitView} from '../../src/cli/views/exit-view.js'

export default class HelpExitCodes extends BaseCommand<typeof HelpExitCodes> {
  static override summary = 'Show the meaning of each exit code.'
  static override examples = ['<%= config.bin %> help exit-codes']

  async run() {
    return shownRows(exitRows(this.words), exitView)
  }
}
