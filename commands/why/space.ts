import {hasSpace, spaceToExplain, whyLostSpace, whySpace} from '../../src/admin/diagnosis/why/why-space.js'
import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {spaceHealth} from '../../src/admin/topics/entities/space-health.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean} from '../../src/cli/parameters/flags.js'
import {causeResult} from '../../src/cli/views/cause-view.js'
import {spaceHealthView} from '../../src/cli/views/entity-view.js'

export default class WhySpace extends BaseCommand<typeof WhySpace> {
  static override hiddenAliases = ['space:health']
  static override summary = 'Explain the state of a space, worst partitions first.'
  static override examples = ['<%= config.bin %> why space web/images']
  static override args = {space: string({description: 'DB/SPACE, or only SPACE if the name is unique', required: true})}
  static override flags = {
    masters: boolean({description: 'show the health that the masters report; exit code 0: green, 10: yellow, 11: red'}),
  }

  async run() {
    if (this.flags.masters || this.id === 'space:health')
      return shown(await spaceHealth(this.session, this.args.space), spaceHealthView)
    const snapshot = await collectSnapshot(this.session, {canUseRemembered: true, isPatient: true})
    const {space} = this.args
    const lost = hasSpace(snapshot, space) ? null : whyLostSpace(snapshot, space)
    const found = lost ?? whySpace(snapshot, spaceToExplain(snapshot, space))
    return causeResult(found, this.words.catalogue, snapshot.metadata.place)
  }
}
