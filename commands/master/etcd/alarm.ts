import {prepareDisarm} from '../../../src/admin/topics/masters/etcd-space.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {shownRows} from '../../../src/cli/output/view.js'
import {boolean} from '../../../src/cli/parameters/flags.js'
import {alarmView} from '../../../src/cli/views/etcd-view.js'

export default class MasterEtcdAlarm extends BaseCommand<typeof MasterEtcdAlarm> {
  static override summary = 'List the alarms of etcd, or clear them.'
  static override description =
    'NOSPACE: etcd is full and refuses every write. First free space with vearchctl master etcd compact and defrag, then run this with --disarm. CORRUPT: the members have different data; first restore the wrong member from the others. Exit code 10 if there are alarms.'
  static override examples = ['<%= config.bin %> master etcd alarm', '<%= config.bin %> master etcd alarm --disarm']
  static override flags = {disarm: boolean({description: 'clear the alarms'})}

  async run() {
    const etcd = await this.session.maintenance()
    const options = {signal: this.session.signal}
    const alarms = await etcd.alarms(options)
    const source = `etcd ${etcd.endpoints.join(',')}`
    const exit = alarms.length > 0 ? 'degraded' : 'ok'
    if (!this.flags.disarm || alarms.length === 0)
      return {rows: alarms, source, warnings: [], view: alarmView, exit} as const
    const {plan, apply} = prepareDisarm(etcd, alarms, options)
    return this.carryOut(plan, async (writer) => {
      await apply(writer)
      return shownRows(alarms, alarmView, source)
    })
  }
}
