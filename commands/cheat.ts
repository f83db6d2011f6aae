import {BaseCommand} from '../src/cli/command/base-command.js'
import {cheatSheet, cheatView} from '../src/cli/help/cheat-sheet.js'
import {shownRows} from '../src/cli/output/view.js'
import {string} from '../src/cli/parameters/args.js'

export default class Cheat extends BaseCommand<typeof Cheat> {
  static override summary = 'Show the most useful commands, pipes, variables and keys on one screen.'
  static override examples = ['<%= config.bin %> cheat', '<%= config.bin %> cheat pipe']
  static override args = {
    about: string({
      description: 'only lines about this topic',
      options: [...new Set(cheatSheet.map(({about}) => about))],
    }),
  }

  async run() {
    const rows = cheatSheet.filter(({about}) => this.args.about === undefined || about === this.args.about)
    return shownRows(rows, cheatView(this.words))
  }
}
