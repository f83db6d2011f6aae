import {metaKinds} from '../../src/admin/session/records/record-kinds.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {string} from '../../src/cli/parameters/args.js'
import {integer} from '../../src/cli/parameters/flags.js'
import {eventView} from '../../src/cli/views/difference-view.js'
import {Keys} from '../../src/meta/keys.js'

export default class MetaWatch extends BaseCommand<typeof MetaWatch> {
  static override summary = 'Follow changes of the metadata.'
  static override description =
    'Prints one line for each changed field, or one JSON object with --json or -o jsonl. --from starts with older changes, as far back as the history in etcd. Runs until interrupted or for --timeout.'
  static override examples = [
    '<%= config.bin %> meta watch',
    '<%= config.bin %> meta watch partitions --json --timeout 1m',
    '<%= config.bin %> meta watch --from 88 --timeout 1s',
  ]
  static override args = {kind: string({description: 'only records of this kind', options: [...metaKinds]})}
  static override flags = {
    from: integer({
      description: 'start with the changes of this revision, if etcd still has them',
      min: 2,
      helpValue: 'REVISION',
    }),
  }

  async run() {
    const {metaEvents} = await import('../../src/admin/topics/meta/watching.js')
    const kind = metaKinds.find((name) => name === this.args.kind) ?? null
    const [store, cluster] = await Promise.all([this.session.watched(), this.session.cluster()])
    const {from} = this.flags
    const since = from === undefined ? null : await this.session.readingAt(from - 1)
    const wallMs = () => this.env.clock.wallMs()
    return this.stream(eventView, (signal) => metaEvents(store, {keys: new Keys(cluster), kind, signal, since, wallMs}))
  }
}
