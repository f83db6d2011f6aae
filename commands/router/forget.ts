import {forgetRouter} from '../../src/admin/topics/nodes/forget-router.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {string} from '../../src/cli/parameters/args.js'
import {forgottenRouterView} from '../../src/cli/views/process-view.js'

export default class RouterForget extends BaseCommand<typeof RouterForget> {
  static override summary = 'Stop reporting a crashed router that will not come back.'
  static override description =
    'health and doctor report a router that crashed until it is started again. One that was stopped is not reported.'
  static override examples = ['<%= config.bin %> router forget 10.0.0.8:9001']
  static override args = {address: string({description: 'IP:PORT, as in vearchctl router list', required: true})}

  async run() {
    return this.change(await forgetRouter(await this.session.reading(), this.args.address), forgottenRouterView)
  }
}
