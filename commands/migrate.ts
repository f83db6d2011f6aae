import type {MigrationProgress, MigrationRow} from '../src/admin/topics/migration/space-migration.js'
import {BaseCommand} from '../src/cli/command/base-command.js'
import {notify} from '../src/cli/output/output.js'
import {TransferLine} from '../src/cli/output/transfer-line.js'
import {shown} from '../src/cli/output/view.js'
import {string as word} from '../src/cli/parameters/args.js'
import {boolean, integer, string} from '../src/cli/parameters/flags.js'
import {migrationView} from '../src/cli/views/documents-view.js'

export default class Migrate extends BaseCommand<typeof Migrate> {
  static override strict = false
  static override summary = 'Copy databases, accounts and documents from a Vearch or another cluster.'
  static override description =
    `Only reads the source. Shows a plan with sizes and with what will differ, and ends by comparing both sides document by document and by the same searches. Exit code 8 unless they are equal. The target keeps its root.

Run it again to continue after an interruption, or to copy what has changed, deletions included. So writers need to stop only for the last run. What the target had before is changed only with --force=existing. Other flags and variables that name a cluster or an account apply to the target.`
  static override examples = [
    '<%= config.bin %> migrate --from old --to new --dry-run',
    '<%= config.bin %> migrate --from old --to new shop logs/visits --rate 5000',
  ]
  static override args = {name: word({description: 'DB or DB/SPACE, any number; default: all'})}
  static override flags = {
    from: string({description: 'context of the source', helpValue: 'CONTEXT', required: true}),
    to: string({description: 'context of the target', helpValue: 'CONTEXT', required: true}),
    rate: integer({description: 'most documents to read in a second', helpValue: 'N', min: 1}),
    replicas: integer({
      description: 'replicas of new spaces; default: as in the source, if there are enough servers',
      helpValue: 'N',
      min: 1,
      max: 255,
    }),
    'skip-accounts': boolean({description: 'copy no users and roles'}),
  }

  protected override timeoutMs = 60_000

  protected override get ownContext(): string {
    return this.flags.to
  }

  async run() {
    const {prepareClusterMigration} = await import('../src/admin/topics/migration/migration.js')
    const {from, rate = null, replicas = null, 'skip-accounts': skipsAccounts} = this.flags
    const {session: target, words} = this
    const line = new TransferLine(this.env.clock)
    const options = {
      rate,
      onProgress: ({space, stage, done, of}: MigrationProgress) =>
        line.show({
          name: `${stage} ${space}`,
          done,
          unit: 'documents read',
          share: Math.min(1, done / Math.max(1, of)),
        }),
      onWait: (reason: string) => {
        line.end()
        notify(words.say`waiting for the cluster: ${reason}`)
      },
    }
    return this.withContext(from, async (source) => {
      const {plan, apply} = await prepareClusterMigration(source, target, {
        names: this.argvWords,
        replicas,
        hasAccounts: !skipsAccounts,
      })
      return source.onItsOwnTime(() =>
        this.carryOut<MigrationRow>(plan, async (writer) => {
          const work = () => apply(writer, options).finally(() => line.end())
          return shown(await target.withoutDefaultTimeout(work), migrationView)
        }),
      )
    })
  }
}
