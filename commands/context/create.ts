import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean} from '../../src/cli/parameters/flags.js'
import {settingView} from '../../src/cli/views/entity-view.js'
import {sentence} from '../../src/entity/sentence.js'
import {misuse} from '../../src/errors/coded-error.js'

export default class ContextCreate extends BaseCommand<typeof ContextCreate> {
  static override summary = 'Save the cluster flags of this command line as a named context.'
  static override description = 'Does not connect to the cluster. To check the connection, run vearchctl context test.'
  static override examples = [
    '<%= config.bin %> context create prod --etcd 10.0.0.1:2370,10.0.0.2:2370 --cluster vearch --protected',
    '<%= config.bin %> context create dev --conf ./config.toml',
  ]
  static override args = {
    name: string({description: 'name of the new context: letters, digits, - and _', required: true}),
  }
  static override flags = {
    protected: boolean({description: 'destructive changes require typing the cluster name'}),
  }

  async run() {
    const {name} = this.args
    // A context has no field for these flags, so it would silently point to the live cluster.
    const lost = ['snapshot', 'at'].find((flag) => this.typedFlags.has(flag))
    if (lost !== undefined) throw misuse(sentence`a context cannot store --${lost}`)
    await this.contexts.create(name, {...this.typedContext(), ...(this.flags.protected ? {protected: true} : {})})
    this.announceDryRun()
    return shown(await this.contexts.show(name), settingView)
  }
}
