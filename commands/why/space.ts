import type {Cause} from '../../src/admin/diagnosis/why/cause.js'
import {hasSpace, spaceToExplain, whyLostSpace, whySpace} from '../../src/admin/diagnosis/why/why-space.js'
import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import type {Result} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {causeResult} from '../../src/cli/views/cause-view.js'

export default class WhySpace extends BaseCommand<typeof WhySpace> {
  static override summary = 'Explain the state of a space, worst partitions first.'
  static override examples = ['<%= config.bin %> why space web/images']
  static override args = {space: string({description: 'DB/SPACE, or only SPACE if the name is unique', required: true})}

  async run(): Promise<Result<Cause>> {
    const snapshot = await collectSnapshot(this.session, {canUseRemembered: true, isPatient: true})
    const {space} = this.args
    const lost = hasSpace(snapshot, space) ? null : whyLostSpace(snapshot, space)
    const found = lost ?? whySpace(snapshot, spaceToExplain(snapshot, space))
    return causeResult(found, await this.catalogue(), snapshot.metadata.place)
  }
}
