import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {type PreflightLine, preflight} from '../../src/admin/topics/nodes/preflight.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {type Result, shownRows} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/flags.js'
import {preflightView} from '../../src/cli/views/node-card-view.js'

export default class NodePreflight extends BaseCommand<typeof NodePreflight> {
  static override summary = 'Check whether the partition server on this machine can start safely.'
  static override description =
    'Reads its data directories and changes nothing. Shows whether the cluster would accept the server, and which partitions it would delete at the start. Exit code 6 if it cannot start, 11 if it would delete data.'
  static override examples = [
    '<%= config.bin %> node preflight --conf ps3.toml',
    '<%= config.bin %> node preflight --data-dir /export/vearch/datas',
  ]
  static override flags = {
    'data-dir': string({
      description: 'data directories of the server; default: those of the configuration',
      multiple: true,
      helpValue: 'DIR',
    }),
  }

  async run(): Promise<Result<PreflightLine>> {
    const directories = this.flags['data-dir'] ?? (await this.session.config()).global.data
    const rows = preflight(await collectSnapshot(this.session, {dataDirectories: [directories]}))
    const has = (verdict: PreflightLine['verdict']) => rows.some((row) => row.verdict === verdict)
    const exit = has('harm') ? 'critical' : has('refused') ? 'guardFailed' : 'ok'
    return {...shownRows(rows, preflightView), exit}
  }
}
