import {assignments, setSpaceConfig} from '../../../src/admin/topics/entities/requests.js'
import {spaceNamed} from '../../../src/admin/topics/entities/space-row.js'
import {RequestCommand} from '../../../src/cli/command/request-command.js'
import {string} from '../../../src/cli/parameters/args.js'

export default class SpaceConfigSet extends RequestCommand<typeof SpaceConfigSet> {
  static override strict = false
  static override summary = 'Change engine settings of a space.'
  static override description =
    'Settings: engine_cache_size, path, slow_search_time, refresh_interval, enable_id_cache. Settings that you do not name stay.'
  static override examples = [
    '<%= config.bin %> space config set web/images refresh_interval=1000 enable_id_cache=true',
  ]
  static override args = {
    space: string({description: 'DB/SPACE', required: true}),
    value: string({description: 'one or more KEY=VALUE settings', required: true}),
  }

  async run() {
    const [, ...values] = this.argvWords
    return this.ask(setSpaceConfig(spaceNamed(this.args.space), assignments(values)))
  }
}
