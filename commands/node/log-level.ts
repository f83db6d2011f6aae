import {prepareLogLevel, processOf} from '../../src/admin/topics/nodes/operate-node.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shownRows} from '../../src/cli/output/view.js'
import {integer, string} from '../../src/cli/parameters/args.js'
import {nodeProcessView} from '../../src/cli/views/node-card-view.js'
import {nodeId} from '../../src/entity/ids.js'
import {logLevels} from '../../src/env/log.js'

export default class NodeLogLevel extends BaseCommand<typeof NodeLogLevel> {
  static override summary = 'Show or change the log level of a running partition server.'
  static override description =
    'The change lasts until the process ends; then global.level of the configuration file applies again. Requires vearchctl servers; original Vearch servers do not support it.'
  static override examples = ['<%= config.bin %> node log-level 3', '<%= config.bin %> node log-level 3 debug']
  static override args = {
    id: integer({description: 'node id of the server', required: true, min: 1}),
    level: string({description: 'new log level: this level or worse is logged', options: [...logLevels]}),
  }

  async run() {
    const id = nodeId(this.args.id)
    const level = logLevels.find((name) => name === this.args.level)
    if (level === undefined) return shownRows([await processOf(this.session, id)], nodeProcessView)
    return this.change(prepareLogLevel(this.session, id, level), nodeProcessView)
  }
}
