import {spaceNamed} from '../../src/admin/topics/entities/space-row.js'
import {routerCache} from '../../src/admin/topics/nodes/router-cache.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {routerCacheView} from '../../src/cli/views/node-view.js'

export default class RouterCache extends BaseCommand<typeof RouterCache> {
  static override summary = 'Show what the routers have cached about a space.'
  static override description =
    'Asks every router given with --router. SAME: whether the cache equals that of the first router. Caches never need flushing, because routers follow the metadata.'
  static override aliases = ['router:cache:show']
  static override examples = ['<%= config.bin %> router cache web/images --router 10.0.0.8:9001,10.0.0.9:9001']
  static override args = {space: string({description: 'DB/SPACE', required: true})}

  async run() {
    const {db, space} = spaceNamed(this.args.space)
    return shown(await routerCache(this.session, db, space), routerCacheView)
  }
}
