import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {processLines} from '../../src/admin/topics/nodes/process-line.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shownRows} from '../../src/cli/output/view.js'
import {processView} from '../../src/cli/views/process-view.js'

export default class RouterList extends BaseCommand<typeof RouterList> {
  static override summary = 'List the routers that are up.'
  static override examples = ['<%= config.bin %> router list']

  async run() {
    const snapshot = await collectSnapshot(this.session, {canUseRemembered: true})
    const rows = processLines(snapshot).filter(({role}) => role === 'router')
    return shownRows(rows, processView, snapshot.metadata.place)
  }
}
