import {stateDirectory} from '../src/admin/session/changes/journal.js'
import {BaseCommand} from '../src/cli/command/base-command.js'
import {carriedFlags} from '../src/cli/flags/carried-flags.js'
import {string} from '../src/cli/parameters/flags.js'
import {startRepl} from '../src/cli/repl/repl.js'
import {linesOf} from '../src/cli/repl/script.js'

export default class Repl extends BaseCommand<typeof Repl> {
  static override summary = 'Start the interactive prompt, with history, completion, pipes and variables.'
  static override description =
    `Same as running vearchctl without a command in a terminal. Type commands without vearchctl in front. They share their connections. Flags given here apply to every command.

Tab completes commands, flags, ids and names. Ctrl-C stops the running command, Ctrl-D exits. A line that starts with a space is not saved in the history. Lines from -e, -f or piped input run as a script, which stops at the first error unless it contains set -k. For pipes and variables, run vearchctl cheat.`
  static override examples = [
    '<%= config.bin %> repl',
    '<%= config.bin %> repl --context prod --read-only',
    '<%= config.bin %> repl -e "partitions list | where state != \\"ok\\" | select id leader"',
    'echo "partitions list | group by state" | <%= config.bin %> repl',
  ]

  static override flags = {
    execute: string({
      char: 'e',
      description: 'run this line and exit; repeat the flag for more lines',
      helpValue: 'LINE',
      multiple: true,
      multipleNonGreedy: true,
    }),
    file: string({
      char: 'f',
      description: 'run the lines of a file and exit',
      helpValue: 'FILE',
      exclusive: ['execute'],
    }),
  }

  async run() {
    const {execute, file} = this.flags
    return startRepl({
      lines: file === undefined ? (execute ?? null) : await linesOf(file, this.env.disk),
      commands: this.commands,
      environment: this.environment,
      carried: carriedFlags(this.globals, this.typedFlags),
      contexts: this.contexts,
      stateDirectory: stateDirectory(this.environment),
      env: this.env,
      clock: this.env.clock,
      words: this.words,
      interrupt: () => this.interrupt,
    })
  }
}
