import {BaseCommand} from '../src/cli/command/base-command.js'
import {carriedFlags} from '../src/cli/flags/carried-flags.js'
import {string} from '../src/cli/parameters/args.js'
import {boolean} from '../src/cli/parameters/flags.js'
import {linesOf, runScript} from '../src/cli/repl/script.js'

export default class Run extends BaseCommand<typeof Run> {
  static override summary = 'Run commands from a file.'
  static override description =
    `One command per line, as at the prompt of vearchctl repl, with pipes, variables, loops and # comments. A line that ends in | or \\ continues on the next one. Flags given here apply to every line. The exit code is that of the last line that failed.

set -e in the file, or the flag -e, stops at the first line that fails.`
  static override examples = [
    '<%= config.bin %> run nightly.vc',
    '<%= config.bin %> run drain.vc -e --context prod --yes',
    'echo "node list | count" | <%= config.bin %> run -',
  ]
  static override args = {file: string({description: 'file with commands, or - for stdin', required: true})}
  static override flags = {'stop-at-errors': boolean({char: 'e', description: 'stop at the first line that fails'})}

  async run() {
    return runScript(await linesOf(this.args.file, this.env.disk), {
      commands: this.commands,
      environment: this.environment,
      carried: carriedFlags(this.globals, this.typedFlags),
      words: this.words,
      clock: this.env.clock,
      interrupt: this.interrupt,
      stopsAtErrors: this.flags['stop-at-errors'],
    })
  }
}
