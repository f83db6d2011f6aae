import {decodings, getMeta} from '../../src/admin/topics/meta/show-meta.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string as word} from '../../src/cli/parameters/args.js'
import {boolean, string} from '../../src/cli/parameters/flags.js'
import {keyView, storedText} from '../../src/cli/views/meta-view.js'

export default class MetaGet extends BaseCommand<typeof MetaGet> {
  static override summary = 'Show the metadata record at a key, with its revisions and lease.'
  static override description =
    'Passwords are never shown. --raw prints the stored value alone, as vearchctl meta put takes it.'
  static override examples = [
    '<%= config.bin %> meta get partition/7',
    '<%= config.bin %> meta get /vearch/space/1/2 --at 88 -o yaml',
    '<%= config.bin %> meta get alias/pics --raw > pics.json',
    "<%= config.bin %> meta get partition/7 -o jsonpath='[0].value.replicas'",
  ]
  static override args = {
    key: word({description: 'key; without a leading / it is relative to the cluster', required: true}),
  }

  static override flags = {
    raw: boolean({description: 'show the stored value unchanged; not for users, because of their passwords'}),
    hex: boolean({description: 'show the value in hexadecimal; not for users', exclusive: ['raw']}),
    decode: string({
      description: 'how to decode the value',
      options: [...decodings],
      default: 'auto',
      exclusive: ['raw', 'hex'],
    }),
  }

  async run() {
    const {raw, hex, decode} = this.flags
    const known = decodings.find((name) => name === decode) ?? 'auto'
    const as = hex ? 'hex' : raw ? 'text' : known
    const found = shown(await getMeta(await this.session.reading(), this.args.key, as), keyView)
    const [text] = found.rows.map(({value}) => value)
    return raw && typeof text === 'string' ? {...found, text: storedText(text)} : found
  }
}
