import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {testedView} from '../../src/cli/views/context-view.js'

export default class ContextTest extends BaseCommand<typeof ContextTest> {
  static override summary = 'Test the connection and the login to etcd and the masters.'
  static override examples = [
    '<%= config.bin %> context test',
    '<%= config.bin %> context test --context prod',
    '<%= config.bin %> context test --etcd 10.0.0.1:2370 --cluster vearch --master 10.0.0.1:8817',
  ]

  async run() {
    const {testTarget} = await import('../../src/admin/session/contexts/test-target.js')
    return shown(await testTarget(this.session), testedView)
  }
}
