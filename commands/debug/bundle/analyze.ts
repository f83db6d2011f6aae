import {diagnose, diagnosisExit} from '../../../src/admin/diagnosis/diagnose.js'
import type {Finding} from '../../../src/admin/diagnosis/finding.js'
import {bundledSnapshot} from '../../../src/admin/snapshot/bundle/bundle.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import type {Result} from '../../../src/cli/output/view.js'
import {string} from '../../../src/cli/parameters/args.js'
import {findingView, gapLines} from '../../../src/cli/views/finding-view.js'
import {shellWord} from '../../../src/entity/shell-word.js'
import {CodedError} from '../../../src/errors/coded-error.js'
import {exitNameOf} from '../../../src/errors/codes.js'

export default class DebugBundleAnalyze extends BaseCommand<typeof DebugBundleAnalyze> {
  static override summary = 'Check the cluster state in a debug bundle for problems.'
  static override description = 'Same as vearchctl doctor --snapshot FILE.'
  static override examples = ['<%= config.bin %> debug bundle analyze prod.jsonl']
  static override args = {file: string({description: 'debug bundle', required: true})}

  async run(): Promise<Result<Finding>> {
    const snapshot = await bundledSnapshot(this.session, this.args.file)
    if (snapshot === null) {
      throw new CodedError('PARAM_ERROR', `${this.args.file} is not a debug bundle`, {
        hint: `for a backup or an etcd snapshot: vearchctl doctor --snapshot ${shellWord(this.args.file)}`,
      })
    }
    const diagnosis = diagnose(snapshot)
    return {
      rows: diagnosis.findings,
      source: `${snapshot.metadata.place}, revision ${snapshot.metadata.revision}`,
      warnings: gapLines(diagnosis),
      view: findingView(this.words.catalogue),
      exit: exitNameOf(diagnosisExit(diagnosis)),
    }
  }
}
