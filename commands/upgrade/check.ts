import {originOf} from '../../src/admin/snapshot/cluster-snapshot.js'
import {checkUpgrade} from '../../src/admin/topics/upgrade/check-upgrade.js'
import {type UpgradeCheck, upgradeExit} from '../../src/admin/topics/upgrade/upgrade-check.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import type {Result} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/flags.js'
import {upgradeText, upgradeView} from '../../src/cli/views/upgrade-view.js'

export default class UpgradeCheckCommand extends BaseCommand<typeof UpgradeCheckCommand> {
  static override summary = 'Check what this version would do to the running cluster, before you start it there.'
  static override description =
    `Run it with the new version, for example from a clone or with npx, while the cluster runs the old one. Nothing is changed. Prints the running versions, what stands in the way of a rolling upgrade, whether the old version can be started again afterwards, and the commands in their order.

READY: exit code 0. POSSIBLE, with warnings such as a pause in writing: 10. BLOCKED: 11. UNKNOWN, because no server answered: 4.`
  static override examples = [
    '<%= config.bin %> upgrade check',
    '<%= config.bin %> upgrade check --conf cluster.toml --json',
    '<%= config.bin %> upgrade check --data-dir /var/lib/vearch',
  ]
  static override flags = {
    'data-dir': string({
      description: 'also read the formats in this data directory of this machine',
      multiple: true,
      helpValue: 'DIR',
    }),
  }

  async run(): Promise<Result<UpgradeCheck>> {
    const {'data-dir': directories = []} = this.flags
    const version = await this.commands.packageVersion()
    const {check, snapshot} = await checkUpgrade(this.session, {version, directories})
    return {
      rows: [check],
      source: originOf(snapshot),
      warnings: [],
      view: upgradeView,
      exit: upgradeExit[check.word],
      text: upgradeText(check, this.words.catalogue),
    }
  }
}
