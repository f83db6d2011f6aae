import {BaseCommand} from '../src/cli/command/base-command.js'
import {shellScripts, shells} from '../src/cli/completion/shell-scripts.js'
import {write} from '../src/cli/output/output.js'
import {string} from '../src/cli/parameters/args.js'
import {resultOf} from '../src/cli/repl/rows-view.js'
import {misuse} from '../src/errors/coded-error.js'

export default class Completion extends BaseCommand<typeof Completion> {
  static override summary = 'Print the completion script for your shell.'
  static override description = `bash: in ~/.bashrc, source <(vearchctl completion bash)

zsh: in ~/.zshrc, source <(vearchctl completion zsh)

fish: vearchctl completion fish > ~/.config/fish/completions/vearchctl.fish

pwsh: in $PROFILE, vearchctl completion pwsh | Out-String | Invoke-Expression`
  static override examples = ['<%= config.bin %> completion bash', 'source <(<%= config.bin %> completion bash)']
  static override args = {shell: string({description: 'shell to complete in', options: [...shells], required: true})}

  async run() {
    const shell = shells.find((name) => name === this.args.shell)
    if (shell === undefined) throw misuse(`${this.args.shell} is not a supported shell`)
    const script = shellScripts[shell]
    const result = resultOf([{shell, script}])
    if (this.globals.json) return result
    await write(script)
    return {...result, isShown: true}
  }
}
