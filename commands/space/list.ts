import {listDeleted} from '../../src/admin/topics/entities/deleted-spaces.js'
import {listSpaces} from '../../src/admin/topics/entities/space-row.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean} from '../../src/cli/parameters/flags.js'
import {deletedSpaceView, spaceView} from '../../src/cli/views/entity-view.js'

export default class SpaceList extends BaseCommand<typeof SpaceList> {
  static override summary = 'List the spaces of all dbs or of one db.'
  static override description =
    'Reads only the metadata, so it also works with --snapshot and --at. ENABLED –: the space is being created.'
  static override examples = [
    '<%= config.bin %> space list',
    '<%= config.bin %> space list web --filter "replicas < 3"',
  ]
  static override args = {db: string({description: 'only spaces of this db'})}
  static override flags = {deleted: boolean({description: 'list the spaces and ranges that can be undeleted'})}

  async run() {
    const [meta, db] = [await this.session.reading(), this.args.db ?? null]
    if (this.flags.deleted) return shown(await listDeleted(meta, db), deletedSpaceView)
    return shown(await listSpaces(meta, db), spaceView)
  }
}
